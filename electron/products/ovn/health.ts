import type { LabView } from '../../../shared/model/lab.ts';
import { checkSingleLeader, checkVoterRemoved } from '../../core/recipes/database-health.ts';
import { getDemoPortName } from './workloads/demo-ports.ts';

/**
 * A wait condition: each of `nodes` has a connected server of the clustered database `id`, and one server is the
 * leader. Returns null if that holds, otherwise what is missing, e.g. `OVN NB on node-2: joining cluster`.
 */
export function describeMissingOvsdbReplicas(view: LabView, id: string, nodes: readonly string[]): string | null {
  const database = view.databases.find((one) => one.id === id);
  if (database === undefined) return `${id}: no status yet`;
  for (const node of nodes) {
    const replica = database.replicas.find((one) => one.node === node);
    if (replica === undefined || !replica.answers) return `${database.short} on ${node} is not responding yet`;
    if (replica.connected !== true) return `${database.short} on ${node}: ${replica.status ?? 'not connected'}`;
  }
  return checkSingleLeader(database);
}

/**
 * A wait condition: the Southbound lists a chassis for each of `nodes`. Returns null if it does, otherwise a text that
 * names the missing ones.
 */
export function describeMissingChassis(view: LabView, nodes: readonly string[]): string | null {
  const names = new Set(view.logical.chassis.flatMap(({ name, hostname }) => [name, hostname]));
  const missing = nodes.filter((node) => !names.has(node));
  return missing.length === 0 ? null : `no chassis yet: ${missing.join(', ')}`;
}

/**
 * A wait condition: the demo workload port of each of `nodes` is bound to that node. Returns null if so, otherwise a
 * text that names the unbound ports.
 */
export function describeUnboundPorts(view: LabView, nodes: readonly string[]): string | null {
  const missing = nodes
    .map((node) => ({ node, port: getDemoPortName(node) }))
    .filter(({ node, port }) => !view.logical.ports.some((one) => one.name === port && one.node === node));
  return missing.length === 0 ? null : `workload ports not bound yet: ${missing.map(({ port }) => port).join(', ')}`;
}

/**
 * A wait condition: the node has been removed from the members, from all databases and from the list of chassis, and
 * every database has a leader. Returns null if that holds, otherwise what remains to be done.
 */
export function describeIncompleteOvnRemoval(view: LabView, node: string): string | null {
  if (view.members.some(({ name }) => name === node)) return `${node} is still a member`;
  const remainingVote = checkVoterRemoved(view, node);
  if (remainingVote !== null) return remainingVote;
  // While the Southbound is unresponsive, the list of chassis is empty or stale and proves nothing.
  if (!view.logical.sb.answers) return `OVN SB is not responding yet`;
  const registered = view.logical.chassis.some((chassis) => chassis.name === node);
  return registered ? `the chassis of ${node} is still registered` : null;
}

/**
 * Whether `ovn-nbctl` or `ovn-sbctl` failed because its database has no leader. They do not wait for one, and an
 * election can take 16 s after the leader was killed. The command works if it is repeated then.
 */
export const hasNoLeader = (output: string): boolean => output.includes('database connection failed');
