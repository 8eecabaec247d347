import { shuffleBySeed } from '../runner/sample.ts';
import { listRecipeCaseIds, listSiblingRecipes, subjectNames } from './subjects.ts';

/**
 * Returns whether a case needs to run on only one of all the recipes. The engine carries out these operations in the
 * same way for every product, and each product's troubles already test its verdict against kills.
 */
const isGeneric = (id: string) => /^(verdict\/|lab\/|operations\/(disk-|power$))/.test(id);

/** Cases whose ids begin with the same one of these prefixes are equivalent. */
const equivalentPrefixes = ['verdict/', 'variants/', 'operations/recover-'];

/**
 * Returns the group of equivalent cases that a case belongs to: the `topic` that seeds the random choice, the `recipes`
 * to choose from, and `repeats`, which tests whether another case id is in the group.
 */
function getSampleGroup(recipe: string, id: string) {
  const prefix = equivalentPrefixes.find((one) => id.startsWith(one));
  return {
    topic: (prefix ?? id).replace('troubles/', ''),
    recipes: isGeneric(id) ? subjectNames : listSiblingRecipes(recipe),
    repeats: (other: string) => (prefix === undefined ? other === id : other.startsWith(prefix)),
  };
}

/**
 * Returns whether `npm run test:long` runs this case of `quorate recipe test` with this seed. From each group of
 * equivalent cases, it runs exactly one case on one recipe.
 */
export function isInSample(recipe: string, id: string, seed: string): boolean {
  const { topic, recipes, repeats } = getSampleGroup(recipe, id);
  const candidates = recipes.filter((name) => listRecipeCaseIds(name).some(repeats));
  const [chosenRecipe] = shuffleBySeed(candidates, `${seed} ${topic}`);
  return (
    chosenRecipe === recipe && shuffleBySeed(listRecipeCaseIds(recipe).filter(repeats), `${seed} ${recipe}`)[0] === id
  );
}
