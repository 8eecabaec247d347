import {
  challengeLevels,
  type ChallengeLevel,
  type NextChallenge,
  type RecipeChallengeCounts,
} from '../../../shared/model/challenge.ts';
import { getTaskKey, type ChallengeTask } from './choose.ts';
import type { ChallengeRecord } from './record.ts';

/** The challenges of a recipe, and which of them the user has solved. */
export interface RecipeChallenges extends Pick<RecipeChallengeCounts, 'recipe' | 'title'> {
  readonly tasks: Readonly<Record<ChallengeLevel, readonly ChallengeTask[]>>;
  /** The results of `getTaskKey` for the solved tasks. */
  readonly solvedTaskKeys: ReadonlySet<string>;
}

/** Counts a recipe's challenges by level. */
export function countChallenges({ recipe, title, tasks, solvedTaskKeys }: RecipeChallenges): RecipeChallengeCounts {
  const countByLevel = (isCounted: (task: ChallengeTask) => boolean) => {
    const count = (level: ChallengeLevel) => tasks[level].filter(isCounted).length;
    return { easy: count('easy'), medium: count('medium'), hard: count('hard') };
  };
  const solved = countByLevel((task) => solvedTaskKeys.has(getTaskKey(task)));
  return { recipe, title, counts: countByLevel(() => true), solved };
}

/**
 * Suggests an unsolved challenge to follow one that has ended: in the same recipe at the same level, then at its harder
 * and its easier levels, and then in the following recipes from their easiest level. Returns null if none is left.
 */
export function chooseNextChallenge(
  ended: Pick<ChallengeRecord, 'recipe' | 'level' | 'seed' | 'setUp'>,
  recipes: readonly RecipeChallenges[],
): NextChallenge | null {
  const endedTaskKey = getTaskKey(ended.setUp?.troubles.map(({ cause }) => cause) ?? []);
  const recipeIndex = recipes.findIndex(({ recipe }) => recipe === ended.recipe);
  for (const { recipe, title, tasks, solvedTaskKeys } of rotate(recipes, Math.max(0, recipeIndex))) {
    const isSameRecipe = recipe === ended.recipe;
    const isOpen = (key: string) => !solvedTaskKeys.has(key) && !(isSameRecipe && key === endedTaskKey);
    for (const level of rotate(challengeLevels, isSameRecipe ? challengeLevels.indexOf(ended.level) : 0)) {
      const { length: taskCount } = tasks[level];
      // A seed selects the task at `seed % taskCount`. Counting on from the last seed gives a class the same sequence.
      const seeds = tasks[level].map((_, offset) => (ended.seed % 100_000) + 1 + offset);
      const seed = seeds.find((one) => isOpen(getTaskKey(tasks[level][one % taskCount] ?? [])));
      if (seed !== undefined) return { recipe, title, level, seed };
    }
  }
  return null;
}

const rotate = <T>(items: readonly T[], firstIndex: number): readonly T[] => [
  ...items.slice(firstIndex),
  ...items.slice(0, firstIndex),
];
