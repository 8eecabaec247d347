import type { Action } from '../lib/actions.svelte.ts';
import { fuzzy, scores, whole, type Match } from '../lib/fuzzy.ts';
import { synonyms } from './synonyms.ts';

/** An entry of the palette that matches. */
export interface Found {
  readonly action: Action;
  /** Indices of the matched characters of its title. */
  readonly at: readonly number[];
}

/** Points that a word loses if the title does not have it. */
const synonymCost = 1;

/**
 * Points for an entry of the open lab: more than a synonym costs, less than a word that is only found inside of
 * another.
 */
const ownBonus = 4.5;

/** Points that an entry with `reads` loses: more than a synonym costs. */
const readingCost = 2;

/** How many entries with `lookUp` are listed, and how many letters must be typed for them. */
const lookUps = { most: 8, letters: 3 } as const;

/**
 * The entries with all words of a query, in any order, the best first. In a lab, those of other labs and those with
 * `reads` come after all others, except those with `lookUp`.
 * @param lab the open lab, or null
 */
export function findActions(actions: readonly Action[], query: string, lab: string | null): readonly Found[] {
  const typed = query.toLowerCase().split(/\s+/).filter(Boolean);
  const isLater = (action: Action) => isForeign(action, lab) || (lab !== null && action.reads === true);
  const found = actions
    .filter(({ lookUp }) => lookUp !== true || typed.join('').length >= lookUps.letters)
    .flatMap((action) => {
      const matches = typed.map((word) => bestMatch(word, action));
      if (!matches.every((match) => match !== null)) return [];
      if (action.lookUp === true && matches.some((match) => match.score < scores.inside)) return [];
      const start = action.lab === lab ? ownBonus : action.reads === true ? -readingCost : 0;
      // "kill leader" means the entry that kills, even if the title of another one has both words.
      const asVerb = matches[0]?.at[0] === 0 ? (matches.length - 1) * synonymCost : 0;
      const score = matches.reduce((sum, match) => sum + match.score, start + asVerb);
      return [{ action, score, at: matches.flatMap(({ at }) => at) }];
    })
    .toSorted((a, b) => Number(isLater(a.action)) - Number(isLater(b.action)) || b.score - a.score);
  return [
    ...found.filter(({ action }) => action.lookUp !== true),
    ...found.filter(({ action }) => action.lookUp === true).slice(0, lookUps.most),
  ];
}

/**
 * The index of the entry that Enter runs until the user selects one. Null if that would change another lab than the
 * open one.
 */
export function defaultOf([first]: readonly Found[], lab: string | null): number | null {
  return first === undefined || (isForeign(first.action, lab) && first.action.changes === true) ? null : 0;
}

const isForeign = (action: Action, lab: string | null): boolean =>
  lab !== null && action.lab !== undefined && action.lab !== lab;

function bestMatch(word: string, { title, group, also = '' }: Action): Match | null {
  const meant = synonyms.flatMap(([typed, words]) => {
    const isWhole = typed.includes(word);
    if (!isWhole && (word.length < 3 || !typed.some((one) => one.startsWith(word)))) return [];
    // Finds the shell for "terminal" before an entry that only has "terminals".
    return words.map((one, index) => [one, (isWhole ? scores.whole : scores.start) - synonymCost - index / 2] as const);
  });
  const inGroup = fuzzy(word, group);
  const matches = [
    fuzzy(word, title),
    inGroup !== null && inGroup.score >= scores.start ? { score: inGroup.score - 2, at: [] } : null,
    whole(word, also) === null ? null : { score: scores.whole - synonymCost, at: [] },
    ...meant.map(([one, score]) => {
      const match = whole(one, title);
      return match === null && whole(one, also) === null ? null : { score, at: match?.at ?? [] };
    }),
  ].filter((match) => match !== null);
  const [best] = matches.toSorted((a, b) => b.score - a.score);
  // An entry that begins with the word is about it: "Restore a snapshot" for "restore".
  return best === undefined ? null : { ...best, score: best.score + (best.at[0] === 0 ? 0.25 : 0) };
}
