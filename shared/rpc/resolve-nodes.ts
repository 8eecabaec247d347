import { isNumberedNodeName } from '../model/role-words.ts';
import type { CancelSignal, BackendClient } from './client.ts';
import type { CallInput } from './rpc.ts';

/**
 * Resolves the node arguments of one command (names, or roles such as `leader`) through the backend, in their order. If
 * all are names such as `node-2`, no call is made, and they are not checked.
 * @param report gets a sentence for each role, e.g. `"leader" is node-1.`
 * @throws LabError of `node.resolve`
 */
export async function resolveNodesViaBackend(
  client: Pick<BackendClient, 'call'>,
  input: CallInput<'node.resolve'>,
  report: (sentence: string) => void,
  signal?: CancelSignal,
): Promise<readonly string[]> {
  if (input.words.every(isNumberedNodeName)) return input.words;
  const resolved = await client.call('node.resolve', input, signal);
  for (const { says } of resolved) if (says !== null) report(says);
  return resolved.map(({ node }) => node);
}
