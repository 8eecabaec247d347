import { isNumberedNodeName } from '../model/role-words.ts';
import type { CancelSignal, BackendClient } from './client.ts';
import type { CallInput } from './rpc.ts';
import { requireSingleNode, type ResolvedTarget } from '../verdict/targets.ts';

/**
 * Resolves the targets of one command (names, zones, or roles such as `leader`), and returns them in the same order. If
 * all are names such as `node-2`, they are returned unchecked, without a call to the backend.
 * @param report gets a sentence for each role and zone, e.g. `"leader" is node-1.`
 * @throws LabError of `node.resolve`
 */
export async function resolveTargetsViaBackend(
  client: Pick<BackendClient, 'call'>,
  input: CallInput<'node.resolve'>,
  report: (sentence: string) => void,
  signal?: CancelSignal,
): Promise<readonly ResolvedTarget[]> {
  const { words: nodeArguments } = input;
  if (nodeArguments.every(isNumberedNodeName)) return nodeArguments.map((node) => ({ node, explanation: null }));
  const resolved = await client.call('node.resolve', input, signal);
  for (const { explanation: sentence } of resolved) if (sentence !== null) report(sentence);
  return resolved;
}

/** Like {@link resolveTargetsViaBackend}, for arguments that must each be one node. Returns the nodes' names. */
export async function resolveNodesViaBackend(
  ...args: Parameters<typeof resolveTargetsViaBackend>
): Promise<readonly string[]> {
  return (await resolveTargetsViaBackend(...args)).map(requireSingleNode);
}
