import { getManualText, type BuiltManualPage, type ManualPiece } from './tree.ts';

/** A section of the manual with its whole text, in lower case. */
export interface SearchableSection {
  readonly path: string;
  readonly pageTitle: string;
  readonly heading: string;
  readonly anchor: string;
  readonly text: string;
}

const maxResults = 30;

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
      const text = pieces.slice(index, headings[position + 1]?.index).map(getManualText);
      return { path, pageTitle, heading: getManualText(piece), anchor, text: text.join('\n').toLowerCase() };
    });
  });
}

/** Finds the sections that contain every word. Words in the heading count most, and then how often they occur. */
export function searchManual(sections: readonly SearchableSection[], query: string): readonly SearchableSection[] {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  const countInHeading = ({ heading }: SearchableSection) =>
    words.filter((word) => heading.toLowerCase().includes(word)).length;
  const countInText = ({ text }: SearchableSection) => Math.min(...words.map((word) => text.split(word).length - 1));
  return sections
    .filter(({ text }) => words.length > 0 && words.every((word) => text.includes(word)))
    .map((section) => ({ section, inHeading: countInHeading(section), inText: countInText(section) }))
    .sort((a, b) => b.inHeading - a.inHeading || b.inText - a.inText)
    .slice(0, maxResults)
    .map(({ section }) => section);
}
