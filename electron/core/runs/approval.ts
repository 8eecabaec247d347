import type { FoundResources } from '../../engines/found-resources.ts';
import type { Catalogue } from '../recipes/catalogue.ts';
import { parseRequestLabel } from '../labs/read-lab-request.ts';
import type { Step } from '../steps/step.ts';

/**
 * Checks that the user has approved a recipe folder before any of its code runs. Every run passes its steps through
 * here before it executes them. Only steps that create nodes (and the build of their image) need an approval, because
 * all other steps run inside nodes that already exist.
 * @param listExisting lists the lab's existing networks in the engine
 * @throws LabError 'input/unapproved'
 */
export async function refuseUnapprovedSteps(
  recipes: Catalogue,
  steps: readonly Step[],
  listExisting: () => Promise<Pick<FoundResources, 'networks'>>,
): Promise<void> {
  const plannedNetworks = steps.flatMap((step) => (step.kind === 'networks' ? step.networks : []));
  const nodes = steps.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
  let existing: Pick<FoundResources, 'networks'> | undefined;
  // Check each node's own labels: the nodes may come from the record of a snapshot, which cannot be trusted to be
  // consistent.
  for (const node of nodes) {
    const request = parseRequestLabel(node.labels);
    if (request?.recipeVersion === undefined) continue;
    existing ??= await listExisting();
    await recipes.folders?.refuseUnapproved(request, [node], [...existing.networks, ...plannedNetworks]);
  }
}
