import { isNumberedNodeName } from '../model/role-words.ts';
import type { CancelSignal, BackendClient } from './client.ts';
import type { CallInput } from './rpc.ts';

/**
 * Resolves the node arguments of one command (names, or roles such as `leader`) to node names, in the same order. If
 * all are names such as `node-2`, they are returned unchecked, without a call to the backend.
 * @param report gets a sentence for each role, e.g. `"leader" is node-1.`
 * @throws LabError of `node.resolve`
 */
export async function resolveNodesViaBackend(
  client: Pick<BackendClient, 'call'>,
  input: CallInput<'node.resolve'>,
  report: (sentence: string) => void,
  signal?: CancelSignal,
): Promise<readonly string[]> {
  const { words: nodeArguments } = input;
  if (nodeArguments.every(isNumberedNodeName)) return nodeArguments;
  const resolved = await client.call('node.resolve', input, signal);
  for (const { explanation: sentence } of resolved) if (sentence !== null) report(sentence);
  return resolved.map(({ node }) => node);
}
