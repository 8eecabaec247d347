/** A piece of a manual's page: a text, or an HTML element. */
export type Piece = string | Tag;

export interface Tag {
  readonly tag: string;
  readonly children: readonly Piece[];
  /** Of a heading: the name that links use after `#`. */
  readonly anchor?: string;
  /** Of a link, as it is written. */
  readonly url?: string;
  /** Of a picture: its path as it is written, and its description. */
  readonly picture?: { readonly url: string; readonly alt: string };
}

/** The part of a page from one heading to the next. */
export interface Section {
  readonly heading: string;
  readonly anchor: string;
  /** The code in the first cells of its table rows, e.g. settings and warning codes. Separated by spaces. */
  readonly keys: string;
}

/** A group of a table of contents: a row whose first cell is bold, with the rows below it whose first cell is empty. */
export interface Listed {
  readonly title: string;
  /** Its links as they are written, in their order. */
  readonly urls: readonly string[];
}

/** A Markdown file as the build puts it into the page. */
export interface BuiltPage {
  /** The first heading, up to a colon. */
  readonly title: string;
  readonly listed: readonly Listed[];
  readonly sections: readonly Section[];
  /** Its {@link Piece}s as JSON, which costs nothing until the page is opened. */
  readonly json: string;
}

/**
 * The file and heading that a link leads to. Null for a link to the web.
 * @param from path of the page with the link, from the root of the project
 */
export function targetOf(url: string, from: string): { readonly path: string; readonly anchor: string } | null {
  if (URL.canParse(url)) return null;
  const { pathname, hash } = new URL(url, `file:///${from}`);
  return { path: pathname.slice(1), anchor: decodeURIComponent(hash.slice(1)) };
}
