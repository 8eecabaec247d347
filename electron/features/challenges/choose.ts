import { randomInt } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import { levels, type Level } from '../../../shared/model/challenge.ts';
import { listed } from '../../../shared/text/sentences.ts';
import type { Trouble } from '../../core/recipes/troubles/trouble.ts';

/** The troubles of one challenge, in the order in which they are staged. */
export type Task = readonly [Trouble, ...Trouble[]];

/** The same text for tasks that need the same lab. */
export const labKeyOf = ([{ nodes = null, settings = {} }]: Task): string => JSON.stringify([nodes, settings]);

/** The same text for the troubles of one task, in any order. */
export const taskKey = (troubles: readonly { readonly name: string }[]): string =>
  troubles
    .map(({ name }) => name)
    .toSorted()
    .join('+');

/**
 * The challenges that the troubles of a recipe make. A seed counts in these lists, so they keep the order of the
 * troubles.
 */
export function tasksOf(troubles: readonly Trouble[]): Readonly<Record<Level, readonly Task[]>> {
  const offered = troubles.filter(({ challenge, says }) => challenge !== undefined && says !== null);
  const at = (level: Level) => offered.filter(({ challenge }) => challenge?.level === level);
  // The second one is staged in a lab that still takes writes, and is repaired first.
  const pairable = offered.filter(({ challenge }) => challenge?.alone !== true);
  const quiet = pairable.filter(
    ({ challenge, expect }) => challenge?.level === 'medium' && expect !== 'no-writes' && expect !== 'split',
  );
  const pairs = pairable
    .filter(({ expect }) => expect === 'no-writes')
    .flatMap((outage, index): readonly Task[] => {
      // A script on the followers may need the server that crashes.
      const needsFollowers = outage.stage.some(({ on }) => on !== 'leader');
      const fitting = quiet
        .filter((one) => labKeyOf([one]) === labKeyOf([outage]))
        .filter(({ says }) => !needsFollowers || says?.code !== 'replica/crashing');
      const first = fitting[index % fitting.length];
      return first === undefined ? [] : [[first, outage]];
    });
  return { easy: at('easy').map((one) => [one]), medium: at('medium').map((one) => [one]), hard: pairs };
}

/** A challenge, and those that take its place if it does no harm. */
export interface Chosen {
  readonly level: Level;
  readonly seed: number;
  readonly tasks: readonly [Task, ...Task[]];
}

/**
 * @param solved the {@link taskKey} of those that a random seed avoids
 * @throws LabError 'input/invalid' if the recipe has none of that level
 */
export function choose(
  recipe: string,
  troubles: readonly Trouble[],
  asked: { readonly level?: Level | undefined; readonly seed?: number | undefined },
  solved: ReadonlySet<string>,
): Chosen {
  const byLevel = tasksOf(troubles);
  const offered = levels.filter((one) => byLevel[one].length > 0);
  const level = asked.level ?? offered[0] ?? 'easy';
  const all = byLevel[level];
  const seed = asked.seed ?? randomSeed(all, solved);
  const [first, ...later] = [...all.slice(seed % all.length), ...all.slice(0, seed % all.length)];
  if (first !== undefined)
    return { level, seed, tasks: [first, ...later.filter((task) => labKeyOf(task) === labKeyOf(first))] };
  if (offered.length === 0)
    throw new LabError('input/invalid', `${recipe} has no challenges.`, {
      field: 'recipe',
      fix: 'A recipe needs a test client (`canary`) and troubles for that.',
    });
  throw new LabError('input/invalid', `${recipe} has no ${level} challenge.`, {
    field: 'level',
    fix: `Choose ${listed(offered, 'or')}.`,
  });
}

function randomSeed(tasks: readonly Task[], solved: ReadonlySet<string>): number {
  const open = [...tasks.entries()].flatMap(([index, task]) => (solved.has(taskKey(task)) ? [] : index));
  const among = open.length > 0 ? open : [...tasks.keys()];
  // A seed that is larger than the list does not tell a returning learner which one it is.
  return (among[randomInt(Math.max(1, among.length))] ?? 0) + tasks.length * randomInt(1, 200);
}
