import { subjectOf, type Subject } from '../../electron/features/challenges/subject.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import { planBuiltIn, planTest, type Series } from '../../electron/features/trials/recipe-test/plan.ts';
import { quorateRecipes } from '../fakes/quorate-recipes.ts';

/** A built-in or shipped recipe, with its troubles. */
export interface RecipeSubject extends Subject {
  readonly recipe: Recipe;
  /** All cases of `quorate recipe test`. */
  readonly series: readonly Series[];
}

function planAllCases(recipe: Recipe, { tested, file, troubles }: Subject): readonly Series[] {
  const all = { only: [], quick: false };
  const { basics, series } =
    file === null ? planBuiltIn(tested, recipe, troubles, all) : planTest(file, (_, line) => line, all);
  return [{ cases: basics }, ...series];
}

const subjects = new Map(
  quorateRecipes.values().flatMap((recipe) => {
    const subject = subjectOf(quorateRecipes, recipe);
    return subject === null
      ? []
      : [[recipe.info.kind, { ...subject, recipe, series: planAllCases(recipe, subject) }] as const];
  }),
);

export const subjectNames: readonly string[] = [...subjects.keys()];

export function subjectNamed(name: string): RecipeSubject {
  const subject = subjects.get(name);
  if (subject === undefined) throw new Error(`There is no recipe ${name} with troubles.`);
  return subject;
}

const families = [
  ['ovn-raft', 'microovn'],
  ['lxd', 'incus'],
  ['postgres', 'openattic'],
];

/** The recipes that run the same product with the same observer, including this one. */
export const siblingsOf = (name: string): readonly string[] =>
  families.find((family) => family.includes(name)) ?? [name];

/** Those of the siblings that have a trouble. */
export const recipesSharing = (name: string, trouble: string): readonly string[] =>
  siblingsOf(name).filter((sibling) => subjectNamed(sibling).troubles.some((one) => one.name === trouble));

/** The ids of a recipe's cases, e.g. `troubles/disk-full` or `operations/upgrade`. */
export const caseIdsOf = (name: string): readonly string[] =>
  subjectNamed(name).series.flatMap(({ cases }) => cases.map(({ id }) => id));
