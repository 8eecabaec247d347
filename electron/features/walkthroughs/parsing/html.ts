import type { ParsedMarkdown } from './markdown.ts';

/** An HTML start or end tag in the Markdown of a walkthrough. */
export interface HtmlTag {
  /** The element's name in lower case. */
  readonly name: string;
  readonly closes: boolean;
  attribute(name: string): string | null;
}

/** The elements that count as HTML even if the file has no end tag for them. */
const selfContainedElements = ['br', 'hr', 'img', 'wbr', 'p', 'li', 'details', 'summary'];

/**
 * Parses an HTML tag. Returns null for a placeholder in angle brackets such as `<name>`, recognised by having no
 * attributes and no end tag in the file.
 * `closedTags` has the names of all end tags in the file.
 */
export function parseHtmlTag(html: string, { closedTags }: Pick<ParsedMarkdown, 'closedTags'>): HtmlTag | null {
  const [, slash, tagName, attributes = ''] = /^<(\/?)([a-z][\w-]*)([^]*)>$/i.exec(html.trim()) ?? [];
  const name = tagName?.toLowerCase();
  if (name === undefined) return null;
  const hasAttributeOrClosesItself = /[=/]/.test(attributes);
  const isRealTag = closedTags.has(name) || selfContainedElements.includes(name) || hasAttributeOrClosesItself;
  if (!isRealTag) return null;
  return {
    name,
    closes: slash === '/',
    attribute: (key) => {
      // Matches `key="value"`, `key='value'` or `key=value`, with one group for each form.
      const value = new RegExp(`\\s${key}\\s*=\\s*(?:"([^"]*)"|'([^']*)'|([^\\s>]+))`, 'i').exec(attributes);
      return value === null ? null : (value[1] ?? value[2] ?? value[3] ?? '');
    },
  };
}

/** Removes HTML comments, scripts and styles, which a page does not show. One that is not closed is kept. */
export const stripHiddenHtml = (html: string): string =>
  html.replaceAll(/<!--[^]*?-->|<(script|style)\b[^]*?<\/\1>/gi, '');

const entities: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', '#39': "'", nbsp: ' ' };

/** Extracts the plain text of a `<pre>` element. */
export const extractPreText = (html: string): string =>
  html
    .replaceAll(/<\/?(?:pre|code|span|b|i|em|strong)\b[^<>]*>/gi, '')
    .replaceAll(/&(#?\w+);/g, (match, name: string) =>
      Object.hasOwn(entities, name) ? (entities[name] ?? match) : match,
    )
    .replace(/^\n+/, '')
    .trimEnd();
