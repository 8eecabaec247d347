import type { StoredMembershipReader } from '../../../core/recipes/stored-membership.ts';
import { corosyncConfFile } from './cluster.ts';
import { parseCorosyncNodes } from './observe/corosync.ts';

/**
 * Reads the cluster's name and nodes from a node's corosync.conf(5). `pcs cluster node remove --skip-offline` leaves
 * the old file on the nodes that it cannot reach.
 */
export const readCorosyncMembership: StoredMembershipReader = async (operator, { replica: { node } }) => {
  const text = (await operator.readFile(node, corosyncConfFile)) ?? '';
  const servers = parseCorosyncNodes(text).map(({ id, name }) => ({ id, address: name }));
  const clusterId = /^\s*cluster_name:\s*(\S+)/m.exec(text)?.[1] ?? null;
  return servers.length === 0 ? 'none' : { clusterId, servers };
};
