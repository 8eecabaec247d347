import type { ParsedMarkdown } from './markdown.ts';

/** An HTML start or end tag in the Markdown of a walkthrough. */
export interface HtmlTag {
  /** The element's name in lower case. */
  readonly name: string;
  readonly isEndTag: boolean;
  getAttribute(name: string): string | null;
}

/** The elements that count as HTML even if the file has no end tag for them. */
const elementsWithOptionalEndTag = ['br', 'hr', 'img', 'wbr', 'p', 'li', 'details', 'summary'];

/**
 * Parses an HTML tag. Returns null for a placeholder in angle brackets, such as `<name>`. A placeholder has no
 * attributes, and the file has no end tag for it.
 */
export function parseHtmlTag(html: string, { endTagNames }: Pick<ParsedMarkdown, 'endTagNames'>): HtmlTag | null {
  const [, slash, tagName, attributes = ''] = /^<(\/?)([a-z][\w-]*)([^]*)>$/i.exec(html.trim()) ?? [];
  const name = tagName?.toLowerCase();
  if (name === undefined) return null;
  const hasAttributeOrClosesItself = /[=/]/.test(attributes);
  const isRealTag = endTagNames.has(name) || elementsWithOptionalEndTag.includes(name) || hasAttributeOrClosesItself;
  if (!isRealTag) return null;
  return {
    name,
    isEndTag: slash === '/',
    getAttribute: (key) => {
      // Matches `key="value"`, `key='value'` or `key=value`, with one group for each form.
      const match = new RegExp(`\\s${key}\\s*=\\s*(?:"([^"]*)"|'([^']*)'|([^\\s>]+))`, 'i').exec(attributes);
      return match === null ? null : (match[1] ?? match[2] ?? match[3] ?? '');
    },
  };
}

/**
 * Removes HTML comments, scripts and styles, which a page does not show. If such an element is not closed, it stays.
 */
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
