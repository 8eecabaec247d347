import type { LabView } from '../../../shared/model/lab.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import type { Step, StepOf } from '../../core/steps/step.ts';
import {
  describeIncompleteJoin,
  checkSingleLeader,
  describeMembershipMismatch,
  describeStatusMismatch,
} from '../../core/recipes/database-health.ts';
import { lxdClientCommand } from './commands.ts';
import type { LxdDialect } from './dialect.ts';
import { withMembersNamedByNode } from './members.ts';

/**
 * Defaults of LXD: three voters, then two stand-bys (lxd/cluster/config, `cluster.max_voters`, `cluster.max_standby`).
 */
const defaultRoleCounts = { voters: 3, standbys: 2 } as const;

/**
 * Returns the step that waits until an LXD cluster is healthy: exactly these nodes are members, all are Online, there
 * is a leader, and all database roles are assigned.
 * @param isNewCluster whether the cluster has just been formed. It must then have exactly the default numbers of voters
 *   and stand-bys. An older cluster only needs at least that many voters, because users can change the numbers, and
 *   shrinking can leave a member as a spare
 */
export function lxdHealthStep(dialect: LxdDialect, nodes: readonly string[], isNewCluster: boolean): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'health',
    title: 'Wait until every member is Online and has its role',
    timeout: 90_000,
    unmet: (view) => describeUnmetHealth(withMembersNamedByNode(view), nodes, isNewCluster),
    exportedCommands: nodes.map((node) => lxdClientCommand(dialect, node, 'cluster', 'list')),
  };
}

/**
 * Returns the step that waits until a new member is Online. If all other members are Online too, it also waits until
 * all roles are assigned. Another member that is offline or evacuated does not make the join fail.
 */
export function memberJoinedStep(dialect: LxdDialect, nodes: readonly string[], node: string): Step {
  return {
    ...lxdHealthStep(dialect, nodes, /* isNewCluster */ false),
    title: `Wait until ${node} is Online`,
    unmet: (labView) => {
      const view = withMembersNamedByNode(labView);
      const isAnotherMemberDown = view.members.some(({ name, status }) => name !== node && status !== 'Online');
      return (
        describeIncompleteJoin(view, node, 'Online') ??
        (isAnotherMemberDown ? null : describeUnmetHealth(view, nodes, /* isNewCluster */ false))
      );
    },
  };
}

/**
 * Returns the step that waits until LXD reports a member as Online. Until then, LXD creates no join tokens
 * (`There are no online cluster members`).
 * It can take a while after all daemons have started: the first round of heartbeats lasts half the offline threshold
 * minus 3 s, and is only recorded at its end (lxd/cluster/heartbeat.go of LXD 5.0).
 */
export function memberOnlineStep(dialect: LxdDialect, node: string): Step {
  return {
    kind: 'wait',
    id: 'online',
    title: `Wait until ${node} is Online`,
    node,
    timeout: 60_000,
    unmet: (view) => describeMissingOnlineStatus(view, node),
    exportedCommands: [lxdClientCommand(dialect, node, 'cluster', 'list')],
  };
}

/** Returns why the member on this node does not count as Online yet, or null if it is Online. */
export function describeMissingOnlineStatus(view: LabView, node: string): string | null {
  const member = withMembersNamedByNode(view).members.find(({ name }) => name === node);
  if (member === undefined) return `${node} is not in the list of members`;
  if (!member.answers) return `no response yet about the status of ${node}`;
  return member.status === 'Online' ? null : `${node} is ${member.status ?? 'not known yet'}`;
}

/** Returns the first unmet health condition, or null if the cluster is healthy. */
function describeUnmetHealth(view: LabView, nodes: readonly string[], isNewCluster: boolean): string | null {
  return (
    describeMembershipMismatch(view, nodes) ??
    describeStatusMismatch(view, 'Online') ??
    describeUnmetRoles(view, nodes.length, isNewCluster)
  );
}

/**
 * Describes what the database still lacks: a single leader, a response from every replica, quorum, or the expected
 * roles. Null if nothing.
 */
function describeUnmetRoles(view: LabView, memberCount: number, isNewCluster: boolean): string | null {
  const database = view.databases.find(({ id }) => id === 'dqlite');
  if (database === undefined) return 'no response from the database yet';
  const leaderProblem = checkSingleLeader(database);
  if (leaderProblem !== null) return leaderProblem;
  const unresponsive = database.replicas.filter(({ answers }) => !answers).map(({ node }) => node);
  if (unresponsive.length > 0) return `${database.short} does not respond on ${unresponsive.join(', ')}`;
  const { state } = getQuorum(database);
  if (state !== 'quorum') return `${database.short}: ${state}`;
  // Count the roles in LXD's member list, which is updated immediately. The replicas learn their roles up to a second
  // later.
  const countWithRole = (...roles: readonly string[]) => view.members.filter(({ role }) => roles.includes(role)).length;
  const actual = { voters: countWithRole('leader', 'voter'), standbys: countWithRole('stand-by') };
  const expected = getDefaultRoleCounts(memberCount);
  const hasWrongVoterCount = isNewCluster ? actual.voters !== expected.voters : actual.voters < expected.voters;
  if (hasWrongVoterCount) return `${actual.voters} of ${expected.voters} voters`;
  if (isNewCluster && actual.standbys !== expected.standbys)
    return `${actual.standbys} of ${expected.standbys} stand-bys`;
  return null;
}

/** Returns how many voters and stand-bys a new cluster of this size has, e.g. 3 and 1 for four members. */
function getDefaultRoleCounts(memberCount: number): { readonly voters: number; readonly standbys: number } {
  const { voters, standbys: maxStandbys } = defaultRoleCounts;
  // LXD keeps a single voter until there are three members, so the second of two members is a stand-by.
  if (memberCount < voters) return { voters: 1, standbys: memberCount === 2 ? 1 : 0 };
  return { voters, standbys: Math.min(memberCount - voters, maxStandbys) };
}
