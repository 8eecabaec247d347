import { randomInt } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import { challengeLevels, type ChallengeLevel } from '../../../shared/model/challenge.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import type { Trouble } from '../../core/recipes/troubles/trouble.ts';

/** The troubles of one challenge, in the order in which they are staged. */
export type ChallengeTask = readonly [Trouble, ...Trouble[]];

/** Returns a key that is equal for tasks that need the same lab: the same node count and settings. */
export const getTaskLabKey = ([{ nodes = null, settings = {} }]: ChallengeTask): string =>
  JSON.stringify([nodes, settings]);

/** Returns a key that identifies a task by its troubles, in any order. */
export const getTaskKey = (troubles: readonly { readonly name: string }[]): string =>
  troubles
    .map(({ name }) => name)
    .toSorted()
    .join('+');

/**
 * Returns the challenges that a recipe's troubles make, by level. A hard one combines two troubles. A seed is an index
 * into these lists, so they keep the order of the troubles.
 */
export function listChallengeTasks(
  troubles: readonly Trouble[],
): Readonly<Record<ChallengeLevel, readonly ChallengeTask[]>> {
  // `says` is the expected warning. A harmless trouble has none, and makes no challenge.
  const offered = troubles.filter(({ challenge, says }) => challenge !== undefined && says !== null);
  const withLevel = (level: ChallengeLevel) => offered.filter(({ challenge }) => challenge?.level === level);
  // A hard challenge pairs a trouble that leaves writes working with an outage, which stops them. The outage is staged
  // second, because the first trouble needs a lab that accepts writes. It is also the one to repair first.
  const pairable = offered.filter(({ challenge }) => challenge?.alone !== true);
  const nonOutages = pairable.filter(
    ({ challenge, expect }) => challenge?.level === 'medium' && expect !== 'no-writes' && expect !== 'split',
  );
  const pairs = pairable
    .filter(({ expect }) => expect === 'no-writes')
    .flatMap((outage, index): readonly ChallengeTask[] => {
      // An outage whose script runs on the followers may need the server that the first trouble makes crash.
      const needsFollowers = outage.stage.some(({ on }) => on !== 'leader');
      const compatible = nonOutages
        .filter((one) => getTaskLabKey([one]) === getTaskLabKey([outage]))
        .filter(({ says }) => !needsFollowers || says?.code !== 'replica/crashing');
      // Vary the partner from one outage to the next.
      const partner = compatible[index % compatible.length];
      return partner === undefined ? [] : [[partner, outage]];
    });
  return { easy: withLevel('easy').map((one) => [one]), medium: withLevel('medium').map((one) => [one]), hard: pairs };
}

/** The chosen challenge (the first of `tasks`), followed by the fallbacks that take its place if it does no harm. */
export interface ChosenChallenge {
  readonly level: ChallengeLevel;
  readonly seed: number;
  readonly tasks: readonly [ChallengeTask, ...ChallengeTask[]];
}

/**
 * Chooses a challenge by level and seed. Without a seed, it picks a random one.
 * @param solved the {@link getTaskKey} keys of solved challenges, which a random choice avoids
 * @throws LabError 'input/invalid' if the recipe has none of that level
 */
export function chooseChallenge(
  recipe: string,
  troubles: readonly Trouble[],
  requested: { readonly level?: ChallengeLevel | undefined; readonly seed?: number | undefined },
  solved: ReadonlySet<string>,
): ChosenChallenge {
  const byLevel = listChallengeTasks(troubles);
  const offeredLevels = challengeLevels.filter((one) => byLevel[one].length > 0);
  const level = requested.level ?? offeredLevels[0] ?? 'easy';
  const levelTasks = byLevel[level];
  const seed = requested.seed ?? randomSeed(levelTasks, solved);
  // Rotate the list so that the seed's task comes first.
  const [first, ...later] = [
    ...levelTasks.slice(seed % levelTasks.length),
    ...levelTasks.slice(0, seed % levelTasks.length),
  ];
  if (first !== undefined)
    return { level, seed, tasks: [first, ...later.filter((task) => getTaskLabKey(task) === getTaskLabKey(first))] };
  if (offeredLevels.length === 0)
    throw new LabError('input/invalid', `${recipe} has no challenges.`, {
      field: 'recipe',
      fix: 'A recipe needs a test client (`canary`) and troubles for that.',
    });
  throw new LabError('input/invalid', `${recipe} has no ${level} challenge.`, {
    field: 'level',
    fix: `Choose ${formatList(offeredLevels, 'or')}.`,
  });
}

/** Returns a seed for a random task, preferring the unsolved ones. */
function randomSeed(tasks: readonly ChallengeTask[], solved: ReadonlySet<string>): number {
  const unsolved = [...tasks.entries()].flatMap(([index, task]) => (solved.has(getTaskKey(task)) ? [] : index));
  const candidates = unsolved.length > 0 ? unsolved : [...tasks.keys()];
  // A seed selects the task at `seed % tasks.length`. Add a random multiple of that length, so that the seed does not
  // tell a returning learner which challenge it is.
  const taskIndex = candidates[randomInt(Math.max(1, candidates.length))] ?? 0;
  return taskIndex + tasks.length * randomInt(1, 200);
}
