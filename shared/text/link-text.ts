import type { LinkInput, Partition } from '../model/link.ts';
import { findRole } from '../model/role-words.ts';

/**
 * Describes one direction of a link, e.g. `node-1 to node-3: 50 ms later, 10 % lost`, or
 * `node-1 to node-3, port 6643: everything lost`.
 */
export const describeLinkInput = (link: LinkInput): string =>
  `${link.from} to ${link.to}${link.port === undefined ? '' : `, port ${link.port}`}: ${describeLinkEffect(link)}`;

/** Describes the effect of a link fault, e.g. `50 ± 10 ms later, 10 % lost, at most 1 Mbit/s`, or `normal`. */
export function describeLinkEffect(fault: Omit<LinkInput, 'from' | 'to'>): string {
  const { delayMs, loss, jitterMs = 0, rateKbit } = fault;
  const lossText = loss === 100 ? 'everything lost' : `${loss} % lost`;
  const jitterText = jitterMs === 0 ? '' : ` ± ${jitterMs}`;
  const formatRate = (kbit: number) => (kbit < 1000 ? `${kbit} kbit/s` : `${kbit / 1000} Mbit/s`);
  const parts = [
    delayMs === 0 ? '' : `${delayMs}${jitterText} ms later`,
    loss === 0 ? '' : lossText,
    rateKbit === undefined ? '' : `at most ${formatRate(rateKbit)}`,
  ].filter((part) => part !== '');
  return parts.length === 0 ? 'normal' : parts.join(', ');
}

/**
 * Formats a node argument for a sentence: a node's name as it is, and a role with its article, e.g. `the leader` or
 * `a standby`.
 */
export function formatNodeOrRole(nodeOrRole: string): string {
  const role = findRole(nodeOrRole);
  if (role === undefined) return nodeOrRole;
  if (role !== 'follower') return `the ${nodeOrRole}`;
  return `${/^[aeiou]/.test(nodeOrRole) ? 'an' : 'a'} ${nodeOrRole}`;
}

/** Describes a requested partition, before its roles are resolved to nodes, e.g. `Isolate the leader`. */
export function describePartitionRequest(partition: Partition): string {
  if (partition.shape === 'ring') return 'Partition as a ring';
  if (partition.shape === 'groups') {
    const sides = partition.groups.map((side) => side.map(formatNodeOrRole).join(', '));
    return `Partition ${[...sides, ...(sides.length === 1 ? ['the others'] : [])].join(' | ')}`;
  }
  const node = formatNodeOrRole(partition.node ?? 'leader');
  if (partition.shape === 'isolate') return `Isolate ${node}`;
  return partition.shape === 'bridge' ? `Partition with ${node} as a bridge` : `Drop everything sent to ${node}`;
}
