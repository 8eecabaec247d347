import { LabError } from '../../../shared/errors.ts';
import { openNetworkParameter, openNetworkPrivilege } from '../../../shared/model/open-network.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { supportsDiskFaults, diskFaultsParameter } from './disk.ts';
import { withNodeSetup } from './node-setup.ts';
import type { Recipe } from './recipe.ts';
import { upgradeAction } from './upgrade.ts';
import { buildVersionParameter } from './versions.ts';
import { shouldFormCluster } from './by-hand.ts';
import type { LabContext } from './lab.ts';

type OptionalKey = 'actions' | 'planAddMember' | 'planRemoveMember';

/**
 * Completes a recipe definition: adds `open-network`, and the settings, the upgrade action and the node setup steps
 * that follow from `versions` and `disk`. `planAddMember` and `planRemoveMember` are only required if `info.canResize`
 * is set.
 */
export function defineRecipe(
  recipe: Omit<Recipe, 'info' | OptionalKey> &
    Partial<Pick<Recipe, OptionalKey>> & { readonly info: Omit<RecipeInfo, 'actions'> },
): Recipe {
  const { info, versions, disk, config } = recipe;
  const refuseResize = (): never => {
    throw new LabError('input/invalid', `${info.title} cannot add or remove nodes.`, { field: 'lab' });
  };
  const upgradeActions = versions === undefined ? [] : [upgradeAction(versions)];
  const actions = [...(recipe.actions ?? []), ...upgradeActions];
  const parameters = [
    ...info.parameters,
    openNetworkParameter,
    ...(versions === undefined ? [] : [buildVersionParameter(versions)]),
    ...(supportsDiskFaults(disk) ? [diskFaultsParameter] : []),
  ];
  const planClusterConfig = (lab: LabContext) =>
    lab.request.config === undefined || !shouldFormCluster(lab.request)
      ? []
      : (config?.planClusterSteps?.(lab, lab.request.config) ?? []);
  return {
    // A default, which the recipe's own `planRemoveMember` overrides.
    planRemoveMember: refuseResize,
    ...recipe,
    planDeploy: (lab) => [...withNodeSetup(recipe, lab, recipe.planDeploy(lab)), ...planClusterConfig(lab)],
    planAddMember: (lab) => withNodeSetup(recipe, lab, recipe.planAddMember?.(lab) ?? refuseResize()),
    actions,
    info: {
      ...info,
      parameters,
      privileges: [...info.privileges, openNetworkPrivilege],
      actions: actions.map((action) => action.info),
      ...(config && { config: { about: config.about, example: config.example } }),
      ...(disk && { disk: supportsDiskFaults(disk) ? 'can fail' : 'can be wiped' }),
    },
  };
}
