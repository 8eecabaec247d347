import type { LabLink, LinkInput } from '../model/link.ts';
import { findPartitionSides } from './reach.ts';

/** Returns a node's link faults with a client node in that node's place. */
export const copyLinkFaults = <Link extends Pick<LinkInput, 'from' | 'to'>>(
  faults: readonly Link[],
  node: string,
  client: string,
): Link[] =>
  faults.flatMap((fault) => {
    if (fault.from === node) return [{ ...fault, from: client }];
    return fault.to === node ? [{ ...fault, to: client }] : [];
  });

/**
 * Lists the link faults that a new client node gets, so that it does not bypass those of the lab. It joins its zone, or
 * else the largest side of a partition, and gets the faults that all nodes there have with the nodes elsewhere.
 * @param zoneMembers the members in the client's zone; empty if it has none
 */
export function listInheritedLinkFaults(
  client: string,
  faults: readonly LabLink[],
  members: readonly string[],
  zoneMembers: readonly string[],
): readonly LabLink[] {
  const sides = findPartitionSides(faults, members);
  const isZoneOnOneSide = sides.some((side) => zoneMembers.every((node) => side.includes(node)));
  const largestSide = sides.toSorted((a, b) => a.length - b.length).at(-1) ?? [];
  const neighbours = zoneMembers.length > 0 && isZoneOnOneSide ? zoneMembers : largestSide;
  const outerFaults = faults.filter(({ from, to }) => neighbours.includes(from) !== neighbours.includes(to));
  const [first = [], ...others] = neighbours.map((node) => copyLinkFaults(outerFaults, node, client));
  const otherKeys = others.map((copies) => new Set(copies.map((fault) => JSON.stringify(fault))));
  return first.filter((fault) => otherKeys.every((keys) => keys.has(JSON.stringify(fault))));
}
