import { findChallengeRecipe, type ChallengeRecipe } from '../../electron/features/challenges/challenge-recipe.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import { planBuiltInTest, planFolderTest, type CaseSequence } from '../../electron/features/trials/recipe-test/plan.ts';
import { quorateRecipes } from '../fakes/quorate-recipes.ts';

/** A built-in or shipped recipe as the subject of `quorate recipe test`, with its troubles and test cases. */
export interface RecipeSubject extends ChallengeRecipe {
  readonly recipe: Recipe;
  /** All cases of `quorate recipe test`. */
  readonly series: readonly CaseSequence[];
}

function planAllCases(recipe: Recipe, { recipeUnderTest, file, troubles }: ChallengeRecipe): readonly CaseSequence[] {
  const noFilter = { only: [], quick: false };
  const { basicCases, sequences } =
    file === null
      ? planBuiltInTest(recipeUnderTest, recipe, { ...recipe.troubles, troubles }, noFilter)
      : planFolderTest(file, (_, line) => line, noFilter);
  return [{ cases: basicCases }, ...sequences];
}

const subjects = new Map(
  quorateRecipes.values().flatMap((recipe) => {
    const subject = findChallengeRecipe(quorateRecipes, recipe);
    return subject === null
      ? []
      : [[recipe.info.kind, { ...subject, recipe, series: planAllCases(recipe, subject) }] as const];
  }),
);

/** The names of the built-in and shipped recipes that can be tested. */
export const subjectNames: readonly string[] = [...subjects.keys()];

/** Returns the test subject for the recipe with this name. Throws if there is none. */
export function getRecipeSubject(name: string): RecipeSubject {
  const subject = subjects.get(name);
  if (subject === undefined) throw new Error(`There is no recipe ${name} with troubles.`);
  return subject;
}

const families = [
  ['ovn-raft', 'microovn'],
  ['lxd', 'incus'],
  ['postgres', 'openattic'],
];

/** Lists a recipe's siblings: the recipes that run the same product with the same observer, including itself. */
export const listSiblingRecipes = (name: string): readonly string[] =>
  families.find((family) => family.includes(name)) ?? [name];

/** Lists the siblings of a recipe, including itself, that define this trouble. */
export const listSiblingsWithTrouble = (name: string, trouble: string): readonly string[] =>
  listSiblingRecipes(name).filter((sibling) => getRecipeSubject(sibling).troubles.some((one) => one.name === trouble));

/** Lists the ids of a recipe's cases, e.g. `troubles/disk-full` or `operations/upgrade`. */
export const listRecipeCaseIds = (name: string): readonly string[] =>
  getRecipeSubject(name).series.flatMap(({ cases }) => cases.map(({ id }) => id));
