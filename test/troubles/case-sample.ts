import { shuffled } from '../sample.ts';
import { caseIdsOf, siblingsOf, subjectNames } from './subjects.ts';

/** Operations that the engine or the node's supervisor carries out, with the same code for every product. */
const isGeneric = (id: string) => /^(lab\/|operations\/(disk-|power$))/.test(id);

/** Cases that are variants of one operation. The troubles already cover most states of the `verdict/` cases. */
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
