import { LabError } from '../../../shared/errors.ts';
import { openNetworkKey } from '../../../shared/model/open-network.ts';
import { findNeededPrivilege } from '../../../shared/model/needed-privilege.ts';
import type { RecipeNeed } from '../../../shared/model/recipe-need.ts';
import { usesVirtualMachines, type LabRequest } from '../../../shared/model/request.ts';
import { grantsSysAdmin } from '../../engines/docker/needs.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { isOwnedByUser } from '../../engines/owner.ts';
import { isVirtualMachine } from '../recipes/virtual-machine.ts';
import type { RecipeNetworks } from '../recipes/catalogue.ts';
import { parseRequestLabel } from '../labs/read-lab-request.ts';
import type { Step } from '../steps/step.ts';
import type { RunsDeps } from './deps.ts';
import { listLayerPaths, type LabLayer } from '../../../shared/model/layer.ts';
import { LayerApprovals } from '../layers/layer-approvals.ts';

type ApprovalDeps = Pick<RunsDeps, 'recipes' | 'needConsents'>;

/**
 * The gate that every run passes with its steps before it executes them. It checks that the user has approved a recipe
 * folder or a layer before any of its code runs, and has consented to each privilege beyond the lab: SYS_ADMIN in a
 * built-in recipe, and an open network in any. It goes by what the steps create, whichever setting, file or snapshot
 * has asked for that. A node's approval also covers building its image, and all other steps run inside existing nodes.
 * @throws LabError 'input/unapproved'
 */
export async function assertStepsApproved(
  deps: ApprovalDeps,
  steps: readonly Step[],
  listExistingNetworks: () => Promise<Pick<FoundResources, 'networks'>>,
): Promise<void> {
  const plannedNetworks = steps.flatMap((step) => (step.kind === 'networks' ? step.networks : []));
  const nodes = steps.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
  let existing: Pick<FoundResources, 'networks'> | undefined;
  const listNetworks = async (): Promise<RecipeNetworks> => {
    existing ??= await listExistingNetworks();
    return [...existing.networks, ...plannedNetworks];
  };
  // Read the recipe from each node's own labels. The nodes may come from the record of a snapshot, in which they could
  // name different recipes.
  for (const node of nodes) {
    const request = parseRequestLabel(node.labels);
    if (request === null) continue;
    // Only recipe folders have a version.
    if (request.recipeVersion !== undefined)
      await deps.recipes.folders?.assertApproved(request, [node], await listNetworks());
    else if (!isVirtualMachine(request, node))
      for (const need of node.needs.filter(grantsSysAdmin)) await assertNeedAllowed(deps, request, need, listNetworks);
  }
  for (const { internal: isClosed, labels } of plannedNetworks) {
    const request = isClosed ? null : parseRequestLabel(labels);
    if (request === null || usesVirtualMachines(request)) continue;
    // Snapshots of 0.2.0 name no owner, and are from before the setting. They keep their networks.
    if (openNetworkKey in request.settings || labelKeys.owner in labels)
      await assertNeedAllowed(deps, request, openNetworkKey, listNetworks);
  }
  // Reading a layer looks at all of its files, so each is checked once.
  const requests = nodes.flatMap(({ labels }) => parseRequestLabel(labels) ?? []);
  for (const request of new Map(requests.map((one) => [one.layerVersion, one])).values()) {
    if (listLayerPaths(request).length === 0) continue;
    // In the user's own lab, the approval of the deploy or upgrade holds for as long as the lab or a snapshot exists.
    const isOwnLab = (await listNetworks()).some(({ labels }) => isOwnedByUser(labels));
    if (!isOwnLab) assertLayerApproved(deps, request);
  }
}

/** @throws LabError 'input/unapproved' unless the user has approved the code in a layer */
export function assertLayerApproved({ recipes }: Pick<RunsDeps, 'recipes'>, layer: LabLayer): void {
  (recipes.layers ?? new LayerApprovals({ list: () => [], add: () => Promise.resolve() })).assertApproved(layer);
}

/** Refuses a privilege beyond the lab, unless the user has allowed it. */
async function assertNeedAllowed(
  { recipes, needConsents }: ApprovalDeps,
  request: LabRequest,
  need: string,
  listNetworks: () => Promise<RecipeNetworks>,
): Promise<void> {
  const recipe = recipes.get(request.recipe);
  // Where only some labs of a recipe have the privilege, a remembered consent would let the next file take it unseen.
  const scope = recipe?.needToAllow === need ? {} : { lab: request.name };
  const needToAllow = { recipe: request.recipe, need, ...scope };
  if ((await needConsents?.isAllowed(needToAllow)) === true) return;
  // In the user's own lab, the consent to the deploy holds for as long as the lab or one of its snapshots exists.
  const isOwnLab = (await listNetworks()).some(
    ({ labels }) => isOwnedByUser(labels) && parseRequestLabel(labels)?.recipe === request.recipe,
  );
  if (!isOwnLab) throw createNeedRefusal(needToAllow, findNeededPrivilege(recipe?.info, need)?.text);
}

/** Builds the error for a privilege that the user has not allowed. @param description what the nodes would get */
export function createNeedRefusal(needToAllow: RecipeNeed, description = 'SYS_ADMIN'): LabError {
  const { recipe, need } = needToAllow;
  const [risk, alternative] =
    need === openNetworkKey
      ? ['an open network', '']
      : [
          `the privilege "${need}", with which root in a node can take over this machine`,
          ' A lab on virtual machines (`--on vm`) does not need it.',
        ];
  return new LabError('input/unapproved', `This lab of ${recipe} needs ${risk}. ${description}.`, {
    fix: `To agree in advance, add \`--allow ${need}\`.${alternative}`,
    needToAllow,
  });
}
