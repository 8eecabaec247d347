import { findManualLinkTarget } from './find-link-target.ts';
import { getManualText, type BuiltManualPage, type ManualPiece } from './tree.ts';

/** A section of the manual with its whole text. */
export interface SearchableSection {
  readonly path: string;
  readonly pageTitle: string;
  readonly heading: string;
  readonly anchor: string;
  /** The text below the heading, on one line. */
  readonly text: string;
}

/** A section that matches a query, with the passage around the first word that was found in its text. */
export interface ManualSearchResult extends SearchableSection {
  readonly excerpt: { readonly before: string; readonly match: string; readonly after: string };
}

const maxResults = 30;
const excerptChars = { before: 24, after: 100 } as const;
const inlineTags = new Set(['a', 'code', 'strong', 'em', 'del']);

/** Unlike `getManualText`, this separates the cells of a table and the items of a list. */
function getSpacedText(piece: ManualPiece): string {
  if (typeof piece === 'string') return piece;
  const text = piece.children.map(getSpacedText).join('');
  return inlineTags.has(piece.tag) ? text : `${text} `;
}

/** Splits pages at their headings. */
export function listSearchableSections(
  pages: readonly (BuiltManualPage & { readonly path: string })[],
): readonly SearchableSection[] {
  return pages.flatMap(({ path, title: pageTitle, contentJson }) => {
    const pieces = JSON.parse(contentJson) as readonly ManualPiece[];
    const headings = pieces.flatMap((piece, index) =>
      typeof piece === 'string' || piece.anchor === undefined ? [] : [{ piece, anchor: piece.anchor, index }],
    );
    return headings.map(({ piece, anchor, index }, position) => {
      const text = pieces
        .slice(index + 1, headings[position + 1]?.index)
        .map(getSpacedText)
        .join('');
      return { path, pageTitle, heading: getManualText(piece), anchor, text: text.replaceAll(/\s+/g, ' ').trim() };
    });
  });
}

/**
 * Finds the sections in which every word of the query begins a word. Those with more of the words in their heading come
 * first, then the guide before the other pages, and then those that use the words more often. A query such as
 * `docs/labs.md#snapshots` finds the section that this link leads to.
 */
export function searchManual(sections: readonly SearchableSection[], query: string): readonly ManualSearchResult[] {
  const linkedSection = findLinkedSection(sections, query.trim());
  if (linkedSection !== undefined) return [addExcerpt(linkedSection, [])];
  const patterns = query.split(/\s+/).filter(Boolean).map(buildWordPattern);
  if (patterns.length === 0) return [];
  return sections
    .map((section) => ({
      section,
      inHeading: patterns.filter((pattern) => section.heading.search(pattern) >= 0).length,
      isGuide: /^(docs\/)?[^/]+$/.test(section.path),
      count: Math.min(...patterns.map((pattern) => `${section.heading} ${section.text}`.match(pattern)?.length ?? 0)),
    }))
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.inHeading - a.inHeading || Number(b.isGuide) - Number(a.isGuide) || b.count - a.count)
    .slice(0, maxResults)
    .map(({ section }) => addExcerpt(section, patterns));
}

/** Only the start of a word counts, because `ttl` would otherwise find "little". */
function buildWordPattern(word: string): RegExp {
  const start = /^\w/.test(word) ? '(?<![a-z0-9])' : '';
  return new RegExp(start + word.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'gi');
}

function findLinkedSection(sections: readonly SearchableSection[], query: string): SearchableSection | undefined {
  const [, file, anchor = ''] = /^(?:\S*docs\/)?([\w/-]+\.md)(?:#([\w-]*))?$/.exec(query) ?? [];
  if (file === undefined) return undefined;
  const target = findManualLinkTarget({ path: file === 'README.md' ? file : `docs/${file}`, anchor }, (path) => {
    const pageSections = sections.filter((section) => section.path === path);
    return pageSections.length === 0 ? undefined : { sections: pageSections };
  });
  return sections.find(({ path, anchor: own }) => path === target?.path && ['', own].includes(target.anchor));
}

function addExcerpt(section: SearchableSection, patterns: readonly RegExp[]): ManualSearchResult {
  const { text } = section;
  const found = patterns.map((pattern) => text.search(pattern)).find((index) => index >= 0);
  // The whole word is the match, so that a name such as `node-1` stays in one piece.
  const start = found === undefined ? 0 : text.lastIndexOf(' ', found) + 1;
  const [match = ''] = found === undefined ? [] : text.slice(start).split(' ', 1);
  const lead = text.slice(Math.max(0, start - excerptChars.before), start);
  const before = start > excerptChars.before ? `…${lead.replace(/^\S* /, '')}` : lead;
  const end = start + match.length;
  return { ...section, excerpt: { before, match, after: text.slice(end, end + excerptChars.after) } };
}
