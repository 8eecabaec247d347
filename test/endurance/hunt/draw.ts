import { hash } from 'node:crypto';
import type { Change } from './change.ts';

/**
 * Every change alone and every pair, in an order that depends only on the seed and on the titles. Single changes and pairs take turns, so a
 * short hunt has both.
 */
export function drawChanges(changes: readonly Change[], seed: string): readonly (readonly Change[])[] {
  const singles = shuffled(
    changes.map((change) => [change]),
    seed,
  );
  const all = changes.flatMap((first, at) =>
    changes.slice(at + 1).map((second) => shuffled([[first], [second]], seed).flat()),
  );
  const pairs = shuffled(all, seed);
  return [...singles.flatMap((single, at) => [single, ...pairs.slice(at, at + 1)]), ...pairs.slice(singles.length)];
}

/** The title of one change or a pair, as `HUNT_CHANGE` takes it. */
export const titleOf = (changes: readonly Change[]): string => changes.map(({ title }) => title).join(' + ');

function shuffled(cases: readonly (readonly Change[])[], seed: string): readonly (readonly Change[])[] {
  const keyed = cases.map((one) => ({ one, key: hash('sha256', `${seed} ${titleOf(one)}`) }));
  return keyed.toSorted((a, b) => (a.key < b.key ? -1 : 1)).map(({ one }) => one);
}

/**
 * The changes that a text names: parts of titles, ` + ` between those of a pair, and `|` between cases.
 * @returns only the cases whose changes are all in this list
 */
export function namedChanges(changes: readonly Change[], text: string): readonly (readonly Change[])[] {
  const named = (part: string) =>
    changes.find(({ title }) => title === part) ?? changes.find(({ title }) => title.includes(part));
  const cases = text.split('|').map((one) => one.split(' + ').map((part) => named(part.trim())));
  return cases.filter((one): one is Change[] => !one.includes(undefined));
}
