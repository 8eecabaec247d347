import { nodeLimits } from '../../../../shared/model/request.ts';
import type { NodePollResult } from '../../observers/poll-nodes.ts';
import type { StatusLine } from './status-line.ts';

/** A node with its address and its last status line. */
export interface PolledNode extends NodePollResult<StatusLine> {
  readonly address: string;
}

/** Finds the node that last reported this server id as its own. */
export const findNodeById = (id: string | undefined, nodeResults: readonly PolledNode[]): string | null =>
  nodeResults.find(({ report }) => id !== undefined && report?.id === id)?.name ?? null;

/** Finds the node that a status names as its leader, by server id or by address. */
export function findLeaderNode(
  { leader, members = [] }: StatusLine,
  nodeResults: readonly PolledNode[],
): string | null {
  if (leader === undefined) return null;
  const listedLeader = members.find(({ id }) => id === leader);
  return findNodeById(leader, nodeResults) ?? findNodeByAddress(listedLeader?.address ?? leader, nodeResults);
}

/**
 * Finds the node in an address such as `172.28.31.12`, `http://172.28.31.12:2380` or `node-2:7000`. This works even if
 * the node's container is gone, because the last byte of an address is 10 + the number of the node.
 */
export function findNodeByAddress(address: string, nodeResults: readonly PolledNode[]): string | null {
  // Matches an IPv4 address, split into its first three bytes and its last byte, or else a node name.
  const [, subnet, lastByte, name] = /(?<![\w.])(?:(\d+\.\d+\.\d+)\.(\d+)(?![\d.])|(node-\d+)\b)/.exec(address) ?? [];
  if (name !== undefined) return name;
  const nodeNumber = Number(lastByte) - 10;
  const isInLabSubnet = nodeResults.some((result) => result.address.startsWith(`${subnet}.`));
  return isInLabSubnet && nodeNumber >= nodeLimits.min && nodeNumber <= nodeLimits.max ? `node-${nodeNumber}` : null;
}

/** Lists the nodes that a sentence of a status script names, by their names or addresses. */
export const listNamedNodes = (sentence: string, nodeResults: readonly PolledNode[]): readonly string[] =>
  sentence.split(/[\s,]+/).flatMap((word) => findNodeByAddress(word, nodeResults) ?? []);
