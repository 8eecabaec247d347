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

/** The part of a page from one heading to the next. */
export interface ManualSection {
  readonly heading: string;
  readonly anchor: string;
  /**
   * The inline code in the first cells of the section's table rows, e.g. settings and warning codes, separated by
   * spaces. The palette searches it.
   */
  readonly keys: string;
}

/** A group in a table of contents: a row whose first cell is bold, with the rows below it whose first cell is empty. */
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
  readonly listed: readonly ManualContentsGroup[];
  readonly sections: readonly ManualSection[];
  /** The page's content, a list of {@link ManualPiece}, as JSON, which is not parsed until the page is opened. */
  readonly json: string;
}

/**
 * Resolves a link to the file and heading that it leads to. Returns null for a link to the web.
 * @param from the path of the page with the link, relative to the root of the project
 */
export function resolveManualLink(
  url: string,
  from: string,
): { readonly path: string; readonly anchor: string } | null {
  if (URL.canParse(url)) return null;
  const { pathname, hash } = new URL(url, `file:///${from}`);
  return { path: pathname.slice(1), anchor: decodeURIComponent(hash.slice(1)) };
}
