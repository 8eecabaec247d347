import type { FoundResources } from '../../engines/found-resources.ts';
import type { Catalogue } from '../recipes/catalogue.ts';
import { parseRequestLabel } from '../labs/read-lab-request.ts';
import type { Step } from '../steps/step.ts';

/**
 * Checks that the user has approved a recipe folder before any of its code runs. Every run passes its steps through
 * here before it executes them. Only steps that create nodes are checked. Their approval also covers building the
 * image, and all other steps run inside nodes that already exist.
 * @throws LabError 'input/unapproved'
 */
export async function assertStepsApproved(
  recipes: Catalogue,
  steps: readonly Step[],
  listExistingNetworks: () => Promise<Pick<FoundResources, 'networks'>>,
): Promise<void> {
  const plannedNetworks = steps.flatMap((step) => (step.kind === 'networks' ? step.networks : []));
  const nodes = steps.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
  let existing: Pick<FoundResources, 'networks'> | undefined;
  // Read the recipe from each node's own labels. The nodes may come from the record of a snapshot, in which they could
  // name different recipes.
  for (const node of nodes) {
    const request = parseRequestLabel(node.labels);
    // Only recipe folders have a version. Built-in recipes need no approval.
    if (request?.recipeVersion === undefined) continue;
    existing ??= await listExistingNetworks();
    await recipes.folders?.assertApproved(request, [node], [...existing.networks, ...plannedNetworks]);
  }
}
