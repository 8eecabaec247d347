import { listNodesCutFromClient, type ClientNodeView } from '../../../../shared/model/client-node.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { PlacedNodes } from '../layout.ts';
import { occupyLines, type OccupiedAreas } from '../occupied.ts';
import type { OrthogonalPath } from '../paths.ts';
import type { WorldRect } from '../rects.ts';
import { placeClient, routeClientLine } from './place-client.ts';

/** The facts that decide where a client node is drawn. */
export interface ClientAnchor {
  readonly name: string;
  /** A node on its side of a partition, and in its zone if it has one. */
  readonly home: string;
  /** The nodes that it reaches and has connections with, the one with most connections first. */
  readonly servers: readonly string[];
}

/** A client node on the canvas, with a line to each of its servers for which there is room. */
export interface PlacedClientNode {
  readonly name: string;
  readonly box: WorldRect;
  readonly isCompact: boolean;
  readonly lines: readonly OrthogonalPath[];
}

/** Lists the connections of a client node that packets can still pass, the most numerous first. */
export const listLiveConnections = (client: ClientNodeView): NonNullable<ClientNodeView['connections']> =>
  (client.connections ?? [])
    .filter(({ node }) => !listNodesCutFromClient(client).includes(node))
    .toSorted((a, b) => b.count - a.count);

/** Finds the anchor of each of a lab's client nodes. */
export function listClientAnchors({
  nodes,
  clients = [],
}: Pick<LabView, 'nodes' | 'clients'>): readonly ClientAnchor[] {
  return clients.map((client) => {
    const servers = listLiveConnections(client).map(({ node }) => node);
    const cutNodes = listNodesCutFromClient(client);
    const reachableNodes = nodes.filter(({ name }) => !cutNodes.includes(name));
    const findInZone = (candidates: typeof nodes) =>
      candidates.find(({ zone }) => client.zone !== undefined && zone === client.zone)?.name;
    const home =
      findInZone(reachableNodes) ?? servers[0] ?? reachableNodes[0]?.name ?? findInZone(nodes) ?? nodes[0]?.name;
    return { name: client.name, home: home ?? '', servers };
  });
}

/** Places client nodes in free space, one after the other. Those for which there is no room are left out. */
export function placeClientNodes(
  anchors: readonly ClientAnchor[],
  placedNodes: PlacedNodes,
  occupiedBefore: OccupiedAreas,
): { readonly clients: readonly PlacedClientNode[]; readonly occupied: OccupiedAreas } {
  let occupied = occupiedBefore;
  const clients = anchors.flatMap(({ name, home, servers: [mainServer, ...otherServers] }): PlacedClientNode[] => {
    const placed = placeClient(mainServer ?? home, placedNodes, occupied, home);
    if (placed === null) return [];
    const { label: box, isCompact, points } = placed;
    const otherLines = otherServers.map((server) => routeClientLine(box, server, placedNodes, occupied));
    const lines = mainServer === undefined ? [] : [points, ...otherLines.filter((line) => line !== null)];
    occupied = occupyLines(occupied, [
      { points: [], label: box },
      ...lines.map((line) => ({ points: line, label: null })),
    ]);
    return [{ name, box, isCompact, lines }];
  });
  return { clients, occupied };
}
