import { randomInt } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import { challengeLevels, type ChallengeLevel } from '../../../shared/model/challenge.ts';
import type { Privilege } from '../../../shared/model/recipe.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import type { Trouble } from '../../core/recipes/troubles/trouble.ts';

/** The troubles of one challenge, in the order in which they are staged. */
export type ChallengeTask = readonly [Trouble, ...Trouble[]];

/**
 * Returns a key that is equal for tasks that need the same lab: the same node count and settings. The troubles of a
 * task all need the same lab, so the first one decides.
 */
export const getTaskLabKey = ([{ nodes = null, settings = {} }]: ChallengeTask): string =>
  JSON.stringify([nodes, settings]);

/** Returns a key that identifies a task by its troubles, in any order. */
export const getTaskKey = (troubles: readonly { readonly name: string }[]): string =>
  troubles
    .map(({ name }) => name)
    .toSorted()
    .join('+');

/**
 * Returns the tasks of each level. An easy or medium task has one trouble, and a hard task has two. A seed selects a
 * task by its position, so the lists keep the order of the troubles.
 */
export function listChallengeTasks(
  troubles: readonly Trouble[],
): Readonly<Record<ChallengeLevel, readonly ChallengeTask[]>> {
  // A trouble needs `challenge`, which has its level, and a warning that it causes (`says`). A harmless one has none.
  const suitableTroubles = troubles.filter(({ challenge, says }) => challenge !== undefined && says !== null);
  const listTroublesOfLevel = (level: ChallengeLevel) =>
    suitableTroubles.filter(({ challenge }) => challenge?.level === level);
  return {
    easy: listTroublesOfLevel('easy').map((trouble) => [trouble]),
    medium: listTroublesOfLevel('medium').map((trouble) => [trouble]),
    hard: listHardTasks(suitableTroubles),
  };
}

/**
 * Pairs each outage (a trouble that stops writes) with a *partner*: a medium trouble that causes neither an outage nor
 * a split brain. The partner comes first, because it can only be staged while the lab accepts writes.
 */
function listHardTasks(troubles: readonly Trouble[]): readonly ChallengeTask[] {
  // A trouble is marked `alone` if, in a pair, one warning would hide the other.
  const pairable = troubles.filter(({ challenge }) => challenge?.alone !== true);
  // `expect` is the headline that a trouble causes.
  const outages = pairable.filter(({ expect }) => expect === 'no-writes');
  const partners = pairable.filter(
    ({ challenge, expect }) => challenge?.level === 'medium' && expect !== 'no-writes' && expect !== 'split',
  );
  return outages.flatMap((outage, index): readonly ChallengeTask[] => {
    const compatible = partners.filter((trouble) => canPrecede(trouble, outage));
    // Vary the partner from one outage to the next.
    const partner = compatible[index % compatible.length];
    return partner === undefined ? [] : [[partner, outage]];
  });
}

/**
 * Whether an outage can be staged after this partner. Both must need the same lab. If a step of the outage acts on
 * other nodes than the leader, it needs their servers, so the partner must not make a server crash.
 */
function canPrecede(partner: Trouble, outage: Trouble): boolean {
  const needsSameLab = getTaskLabKey([partner]) === getTaskLabKey([outage]);
  const actsOnlyOnLeader = outage.stage.every(({ on }) => on === 'leader');
  const crashesServer = partner.says?.code === 'replica/crashing';
  return needsSameLab && (actsOnlyOnLeader || !crashesServer);
}

export interface ChosenChallenge {
  readonly level: ChallengeLevel;
  readonly seed: number;
  /** The chosen task, followed by the fallbacks that take its place if staging it does no harm. */
  readonly tasks: readonly [ChallengeTask, ...ChallengeTask[]];
}

/**
 * Chooses a challenge by level and seed. Without a seed, it picks a random one.
 * @param solvedTaskKeys the results of {@link getTaskKey} for solved tasks, which a random choice avoids
 * @param privileges of the recipe. A random choice comes last to the tasks whose lab needs the user's consent
 * @throws LabError 'input/invalid' if the recipe has no task of that level
 */
export function chooseChallenge(
  recipe: string,
  troubles: readonly Trouble[],
  requested: { readonly level?: ChallengeLevel | undefined; readonly seed?: number | undefined },
  solvedTaskKeys: ReadonlySet<string>,
  privileges: readonly Privilege[] = [],
): ChosenChallenge {
  const tasksByLevel = listChallengeTasks(troubles);
  const offeredLevels = challengeLevels.filter((candidate) => tasksByLevel[candidate].length > 0);
  const level = requested.level ?? offeredLevels[0] ?? 'easy';
  const levelTasks = tasksByLevel[level];
  const seed = requested.seed ?? pickRandomSeed(levelTasks, solvedTaskKeys, privileges);
  // Rotate the list so that the seed's task comes first.
  const [chosenTask, ...otherTasks] = [
    ...levelTasks.slice(seed % levelTasks.length),
    ...levelTasks.slice(0, seed % levelTasks.length),
  ];
  if (chosenTask !== undefined) {
    const fallbacks = otherTasks.filter((task) => getTaskLabKey(task) === getTaskLabKey(chosenTask));
    return { level, seed, tasks: [chosenTask, ...fallbacks] };
  }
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

/** Returns a seed for a random task, preferring the unsolved ones, and among them those that need no consent. */
function pickRandomSeed(
  tasks: readonly ChallengeTask[],
  solvedTaskKeys: ReadonlySet<string>,
  privileges: readonly Privilege[],
): number {
  const needsConsent = ([{ settings = {} }]: ChallengeTask) =>
    privileges.some(({ need, with: key }) => need !== undefined && key !== undefined && settings[key] === true);
  const ranks = tasks.map((task) => (solvedTaskKeys.has(getTaskKey(task)) ? 2 : 0) + (needsConsent(task) ? 1 : 0));
  const candidateIndices = [...tasks.keys()].filter((index) => ranks[index] === Math.min(...ranks));
  // A seed selects the task at `seed % tasks.length`. Add a random multiple of that length, so that the seed does not
  // tell a returning learner which challenge it is.
  const taskIndex = candidateIndices[randomInt(Math.max(1, candidateIndices.length))] ?? 0;
  return taskIndex + tasks.length * randomInt(1, 200);
}
