import type { PaletteAction } from '../lib/actions.svelte.ts';
import { findFuzzyMatch, fuzzyScores, findWholeWordMatch, type FuzzyMatch } from '../lib/fuzzy.ts';
import { paletteSynonyms } from './synonyms.ts';

/** An entry of the command palette that matches the query. */
export interface PaletteMatch {
  readonly action: PaletteAction;
  /** The indices of the matched characters in the entry's title. */
  readonly at: readonly number[];
}

/** The points that a search word loses if it matches only through a synonym or keyword, not the title. */
const synonymCost = 1;

/**
 * The bonus for an entry of the open lab. It outweighs `synonymCost`, but not the points that a search word loses by
 * matching only inside another word.
 */
const openLabBonus = 4.5;

/** The points that an entry loses if it only opens something to read (`reads`). This outweighs `synonymCost`. */
const readingCost = 2;

/**
 * The limits for reference entries (`lookUp`), such as the manual's headings: how many are listed at most, and how many
 * letters must be typed before they appear.
 */
const lookUpLimits = { most: 8, letters: 3 } as const;

/**
 * Searches the command palette: returns the entries that match all words of the query in any order, best first. While a
 * lab is open, entries of other labs and entries with `reads` are ranked after the rest. Entries with `lookUp` always
 * come last.
 * @param lab the open lab, or null
 */
export function searchPaletteActions(
  actions: readonly PaletteAction[],
  query: string,
  lab: string | null,
): readonly PaletteMatch[] {
  const queryWords = query.toLowerCase().split(/\s+/).filter(Boolean);
  const isDemoted = (action: PaletteAction) => isOfOtherLab(action, lab) || (lab !== null && action.reads === true);
  const ranked = actions
    .filter(({ lookUp }) => lookUp !== true || queryWords.join('').length >= lookUpLimits.letters)
    .flatMap((action) => {
      const matches = queryWords.map((word) => findBestMatch(word, action));
      if (!matches.every((match) => match !== null)) return [];
      // Reference entries are not found by abbreviations, which score less than a match inside a word.
      if (action.lookUp === true && matches.some((match) => match.score < fuzzyScores.inside)) return [];
      const scoreOutsideOpenLab = action.reads === true ? -readingCost : 0;
      const baseScore = action.lab === lab ? openLabBonus : scoreOutsideOpenLab;
      // Favour a title that begins with the first search word: "kill leader" means the entry that kills, even if
      // another title has both words.
      const startsWithFirstWord = matches[0]?.at[0] === 0;
      const verbBonus = startsWithFirstWord ? (matches.length - 1) * synonymCost : 0;
      const score = matches.reduce((sum, match) => sum + match.score, baseScore + verbBonus);
      return [{ action, score, at: matches.flatMap(({ at }) => at) }];
    })
    .toSorted((a, b) => Number(isDemoted(a.action)) - Number(isDemoted(b.action)) || b.score - a.score);
  return [
    ...ranked.filter(({ action }) => action.lookUp !== true),
    ...ranked.filter(({ action }) => action.lookUp === true).slice(0, lookUpLimits.most),
  ];
}

/**
 * Returns the index of the entry that Enter runs until the user selects one. Returns null if there is none, or if it
 * would change a lab other than the open one.
 */
export function getDefaultPaletteIndex([first]: readonly PaletteMatch[], lab: string | null): number | null {
  return first === undefined || (isOfOtherLab(first.action, lab) && first.action.changes === true) ? null : 0;
}

const isOfOtherLab = (action: PaletteAction, lab: string | null): boolean =>
  lab !== null && action.lab !== undefined && action.lab !== lab;

/** Returns the best match of one search word in an entry: in its title, group or keywords, or through a synonym. */
function findBestMatch(word: string, { title, group, also = '' }: PaletteAction): FuzzyMatch | null {
  const synonymScores = paletteSynonyms.flatMap(([synonyms, meantWords]) => {
    const isWhole = synonyms.includes(word);
    const isPrefix = word.length >= 3 && synonyms.some((synonym) => synonym.startsWith(word));
    if (!isWhole && !isPrefix) return [];
    // A synonym scores almost like the word itself, so "terminal" finds the shell before an entry that only has
    // "terminals".
    const firstScore = (isWhole ? fuzzyScores.whole : fuzzyScores.start) - synonymCost;
    // The meant words are ordered best first, and each later one loses half a point.
    return meantWords.map((meantWord, index) => [meantWord, firstScore - index / 2] as const);
  });
  const inGroup = findFuzzyMatch(word, group);
  // The candidates: the title, the group's name (which counts two points less), the keywords, and each synonym.
  const matches = [
    findFuzzyMatch(word, title),
    inGroup !== null && inGroup.score >= fuzzyScores.start ? { score: inGroup.score - 2, at: [] } : null,
    findWholeWordMatch(word, also) === null ? null : { score: fuzzyScores.whole - synonymCost, at: [] },
    ...synonymScores.map(([meantWord, score]) => {
      const match = findWholeWordMatch(meantWord, title);
      return match === null && findWholeWordMatch(meantWord, also) === null ? null : { score, at: match?.at ?? [] };
    }),
  ].filter((match) => match !== null);
  const [best] = matches.toSorted((a, b) => b.score - a.score);
  // Break ties in favour of a title that begins with the word, e.g. "Restore a snapshot" for "restore".
  return best === undefined ? null : { ...best, score: best.score + (best.at[0] === 0 ? 0.25 : 0) };
}
