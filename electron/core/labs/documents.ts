import { LabError } from '../../../shared/errors.ts';
import type { LabDocuments } from '../../../shared/rpc/calls/lab-calls.ts';
import type { Labs } from './labs.ts';
import { readLabRequest } from './read-lab-request.ts';
import { deriveLabSubnets } from '../../engines/subnets.ts';
import { getLabRecipe, type Catalogue } from '../recipes/catalogue.ts';

/**
 * Returns the files that a lab was deployed with, e.g. preseeds. They are derived from its labels, so this also works
 * for labs of another backend, and for stopped or incomplete ones.
 * @throws LabError 'input/unknown' if there is no such lab, 'input/invalid' if its recipe uses no files,
 *   'engine/not-found' if its networks are gone
 */
export async function getLabDocuments(
  { labs, recipes }: { readonly labs: Pick<Labs, 'requireResources'>; readonly recipes: Catalogue },
  lab: string,
): Promise<LabDocuments> {
  const resources = await labs.requireResources(lab);
  const request = readLabRequest(lab, resources);
  const recipe = getLabRecipe(recipes, request, resources);
  if (recipe.listDocuments === undefined) {
    throw new LabError(
      'input/invalid',
      `${lab} was not deployed with files: ${recipe.info.title} only uses commands.`,
      {
        field: 'lab',
        fix: `"Show as script" in the app, in the menu of the lab, shows them, and so does \`quorate script ${lab}\`.`,
      },
    );
  }
  const networkRoles = recipe.networks(request).map(({ role }) => role);
  const subnets = deriveLabSubnets(resources, networkRoles);
  if (subnets === null)
    throw new LabError('engine/not-found', `The networks of ${lab} are missing.`, {
      fix: `Finish or destroy ${lab}.`,
    });
  return { request, documents: recipe.listDocuments({ request, subnets, resources }) };
}
