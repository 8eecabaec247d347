import { LabError } from '../../../shared/errors.ts';
import { recoverQuorumId } from '../../../shared/model/recipe.ts';
import { commandsStep } from '../../core/recipes/commands.ts';
import type { ActionRequest } from '../../core/recipes/lab.ts';
import type { RecipePart } from '../../core/recipes/recipe-part.ts';
import type { Recipe, RecipeAction } from '../../core/recipes/recipe.ts';
import type { Step } from '../../core/steps/step.ts';
import { isDatabaseLocked } from '../lxd/commands.ts';
import { buildNorthboundCommand } from './network-steps.ts';
import { incusPart, ovnPart } from './parts.ts';

function getRecovery({ actions }: Pick<Recipe, 'actions'>): RecipeAction {
  const action = actions.find(({ info }) => info.id === recoverQuorumId);
  if (action === undefined) throw new LabError('internal', 'The recipe has no recovery.');
  return action;
}

const ovnRecovery = getRecovery({ actions: ovnPart.listActions([]) });

/** A recovery begins with procedures that compare the survivor with the lost members. */
function splitChecks(steps: readonly Step[]): { readonly checks: readonly Step[]; readonly changes: readonly Step[] } {
  const count = steps.findIndex(({ kind }) => kind !== 'procedure');
  return { checks: steps.slice(0, count), changes: steps.slice(count) };
}

/**
 * Recovers the three databases on one node. The checks of both products come before any change, and OVN comes before
 * Incus, which starts its networks with its daemon.
 */
export const cloudRecoveryAction: RecipeAction = {
  ...ovnRecovery,
  info: { ...ovnRecovery.info, loses: getRecovery(incusPart.recipe).info.loses ?? '' },
  plan: (request) => {
    const survivor = request.node ?? '';
    const lostNodes = ovnRecovery.listDeletedNodes?.(request) ?? [];
    const plan = (part: RecipePart, own: ActionRequest) =>
      splitChecks(part.plan(own, (recipe, narrowed) => getRecovery(recipe).plan(narrowed)).steps);
    const ovn = plan(ovnPart, request);
    // OVN's recovery turns off all other members, so Incus loses those too that still run.
    const nodes = request.resources.nodes.map((one) =>
      lostNodes.includes(one.node) ? { ...one, state: 'stopped' as const } : one,
    );
    const incus = plan(incusPart, { ...request, resources: { ...request.resources, nodes } });
    const existing = lostNodes.filter((lost) => nodes.some(({ node }) => node === lost));
    const deletion: Step = {
      kind: 'remove-nodes',
      id: 'lost',
      title: 'Delete the lost nodes',
      timeout: 60_000,
      nodes: existing,
    };
    return [
      ...incus.checks,
      ...ovn.checks,
      ...ovn.changes,
      ...incus.changes,
      commandsStep(
        'northbound',
        "Take the lost nodes off Incus's list of Northbound servers",
        [[buildNorthboundCommand(request, survivor, [survivor])]],
        { isTemporaryRefusal: isDatabaseLocked },
      ),
      ...(existing.length === 0 ? [] : [deletion]),
    ];
  },
};
