import { shuffled } from '../runner/sample.ts';
import { caseIdsOf, siblingsOf, subjectNames } from './subjects.ts';

/**
 * Cases that run on one recipe of all. The engine carries out these operations in the same way for every product, and
 * each product's troubles already test its verdict against kills.
 */
const isGeneric = (id: string) => /^(verdict\/|lab\/|operations\/(disk-|power$))/.test(id);

/** The cases whose ids begin with one of these are variants of each other. */
const variantPrefixes = ['verdict/', 'operations/recover-'];

/** The name under which the cases that repeat each other are drawn, and the recipes that take part in the draw. */
function drawOf(recipe: string, id: string) {
  const prefix = variantPrefixes.find((one) => id.startsWith(one));
  return {
    topic: (prefix ?? id).replace('troubles/', ''),
    recipes: isGeneric(id) ? subjectNames : siblingsOf(recipe),
    repeats: (other: string) => (prefix === undefined ? other === id : other.startsWith(prefix)),
  };
}

/** Whether `npm run test:long` runs a case with this seed. Of the cases that repeat each other, it runs exactly one. */
export function isInSample(recipe: string, id: string, seed: string): boolean {
  const { topic, recipes, repeats } = drawOf(recipe, id);
  const candidates = recipes.filter((name) => caseIdsOf(name).some(repeats));
  const [chosenRecipe] = shuffled(candidates, `${seed} ${topic}`);
  return chosenRecipe === recipe && shuffled(caseIdsOf(recipe).filter(repeats), `${seed} ${recipe}`)[0] === id;
}
