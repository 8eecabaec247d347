import type { LabView } from '../../../../shared/model/lab.ts';
import { labWords } from '../../words.ts';
import { formatReplicaRole } from '../role.ts';

const words = labWords.node.service;

/**
 * Describes the state of one of OVN's services (`chassis`, `switch` or `central`) on a node, for the side panel.
 * Returns null for other services, and if nothing is known.
 */
export function describeLogicalService(service: string, view: LabView, node: string): string | null {
  if (service === 'chassis') {
    const chassis = view.logical.chassis.find((candidate) => candidate.hostname === node || candidate.name === node);
    const boundPortCount = view.logical.ports.filter((port) => port.node === node).length;
    return chassis === undefined ? null : words.chassis(chassis.encapType, chassis.encapIp, boundPortCount);
  }
  if (service === 'switch') {
    const tunnels = view.tunnels.filter((tunnel) => tunnel.from === node || tunnel.to === node);
    return words.tunnels(tunnels);
  }
  if (service !== 'central') return null;
  // The central service runs OVN's databases. The database `cluster` belongs to MicroOVN itself, and is left out.
  const roles = view.databases.flatMap((database) => {
    const replica = database.replicas.find((candidate) => candidate.node === node && candidate.kind !== 'none');
    return replica === undefined || database.id === 'cluster'
      ? []
      : `${database.short} ${formatReplicaRole(replica, database)}`;
  });
  return roles.length === 0 ? null : roles.join(', ');
}
