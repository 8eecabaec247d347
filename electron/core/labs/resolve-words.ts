import { isNumbered, roleOf } from '../../../shared/model/role-words.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import { databaseAt, resolveNodes, unknownWord, type Resolved } from '../../../shared/verdict/roles.ts';
import { knownRecipeOf, type Catalogue } from '../recipes/catalogue.ts';
import { labelledRequest } from './lab-view.ts';
import type { Labs } from './labs.ts';

/** How long to wait for the servers to report who leads. */
const rolesTimeoutMs = 10_000;

/**
 * Resolves a command's node arguments, which are names or roles such as `leader`, to nodes. The servers are only
 * queried if there is a role among them.
 * @throws LabError 'input/unknown' | 'input/invalid' | 'engine/*'
 */
export async function resolveWords(
  { labs, recipes }: { readonly labs: Pick<Labs, 'find' | 'inspect'>; readonly recipes: Catalogue },
  { lab, words, port }: CallInput<'node.resolve'>,
): Promise<readonly Resolved[]> {
  const found = await labs.find(lab);
  const nodes = found.nodes.map(({ node }) => ({ name: node }));
  const unmatched = words.filter((word) => !nodes.some(({ name }) => name === word));
  // A member whose container is gone can still be removed, so any `node-N` is passed on for the command to check.
  if (unmatched.every(isNumbered)) return words.map((node) => ({ node, says: null }));
  const databases = knownRecipeOf(recipes, labelledRequest(lab, found), found)?.info.databases ?? [];
  const unknown = unmatched.find((word) => roleOf(word, databases) === undefined);
  if (unknown !== undefined) throw unknownWord({ name: lab, nodes, databases }, unknown);
  const view = await labs.inspect(lab, { timeout: rolesTimeoutMs, usage: false });
  return resolveNodes(view, words, { database: port === undefined ? undefined : databaseAt(view, port) });
}
