import { nodeLimits, type LabRequest } from '../../../../shared/model/request.ts';
import type { OvnPlace } from '../info.ts';

/** Database servers in a large lab. More only make Raft slower. */
const largeLabServers = 3;

/**
 * Whether a node has servers of both databases. The others are only chassis, like most machines of a real installation:
 * all after the third if the lab was deployed with more than nine nodes, otherwise those that were added after the
 * ninth.
 */
export function hasServers({ nodes }: LabRequest, node: string): boolean {
  return Number(node.replace('node-', '')) <= (nodes > nodeLimits.usual ? largeLabServers : nodeLimits.usual);
}

/** Those of these nodes that have database servers. */
export const serversAmong = (request: LabRequest, places: readonly OvnPlace[]): readonly OvnPlace[] =>
  places.filter(({ node }) => hasServers(request, node));
