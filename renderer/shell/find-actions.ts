import type { PaletteAction } from '../lib/actions.svelte.ts';
import { findFuzzyMatch, fuzzyScores, findWholeWordMatch, type FuzzyMatch } from '../lib/fuzzy.ts';
import { paletteSynonyms } from './synonyms.ts';

/** An entry of the command palette that matches the query. */
export interface PaletteMatch {
  readonly action: PaletteAction;
  /** The indices of the matched characters in the entry's title. */
  readonly matchedIndices: readonly number[];
}

/** The points that a search word loses if it matches only through a synonym or keyword, not the title. */
const synonymCost = 1;

/**
 * The bonus for an entry of the open lab. It outweighs `synonymCost`, but not the points that a search word loses by
 * matching only inside another word.
 */
const openLabBonus = 4.5;

/** The points that an entry loses if it only opens something to read. This outweighs `synonymCost`. */
const readOnlyCost = 2;

/** The points that a search word loses if it matches only the name of the entry's group. */
const groupCost = 2;

/** A synonym can mean several words, listed best first. Each scores this many points less than the one before it. */
const laterMeaningCost = 0.5;

/** The bonus that breaks ties in favour of a title that begins with the search word. */
const titleStartBonus = 0.25;

/** The bonus for a title that is exactly the query. It outweighs `titleStartBonus` and any tie. */
const exactTitleBonus = 1;

/** How many letters of a synonym must be typed before it is recognised. */
const minSynonymPrefixLength = 3;

/** The limits for reference entries, such as the manual's headings. */
const referenceLimits = { maxEntries: 8, minQueryLetters: 3 } as const;

/**
 * Searches the command palette: returns the entries that match all words of the query in any order, highest score first
 * (see `scoreEntry`). Two rules override the score:
 * - While a lab is open, entries of other labs and entries that only open something to read follow the rest.
 * - Reference entries, such as the manual's headings, follow the commands, except for commands that only match as an
 *   abbreviation. So "RTO" finds the glossary before "Restore to a snapshot".
 */
export function searchPaletteActions(
  actions: readonly PaletteAction[],
  query: string,
  openLab: string | null,
): readonly PaletteMatch[] {
  const queryWords = query.toLowerCase().split(/\s+/).filter(Boolean);
  const isDemoted = (action: PaletteAction) =>
    isOfOtherLab(action, openLab) || (openLab !== null && action.isReadOnly === true);
  const includesReferences = queryWords.join('').length >= referenceLimits.minQueryLetters;
  const ranked = actions
    .filter(({ isReference }) => isReference !== true || includesReferences)
    .flatMap((action) => scoreEntry(action, queryWords, openLab) ?? [])
    .toSorted(
      (a, b) =>
        Number(isDemoted(a.action)) - Number(isDemoted(b.action)) ||
        b.score - a.score ||
        Number(a.action.isOfRecipe ?? false) - Number(b.action.isOfRecipe ?? false),
    );
  const commands = ranked.filter(({ action }) => action.isReference !== true);
  const references = ranked.filter(({ action }) => action.isReference === true).slice(0, referenceLimits.maxEntries);
  const referencePosition = commands.findLastIndex(({ isAbbreviation }) => !isAbbreviation) + 1;
  return commands.toSpliced(referencePosition, 0, ...references);
}

interface ScoredMatch extends PaletteMatch {
  readonly score: number;
  /** Whether a search word only matches as an abbreviation, such as `dstry` for "Destroy". */
  readonly isAbbreviation: boolean;
}

/**
 * Scores an entry: the sum of each search word's best match, plus the entry's own bonuses and costs. Returns null if a
 * word does not match, or if a reference entry only matches as an abbreviation.
 */
function scoreEntry(action: PaletteAction, queryWords: readonly string[], openLab: string | null): ScoredMatch | null {
  const matches = queryWords.map((word) => findBestMatch(word, action));
  if (!matches.every((match) => match !== null)) return null;
  // The scores of a match descend from a whole word, through its start and its inside, to an abbreviation.
  const isAbbreviation = matches.some((match) => match.score < fuzzyScores.insideWord);
  if (action.isReference === true && isAbbreviation) return null;
  // A title that begins with the first search word gets back the `synonymCost` that each further word may have lost. So
  // "kill leader" finds the entry that kills, even if "leader" is only its keyword and another title has both words.
  const startsWithFirstWord = matches[0]?.matchedIndices[0] === 0;
  const leadingWordBonus = startsWithFirstWord ? (matches.length - 1) * synonymCost : 0;
  const isExact = action.title.toLowerCase().replace(/…$/, '') === queryWords.join(' ');
  const bonus = getBaseScore(action, openLab) + leadingWordBonus + (isExact ? exactTitleBonus : 0);
  const score = matches.reduce((sum, match) => sum + match.score, bonus);
  return { action, score, isAbbreviation, matchedIndices: matches.flatMap(({ matchedIndices }) => matchedIndices) };
}

/** Returns the part of an entry's score that does not depend on the query. */
function getBaseScore(action: PaletteAction, openLab: string | null): number {
  if (action.lab === openLab) return openLabBonus;
  return action.isReadOnly === true ? -readOnlyCost : 0;
}

/**
 * Returns the index of the entry that Enter runs until the user selects one. Returns null if there is none, or if it
 * would change a lab other than the open one.
 */
export function getDefaultPaletteIndex([first]: readonly PaletteMatch[], openLab: string | null): number | null {
  return first === undefined || (isOfOtherLab(first.action, openLab) && first.action.changesLab === true) ? null : 0;
}

const isOfOtherLab = (action: PaletteAction, openLab: string | null): boolean =>
  openLab !== null && action.lab !== undefined && action.lab !== openLab;

/**
 * Returns the best match of one search word in an entry, or null if there is none. The word can match the entry's
 * title, its group or its keywords, directly or through a synonym. Matching a whole word scores more than matching its
 * start, which scores more than a match inside it.
 */
function findBestMatch(word: string, { title, group, keywords = '' }: PaletteAction): FuzzyMatch | null {
  const titleMatch = findFuzzyMatch(word, title);
  const inGroup = findFuzzyMatch(word, group);
  const startsWordOfGroup = inGroup !== null && inGroup.score >= fuzzyScores.wordStart;
  const groupMatch = startsWordOfGroup ? { score: inGroup.score - groupCost, matchedIndices: [] } : null;
  const isKeyword = findWholeWordMatch(word, keywords) !== null;
  const keywordMatch = isKeyword ? { score: fuzzyScores.wholeWord - synonymCost, matchedIndices: [] } : null;
  const synonymMatches = listMeantWords(word).map(([meantWord, score]) => {
    const inTitle = findWholeWordMatch(meantWord, title);
    if (inTitle !== null) return { score, matchedIndices: inTitle.matchedIndices };
    return findWholeWordMatch(meantWord, keywords) === null ? null : { score, matchedIndices: [] };
  });
  const matches = [titleMatch, groupMatch, keywordMatch, ...synonymMatches].filter((match) => match !== null);
  const [best] = matches.toSorted((a, b) => b.score - a.score);
  // Break ties in favour of a title that begins with the word, e.g. "Restore a snapshot" for "restore".
  const startsTitle = best?.matchedIndices[0] === 0;
  return best === undefined ? null : { ...best, score: best.score + (startsTitle ? titleStartBonus : 0) };
}

/**
 * Lists the words that a search word is a synonym of, e.g. `shell` for "terminal". Each comes with the score that an
 * entry earns for having it.
 */
function listMeantWords(word: string): readonly (readonly [meantWord: string, score: number])[] {
  return paletteSynonyms.flatMap(([synonyms, meantWords]) => {
    const isWhole = synonyms.includes(word);
    const isPrefix = word.length >= minSynonymPrefixLength && synonyms.some((synonym) => synonym.startsWith(word));
    if (!isWhole && !isPrefix) return [];
    // A synonym scores almost like the word itself, so "terminal" finds the shell before an entry that only has
    // "terminals".
    const firstScore = (isWhole ? fuzzyScores.wholeWord : fuzzyScores.wordStart) - synonymCost;
    return meantWords.map((meantWord, index) => [meantWord, firstScore - index * laterMeaningCost] as const);
  });
}
