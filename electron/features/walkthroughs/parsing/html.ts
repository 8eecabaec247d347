import type { Markdown } from './markdown.ts';

/** A tag of HTML. */
export interface Tag {
  /** In lower case. */
  readonly name: string;
  readonly closes: boolean;
  attribute(name: string): string | null;
}

/** Elements that need no end tag. */
const single = ['br', 'hr', 'img', 'wbr', 'p', 'li', 'details', 'summary'];

/** Null for a word in angle brackets, such as `<name>`: it has no attributes, and the file never closes it. */
export function readTag(html: string, { closedTags }: Pick<Markdown, 'closedTags'>): Tag | null {
  const [, slash, written, attributes = ''] = /^<(\/?)([a-z][\w-]*)([^]*)>$/i.exec(html.trim()) ?? [];
  const name = written?.toLowerCase();
  if (name === undefined || !(closedTags.has(name) || single.includes(name) || /[=/]/.test(attributes))) return null;
  return {
    name,
    closes: slash === '/',
    attribute: (key) => {
      const value = new RegExp(`\\s${key}\\s*=\\s*(?:"([^"]*)"|'([^']*)'|([^\\s>]+))`, 'i').exec(attributes);
      return value === null ? null : (value[1] ?? value[2] ?? value[3] ?? '');
    },
  };
}

/** Comments are notes of the author, and a page does not show scripts and styles. One that is not closed stays. */
export const withoutHidden = (html: string): string =>
  html.replaceAll(/<!--[^]*?-->|<(script|style)\b[^]*?<\/\1>/gi, '');

const entities: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', '#39': "'", nbsp: ' ' };

/** The text of `<pre>`. */
export const plainText = (html: string): string =>
  html
    .replaceAll(/<\/?(?:pre|code|span|b|i|em|strong)\b[^<>]*>/gi, '')
    .replaceAll(/&(#?\w+);/g, (all, name: string) => (Object.hasOwn(entities, name) ? (entities[name] ?? all) : all))
    .replace(/^\n+/, '')
    .trimEnd();
