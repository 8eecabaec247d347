/** A node in the content of a manual page: a text, or an HTML element. */
export type ManualPiece = string | ManualElement;

/** An HTML element of a manual page. */
export interface ManualElement {
  readonly tag: string;
  readonly children: readonly ManualPiece[];
  /** For a heading: the name that links use after `#`. */
  readonly anchor?: string;
  /** For a link: its target as written in the Markdown. */
  readonly url?: string;
  /** For a picture: its path as written in the Markdown, and its description. */
  readonly picture?: { readonly url: string; readonly alt: string };
}

export const getManualText = (piece: ManualPiece): string =>
  typeof piece === 'string' ? piece : piece.children.map(getManualText).join('');

/** The part of a page from one heading to the next. */
export interface ManualSection {
  readonly heading: string;
  readonly anchor: string;
  /**
   * Terms for the command palette's search, separated by spaces: the inline code in the first column of the section's
   * tables, e.g. settings and warning codes.
   */
  readonly searchKeywords: string;
}

/**
 * A group in a table of contents. In the Markdown, it starts at a table row whose first cell is bold, and continues
 * while the first cell is empty.
 */
export interface ManualContentsGroup {
  readonly title: string;
  /** The group's links as written in the Markdown, in their order. */
  readonly urls: readonly string[];
}

/** A Markdown file of the manual, as the build converts it for the app's bundle. */
export interface BuiltManualPage {
  /** The first heading, up to a colon. */
  readonly title: string;
  /** The groups of the page's table of contents, if it has one. */
  readonly contentsGroups: readonly ManualContentsGroup[];
  readonly sections: readonly ManualSection[];
  /** The page's list of {@link ManualPiece}, as JSON. It is not parsed until the page is opened. */
  readonly contentJson: string;
}

/** Whether a file only points readers of the repository to the successor of a former page. It has no heading. */
export const isMovedPage = ({ sections }: Pick<BuiltManualPage, 'sections'>): boolean => sections.length === 0;

/**
 * Resolves a link to the file and heading that it leads to. Returns null for a link to the web.
 * @param pagePath the path of the page with the link, relative to the root of the project
 */
export function resolveManualLink(
  url: string,
  pagePath: string,
): { readonly path: string; readonly anchor: string } | null {
  if (URL.canParse(url)) return null;
  const { pathname, hash } = new URL(url, `file:///${pagePath}`);
  return { path: pathname.slice(1), anchor: decodeURIComponent(hash.slice(1)) };
}
