import type { LabRequest, RequestInput } from '../../../shared/model/request.ts';
import type { Engines } from '../../engines/engine.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { Step } from '../steps/step.ts';
import { formatPlanAsScript } from '../steps/to-script.ts';
import { deriveLabSubnets } from '../../engines/subnets.ts';
import { readRequest } from '../requests/request.ts';
import type { RunsDeps } from './deps.ts';
import { listLabNames } from './lab-names.ts';
import { resolveImageTags, listNetworkRoles, emptyLab } from './read-lab.ts';
import { readLabRequest } from '../labs/read-lab-request.ts';
import type { SubnetChoice } from './subnet-choice.ts';
import { getLabRecipe } from '../recipes/catalogue.ts';

/**
 * Exports a deploy plan as a POSIX shell script. The target is either an existing lab, or a recipe, whose default lab
 * is planned with a name and subnets that are currently free.
 */
export async function buildLabScript(
  deps: Omit<RunsDeps, 'engine'> & { readonly engine: Engines },
  subnetChoice: SubnetChoice,
  target: { readonly lab: string } | Pick<RequestInput, 'recipe' | 'recipeVersion'>,
): Promise<string> {
  const { engine, labs, recipes } = deps;
  const found = 'lab' in target ? await labs.find(target.lab) : null;
  const request =
    'recipe' in target
      ? readRequest(target, { recipes, takenNames: await listLabNames(engine) })
      : readLabRequest(target.lab, found);
  const steps = await planDeploy(deps, subnetChoice, request, found);
  const { traits } = await ('lab' in target ? engine.getForLab(target.lab) : engine.getByTarget());
  const { title } = getLabRecipe(recipes, request, found).info;
  return formatPlanAsScript(steps, {
    lab: request.name,
    lines: traits.script,
    title: `${title}: ${request.nodes} nodes`,
  });
}

/**
 * Returns the steps that would deploy a lab now, without reserving anything.
 * @param found the existing lab whose subnets to use, or null to choose free subnets
 * @throws LabError 'input/*' for validation errors that only the recipe can find, e.g. in a preseed
 */
export async function planDeploy(
  { images, recipes }: Pick<RunsDeps, 'images' | 'recipes'>,
  subnetChoice: SubnetChoice,
  request: LabRequest,
  found: FoundResources | null = null,
): Promise<readonly Step[]> {
  const recipe = getLabRecipe(recipes, request, found);
  const roles = listNetworkRoles(recipe, request);
  const subnets = (found === null ? null : deriveLabSubnets(found, roles)) ?? (await subnetChoice.findFree(roles, []));
  return recipe.deploy({ ...emptyLab, request, subnets, ...(await resolveImageTags(images, recipe, request)) });
}
