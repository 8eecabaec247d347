import type { NodeView } from '../model/node.ts';
import { listZones } from '../model/zones.ts';
import { formatNodeList } from '../text/link-summary.ts';
import { formatList } from '../text/sentences.ts';

/** Lists the zones that consist of exactly these nodes. Empty if there are none, and for a single node. */
export function listWholeZones(names: readonly string[], nodes: readonly NodeView[]): readonly string[] {
  const zones = listZones(nodes).filter((zone) => zone.nodes.every((node) => names.includes(node)));
  const isExact = names.length > 1 && zones.flatMap((zone) => zone.nodes).length === names.length;
  return isExact ? zones.map(({ name }) => name) : [];
}

/** Names nodes by their zones if they make up whole zones, e.g. `east`, and otherwise one by one. */
export function formatNodesOrZones(names: readonly string[], nodes: readonly NodeView[]): string {
  const zones = listWholeZones(names, nodes);
  return zones.length === 0 ? formatNodeList(names) : formatList(zones);
}
