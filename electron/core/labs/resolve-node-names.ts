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
 * queried if there is a role among them.
 * @throws LabError 'input/unknown' | 'input/invalid' | 'engine/*'
 */
export async function resolveLabNodeNames(
  { labs, recipes }: { readonly labs: Pick<Labs, 'find' | 'inspect'>; readonly recipes: Catalogue },
  { lab, words, port }: CallInput<'node.resolve'>,
): Promise<readonly ResolvedNode[]> {
  const found = await labs.find(lab);
  const nodes = found.nodes.map(({ node }) => ({ name: node }));
  const nonNodeArgs = words.filter((word) => !nodes.some(({ name }) => name === word));
  // A member whose container is gone can still be removed, so any `node-N` is passed on for the command to check.
  if (nonNodeArgs.every(isNumberedNodeName)) return words.map((node) => ({ node, says: null }));
  const databases = findLabRecipe(recipes, readRequestOrGuess(lab, found), found)?.info.databases ?? [];
  const unknownArg = nonNodeArgs.find((word) => findRole(word, databases) === undefined);
  if (unknownArg !== undefined) throw createUnknownNodeError({ name: lab, nodes, databases }, unknownArg);
  const view = await labs.inspect(lab, { timeout: rolesTimeoutMs, usage: false });
  return resolveNodes(view, words, { database: port === undefined ? undefined : findDatabaseIdByPort(view, port) });
}
