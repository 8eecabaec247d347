import { compareNames } from '../text/name-order.ts';
import type { NodeView } from './node.ts';

/** Nodes that fail together: those of a zone, or those on a host. */
export interface NodeGroup {
  readonly name: string;
  readonly nodes: readonly string[];
}

type PlacedNode = Pick<NodeView, 'name' | 'zone' | 'host'>;

/** Groups nodes by their zone or host, in the order of each group's first node. Nodes without one are left out. */
export function groupNodes(nodes: readonly PlacedNode[], key: 'zone' | 'host'): readonly NodeGroup[] {
  const placed = nodes.filter((node) => node[key] !== undefined).toSorted((a, b) => compareNames(a.name, b.name));
  return [...new Set(placed.flatMap((node) => node[key] ?? []))].map((name) => ({
    name,
    nodes: placed.filter((node) => node[key] === name).map((node) => node.name),
  }));
}

/** Lists the zones of a lab. Empty if it has none. */
export const listZones = (nodes: readonly PlacedNode[]): readonly NodeGroup[] => groupNodes(nodes, 'zone');
