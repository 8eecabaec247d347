import { nodeLimits, type LabRequest } from '../../../../shared/model/request.ts';
import type { OvnNodeAddresses } from '../info.ts';

/** The number of nodes with database servers in a large lab. More would only make Raft slower. */
const largeLabServers = 3;

/**
 * Whether a node has servers of both databases. Other nodes are only chassis, like most machines of a real
 * installation. In a large lab, which was deployed with more than nine nodes, only the first three have servers. In
 * other labs, all nodes do, except those that are later added beyond the ninth.
 */
export function hasRaftServers({ nodes: deployedNodeCount }: LabRequest, node: string): boolean {
  const nodeNumber = Number(node.replace('node-', ''));
  const isLargeLab = deployedNodeCount > nodeLimits.usualMax;
  const maxServers = isLargeLab ? largeLabServers : nodeLimits.usualMax;
  return nodeNumber <= maxServers;
}

/** Returns the nodes among `labNodes` that have database servers. */
export const filterServerNodes = (
  request: LabRequest,
  labNodes: readonly OvnNodeAddresses[],
): readonly OvnNodeAddresses[] => labNodes.filter(({ node }) => hasRaftServers(request, node));
