import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeCommand, Step, StepOf } from '../../../core/steps/step.ts';
import type { OvnNodeAddresses } from '../info.ts';
import {
  describeIncompleteJoin,
  describeMembershipMismatch,
  describeStatusMismatch,
} from '../../../core/recipes/database-health.ts';
import { describeMissingChassis, describeUnboundPorts, describeMissingOvsdbReplicas } from '../health.ts';
import { nodeCommand } from '../../../core/recipes/commands.ts';
import { buildWaitForPortCommand } from '../workloads/demo-ports.ts';

/**
 * Waits until all nodes are members with their final role, every database has its replicas and a leader, and all
 * chassis exist.
 */
export function microovnHealthStep(labNodes: readonly OvnNodeAddresses[], hasDemoPorts: boolean): StepOf<'wait'> {
  const nodes = labNodes.map(({ node }) => node);
  return {
    kind: 'wait',
    id: 'health',
    title: 'Wait until every member has its role and every database its replicas',
    timeout: 90_000,
    unmet: (view) =>
      describeMissingMembers(view, nodes) ??
      describeMissingOvsdbReplicas(view, 'cluster', listMembersWithRole(view, 'voter')) ??
      describeMissingCentral(view, nodes) ??
      describeMissingChassis(view, nodes) ??
      (hasDemoPorts ? describeUnboundPorts(view, nodes) : null),
    exportedCommands: nodes.flatMap((node) => buildWaitCommands(node, hasDemoPorts)),
  };
}

/**
 * Waits until a new member has its role, its own servers are connected and its chassis exists. Problems of other
 * members are ignored, since rolling back the join would not repair them.
 */
export function microovnJoinedStep(node: string, hasDemoPorts: boolean): Step {
  return {
    kind: 'wait',
    id: 'health',
    title: `Wait until ${node} has its role and its services work`,
    node,
    timeout: 90_000,
    unmet: (view) =>
      describeIncompleteJoin(view, node, 'ONLINE') ??
      describeMissingServers(view, node) ??
      describeMissingChassis(view, [node]) ??
      (hasDemoPorts ? describeUnboundPorts(view, [node]) : null),
    exportedCommands: buildWaitCommands(node, hasDemoPorts),
  };
}

/**
 * Builds the commands with which an exported script waits until a node has its daemon, its chassis and any demo port.
 */
const buildWaitCommands = (node: string, hasDemoPorts: boolean): readonly NodeCommand[] => [
  nodeCommand(node, 'microovn', 'waitready', '--timeout', '60'),
  nodeCommand(node, 'microovn.ovn-sbctl', '--timeout=60', 'wait-until', 'chassis', node),
  ...(hasDemoPorts ? [buildWaitForPortCommand(node)] : []),
];

/**
 * Returns null if the database servers on this member are connected, otherwise what is missing. A voter has a replica
 * of `cluster`, MicroOVN's own database. A member with the service `central` has replicas of NB and SB.
 */
function describeMissingServers(view: LabView, node: string): string | null {
  const isVoter = listMembersWithRole(view, 'voter').includes(node);
  const isCentral = view.nodes.some(({ name, services }) => name === node && services.includes('central'));
  return (
    (isVoter ? describeMissingOvsdbReplicas(view, 'cluster', [node]) : null) ??
    (isCentral
      ? (describeMissingOvsdbReplicas(view, 'nb', [node]) ?? describeMissingOvsdbReplicas(view, 'sb', [node]))
      : null)
  );
}

/**
 * Returns null if exactly these nodes are members with their final roles and all are ONLINE, otherwise what is missing.
 * One or two members have one voter. From three members on, there are three voters, then up to three stand-bys, then
 * spares.
 */
function describeMissingMembers(view: LabView, nodes: readonly string[]): string | null {
  const membershipProblem = describeMembershipMismatch(view, nodes);
  if (membershipProblem !== null) return membershipProblem;
  const pendingMembers = view.members.filter(({ role }) => role === 'PENDING').map(({ name }) => name);
  if (pendingMembers.length > 0) return `PENDING: ${pendingMembers.join(', ')}`;
  const expectedVoters = nodes.length >= 3 ? 3 : 1;
  const expectedStandbys = Math.min(Math.max(nodes.length - 3, 0), 3);
  const voterCount = listMembersWithRole(view, 'voter').length;
  const standbyCount = listMembersWithRole(view, 'stand-by').length;
  if (voterCount !== expectedVoters) return `${voterCount} of ${expectedVoters} voters`;
  if (standbyCount !== expectedStandbys) return `${standbyCount} of ${expectedStandbys} stand-bys`;
  return describeStatusMismatch(view, 'ONLINE');
}

function listMembersWithRole(view: LabView, role: string): readonly string[] {
  return view.members.filter((member) => member.role === role).map(({ name }) => name);
}

/**
 * Returns null if OVN's databases are healthy on all members with the service `central`, of which there are up to
 * three. Otherwise returns what is missing.
 */
function describeMissingCentral(view: LabView, nodes: readonly string[]): string | null {
  const centralNodes = view.nodes.filter(({ services }) => services.includes('central')).map(({ name }) => name);
  if (nodes.length > 0 && centralNodes.length === 0) return 'no member has the service central yet';
  return (
    describeMissingOvsdbReplicas(view, 'nb', centralNodes) ?? describeMissingOvsdbReplicas(view, 'sb', centralNodes)
  );
}
