import { subjectOf, type Subject } from '../../electron/challenges/subject.ts';
import type { Recipe } from '../../electron/recipes/recipe.ts';
import { quorateRecipes } from '../fakes/quorate-recipes.ts';

/** A built-in or shipped recipe, with its troubles. */
export interface RecipeSubject extends Subject {
  readonly recipe: Recipe;
}

const subjects = new Map(
  quorateRecipes.values().flatMap((recipe) => {
    const subject = subjectOf(quorateRecipes, recipe);
    return subject === null ? [] : [[recipe.info.kind, { ...subject, recipe }] as const];
  }),
);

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
const siblingsOf = (name: string): readonly string[] => families.find((family) => family.includes(name)) ?? [name];

/** Those of the siblings that have a trouble. */
export const recipesSharing = (name: string, trouble: string): readonly string[] =>
  siblingsOf(name).filter((sibling) => subjectNamed(sibling).troubles.some((one) => one.name === trouble));
