import { isNumberedNodeName, findRole } from '../../../shared/model/role-words.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import {
  findDatabaseIdByPort,
  resolveNodes,
  createUnknownNodeError,
  type ResolvedNode,
} from '../../../shared/verdict/roles.ts';
import { findLabRecipe, type Catalogue } from '../recipes/catalogue.ts';
import { readRequestOrGuess } from './lab-view.ts';
import type { Labs } from './labs.ts';

/** How long to wait for the servers to report who leads. */
const rolesTimeoutMs = 10_000;

/**
 * Resolves a command's node arguments, which are names or roles such as `leader`, to nodes. The servers are only
 * queried if there is a role among them. With `port`, roles refer to the database on that port.
 * @throws LabError 'input/unknown' | 'input/invalid' | 'engine/*'
 */
export async function resolveLabNodeNames(
  { labs, recipes }: { readonly labs: Pick<Labs, 'requireResources' | 'inspect'>; readonly recipes: Catalogue },
  { lab, words: args, port }: CallInput<'node.resolve'>,
): Promise<readonly ResolvedNode[]> {
  const resources = await labs.requireResources(lab);
  const nodes = resources.nodes.map(({ node }) => ({ name: node }));
  const unmatchedArgs = args.filter((arg) => !nodes.some(({ name }) => name === arg));
  // Any `node-N` counts as a name, even without a container, because a member whose container is gone can still be
  // removed.
  const areAllArgsNames = unmatchedArgs.every(isNumberedNodeName);
  if (areAllArgsNames) return args.map((node) => ({ node, explanation: null }));
  const databases = findLabRecipe(recipes, readRequestOrGuess(lab, resources), resources)?.info.databases ?? [];
  const unknownArg = unmatchedArgs.find((arg) => findRole(arg, databases) === undefined);
  if (unknownArg !== undefined) throw createUnknownNodeError({ name: lab, nodes, databases }, unknownArg);
  const view = await labs.inspect(lab, { timeoutMs: rolesTimeoutMs, measuresUsage: false });
  return resolveNodes(view, args, { database: port === undefined ? undefined : findDatabaseIdByPort(view, port) });
}
