import { dirname, resolve } from 'node:path';
import type { RequestInput } from '../../../shared/model/request.ts';
import { AllErrors } from '../../lib/all-errors.ts';
import { beside, recipeOf } from '../../recipes/catalogue.ts';
import { findRecipe, isRecipePath } from '../../requests/request.ts';
import type { Cli } from '../cli.ts';
import { readPresentLab } from './present-lab.ts';

/**
 * A lab file for an existing lab means the version of the recipe that the lab has, also if the folder has changed or is gone.
 * @param path of the lab file
 * @returns `otherVersion`: the hash that a new lab would get instead
 */
export async function withLabVersion(
  cli: Cli,
  input: RequestInput,
  path: string,
): Promise<{ readonly input: RequestInput; readonly otherVersion?: string }> {
  const recipes = beside(cli.recipes, resolve(dirname(path)));
  const named = new AllErrors().of(() => findRecipe(input.recipe, { recipes }), null);
  if (input.name === undefined || (named !== null && named.version === undefined)) return { input };
  const present = await readPresentLab(cli, input.name);
  if (present?.request.recipeVersion === undefined) return { input };
  const { recipe, recipeVersion } = present.request;
  if ((named?.info.kind ?? (isRecipePath(input.recipe) ? recipe : input.recipe)) !== recipe) return { input };
  // From here on, this process knows the version by its hash.
  recipeOf(cli.recipes, present.request, present.found);
  const other = named?.version === undefined || named.version === recipeVersion ? {} : { otherVersion: named.version };
  return { input: { ...input, recipe, recipeVersion }, ...other };
}
