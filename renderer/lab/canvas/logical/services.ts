import type { LabView } from '../../../../shared/model/lab.ts';
import { labWords } from '../../words.ts';
import { formatReplicaRole } from '../role.ts';

const words = labWords.node.service;

/**
 * Describes the state of one of OVN's services (`chassis`, `switch` or `central`) on a node, for the side panel.
 * Returns null for other services, and if nothing is known.
 */
export function describeLogicalService(name: string, view: LabView, node: string): string | null {
  if (name === 'chassis') {
    const chassis = view.logical.chassis.find((one) => one.hostname === node || one.name === node);
    const boundPortCount = view.logical.ports.filter((port) => port.node === node).length;
    return chassis === undefined ? null : words.chassis(chassis.encapType, chassis.encapIp, boundPortCount);
  }
  if (name === 'switch') {
    const tunnels = view.tunnels.filter((one) => one.from === node || one.to === node);
    return words.tunnels(tunnels.filter((one) => one.state === 'up').length, tunnels.length);
  }
  // The central service runs OVN's databases. The database `cluster` belongs to MicroOVN itself, and is left out.
  const roles = (name === 'central' ? view.databases : []).flatMap((database) => {
    const replica = database.replicas.find((one) => one.node === node && one.kind !== 'none');
    return replica === undefined || database.id === 'cluster'
      ? []
      : `${database.short} ${formatReplicaRole(replica, database)}`;
  });
  return roles.length === 0 ? null : roles.join(', ');
}
