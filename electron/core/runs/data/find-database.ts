import { LabError } from '../../../../shared/errors.ts';
import { readLabRequest } from '../../labs/read-lab-request.ts';
import { getLabRecipe } from '../../recipes/catalogue.ts';
import type { RecipeData } from '../../recipes/data/data.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import type { LabContext } from '../../recipes/lab.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import type { RunsDeps } from '../deps.ts';
import { readLab } from '../read-lab.ts';
import { requireDataSupport, requireNodeWithAllWrites } from './refusals.ts';

/** The database of a lab that `quorate data` saves and loads, as it was just observed. */
export interface LabDatabase {
  readonly lab: LabContext;
  /** How the lab's recipe saves and loads data. */
  readonly recipeData: RecipeData;
  readonly title: string;
  /** The node that accepts the database's writes. */
  readonly writableNode: string;
}

/**
 * Observes a lab, and returns the database that `quorate data` works on together with the node that accepts its writes.
 * @param checkRecipe called before the nodes are queried, which can take long
 * @throws LabError 'input/*'
 */
export async function findDatabase(
  deps: RunsDeps,
  labName: string,
  checkRecipe?: (recipe: Recipe) => void,
): Promise<LabDatabase> {
  const found = await deps.labs.requireResources(labName);
  const recipe = getLabRecipe(deps.recipes, readLabRequest(labName, found), found);
  const dataSupport = requireDataSupport(recipe, labName);
  checkRecipe?.(recipe);
  const title = recipe.info.databases.find(({ id }) => id === dataSupport.database)?.title;
  if (title === undefined)
    throw new LabError('internal', `${recipe.info.kind} has no database ${dataSupport.database}.`);
  const lab = await readLab(deps, labName);
  return {
    lab,
    recipeData: dataSupport,
    title,
    writableNode: requireNodeWithAllWrites(requireView(lab), dataSupport.database),
  };
}
