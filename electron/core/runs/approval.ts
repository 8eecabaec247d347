import type { Found } from '../../engines/found.ts';
import type { Catalogue } from '../recipes/catalogue.ts';
import { labelledSpec } from '../labs/request-of.ts';
import type { Step } from '../steps/step.ts';

/**
 * The one check before a recipe that is a folder gets to run: every run passes its steps here before it executes them.
 * Only steps that create nodes need an approval, together with the build of their image. All others run in nodes that
 * exist.
 * @param existing lists what the engine has of the lab
 * @throws LabError 'input/unapproved'
 */
export async function refuseUnapproved(
  recipes: Catalogue,
  steps: readonly Step[],
  existing: () => Promise<Pick<Found, 'networks'>>,
): Promise<void> {
  const planned = steps.flatMap((step) => (step.kind === 'networks' ? step.networks : []));
  const nodes = steps.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
  let found: Pick<Found, 'networks'> | undefined;
  // Each node by itself, since the record of a snapshot can say anything.
  for (const node of nodes) {
    const request = labelledSpec(node.labels);
    if (request?.recipeVersion === undefined) continue;
    found ??= await existing();
    await recipes.folders?.refuseUnapproved(request, [node], [...found.networks, ...planned]);
  }
}
