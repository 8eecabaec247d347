import type { LabRequest, RequestInput } from '../../../shared/model/request.ts';
import type { Engines } from '../../engines/engine.ts';
import type { Found } from '../../engines/found.ts';
import type { Step } from '../steps/step.ts';
import { toScript } from '../steps/to-script.ts';
import { subnetsOf } from '../../engines/subnets.ts';
import { readRequest } from '../requests/request.ts';
import type { RunsDeps } from './deps.ts';
import { engineNames } from './engine-names.ts';
import { imageTags, networkRoles, emptyLab } from './read-lab.ts';
import { requestOf } from '../labs/request-of.ts';
import type { SubnetChoice } from './subnet-choice.ts';
import { recipeOf } from '../recipes/catalogue.ts';

/** The plan of a lab, or of a recipe's default lab where name and subnets are free now, as a POSIX shell script. */
export async function labScript(
  deps: Omit<RunsDeps, 'engine'> & { readonly engine: Engines },
  free: SubnetChoice,
  target: { readonly lab: string } | Pick<RequestInput, 'recipe' | 'recipeVersion'>,
): Promise<string> {
  const { engine, labs, recipes } = deps;
  const found = 'lab' in target ? await labs.find(target.lab) : null;
  const request =
    'recipe' in target
      ? readRequest(target, { recipes, taken: await engineNames(engine) })
      : requestOf(target.lab, found);
  const steps = await planDeploy(deps, free, request, found);
  const { traits } = await ('lab' in target ? engine.of(target.lab) : engine.at());
  const { title } = recipeOf(recipes, request, found).info;
  return toScript(steps, { lab: request.name, lines: traits.script, title: `${title}: ${request.nodes} nodes` });
}

/**
 * The steps that would deploy a lab now. Reserves nothing.
 * @param found the lab whose subnets are used, or null for free ones
 * @throws LabError 'input/*' for mistakes that only the recipe finds, e.g. in a preseed
 */
export async function planDeploy(
  { images, recipes }: Pick<RunsDeps, 'images' | 'recipes'>,
  free: SubnetChoice,
  request: LabRequest,
  found: Found | null = null,
): Promise<readonly Step[]> {
  const recipe = recipeOf(recipes, request, found);
  const roles = networkRoles(recipe, request);
  const subnets = (found === null ? null : subnetsOf(found, roles)) ?? (await free.free(roles, []));
  return recipe.deploy({ ...emptyLab, request, subnets, ...(await imageTags(images, recipe, request)) });
}
