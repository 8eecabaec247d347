import { LabError } from '../../../shared/errors.ts';
import { withClientsAsNodes } from '../../../shared/model/client-node.ts';
import { isNumberedNodeName, findRole } from '../../../shared/model/role-words.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import { findDatabaseIdByPort } from '../../../shared/verdict/roles.ts';
import { findLabRecipe, type Catalogue } from '../recipes/catalogue.ts';
import { listNamedClients } from '../../engines/clients.ts';
import { readRequestOrGuess } from './lab-view.ts';
import type { Labs } from './labs.ts';
import { assertKnownTargets, resolveTargets, type ResolvedTarget } from '../../../shared/verdict/targets.ts';
import { toZoneField } from '../../../shared/model/zone-layout.ts';
import { getLabelledZone } from '../../engines/labels.ts';

/** How long to wait for the servers to report who leads. */
const rolesTimeoutMs = 10_000;

/**
 * Resolves a command's node arguments, which are names, zones, or roles such as `leader`. The servers are only
 * queried for a role, and for zones that the product stores. With `port`, roles refer to that port's database.
 * @throws LabError 'input/unknown' | 'input/invalid' | 'engine/*'
 */
export async function resolveLabNodeNames(
  { labs, recipes }: { readonly labs: Pick<Labs, 'requireResources' | 'inspect'>; readonly recipes: Catalogue },
  { lab, words: args, port, acceptsClients = false }: CallInput<'node.resolve'>,
): Promise<readonly ResolvedTarget[]> {
  const resources = await labs.requireResources(lab);
  const clients = listNamedClients(resources);
  const namedClient = clients.find(({ name }) => args.includes(name));
  if (namedClient !== undefined && !acceptsClients)
    throw new LabError('input/invalid', `${namedClient.name} is a client node, which only ends with its application.`, {
      field: 'node',
      fix: 'Only `partition`, `link`, `capture` and `logs` can name it.',
    });
  const acceptedClients = acceptsClients ? clients : [];
  const { nodes } = withClientsAsNodes({
    nodes: resources.nodes.map(({ node, labels }) => ({ name: node, ...toZoneField(getLabelledZone(labels)) })),
    clients: acceptedClients,
  });
  const unmatchedArgs = args.filter((arg) => !nodes.some(({ name }) => name === arg));
  // Any `node-N` counts as a name, even without a container, because a member whose container is gone can still be
  // removed.
  const areAllArgsNames = unmatchedArgs.every(isNumberedNodeName);
  if (areAllArgsNames) return args.map((node) => ({ node, explanation: null }));
  const recipe = findLabRecipe(recipes, readRequestOrGuess(lab, resources), resources);
  if (recipe?.storesZones !== true) {
    const databases = recipe?.info.databases ?? [];
    assertKnownTargets({ name: lab, nodes, databases }, args);
    const namesRole = unmatchedArgs.some((arg) => findRole(arg, databases) !== undefined);
    if (!namesRole) return resolveTargets({ name: lab, nodes, databases: [] }, args);
  }
  const view = await labs.inspect(lab, { timeoutMs: rolesTimeoutMs, measuresUsage: false });
  return resolveTargets(withClientsAsNodes({ ...view, clients: acceptedClients }), args, {
    database: port === undefined ? undefined : findDatabaseIdByPort(view, port),
  });
}
