import {
  createReplica,
  type KnownServer,
  type Replica,
  type ReplicaKind,
} from '../../../../../shared/model/replica.ts';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { NodeState } from '../../../../../shared/model/node.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { NodeClusterView } from './node-cluster-view.ts';
import { corosync } from '../../traits.ts';

/** Declares Corosync's membership as a database of the lab, so that screens can show its votes and quorum. */
export const corosyncMembership = {
  id: 'corosync',
  title: 'Corosync membership',
  short: 'Corosync',
  ...corosync,
  ports: { peers: 5405 },
} as const;

/** What is known about one node's Corosync membership. */
export interface MembershipFacts {
  readonly node: string;
  /** The node's state, as the engine reports it. */
  readonly state: NodeState;
  /** Whether the engine has disconnected it from the network that Corosync uses. */
  readonly cut: boolean;
  readonly answers: boolean;
  readonly asking: boolean;
  readonly lastResponseAt: Millis | null;
  /** The node's own view of the cluster. While the node does not respond, this is the last known view. */
  readonly clusterView: NodeClusterView | null;
}

/**
 * Builds the `DatabaseView` of Corosync's membership. Each node is a replica, and reports the partition that it is in.
 * Corosync has no leader, so Pacemaker's designated controller (DC) is shown as the leader, if that node itself reports
 * that it is the DC.
 * On a busy machine, a slow node must not look like a failure. It is marked as `asking`, which means that its response
 * is still expected, in two cases:
 * - It may be the DC, and its Pacemaker is slow. That would look like an election.
 * - It is silent, but a quorate Corosync lists it, and too few nodes respond. That would look like a lost quorum.
 */
export function buildCorosyncView(nodeFacts: readonly MembershipFacts[], leaderlessSince: Millis | null): DatabaseView {
  const servers = listKnownServers(nodeFacts);
  // The needed votes are read from one node's Corosync, preferably a quorate one. They are not always a majority: with
  // `two_node`, one of two is enough (votequorum(5)).
  const respondingNodes = nodeFacts.filter(({ answers, clusterView }) => answers && clusterView?.corosync != null);
  const referenceNode =
    respondingNodes.find(({ clusterView }) => clusterView?.corosync?.isQuorate) ?? respondingNodes[0];
  const neededVotes = referenceNode?.clusterView?.corosync?.quorumVotes;

  // Corosync has a quorum although too few nodes respond to Quorate. So the members that it lists are present, and
  // their responses are only late.
  const lateMembers =
    referenceNode?.clusterView?.corosync?.isQuorate === true && respondingNodes.length < (neededVotes ?? 0)
      ? referenceNode.clusterView.corosync.members
      : [];
  const replicas = nodeFacts.map((facts): Replica => {
    if (mayBeSlowDc(facts, nodeFacts)) return { ...buildReplica({ ...facts, answers: false }, servers), asking: true };
    const replica = buildReplica(facts, servers);
    const isLate = replica.kind === 'unknown' && lateMembers.some(({ name }) => name === facts.node);
    return isLate ? { ...replica, observedAt: null, asking: true } : replica;
  });
  return {
    ...corosyncMembership,
    electionTimer: null,
    ...(neededVotes === undefined ? {} : { needed: neededVotes }),
    ...getBehaviourWithoutQuorum(referenceNode?.clusterView?.pacemaker?.noQuorumPolicy),
    ...(leaderlessSince === null ? {} : { leaderlessSince }),
    replicas,
  };
}

/**
 * Whether a node responds while its Pacemaker does not, and it may be the DC: either a responding Pacemaker names it as
 * the DC, or none responds at all.
 */
function mayBeSlowDc({ node, answers, clusterView }: MembershipFacts, nodeFacts: readonly MembershipFacts[]): boolean {
  const isPacemakerUnresponsive = answers && clusterView?.unresponsiveDaemons.includes('pacemaker') === true;
  const pacemakerReports = nodeFacts.flatMap((facts) => (facts.answers ? (facts.clusterView?.pacemaker ?? []) : []));
  const mayBeDc = pacemakerReports.length === 0 || pacemakerReports.some(({ dc }) => dc === node);
  return isPacemakerUnresponsive && mayBeDc;
}

/**
 * Returns how Pacemaker behaves without a quorum, for the policies that keep the databases running (`no-quorum-policy`
 * in pacemaker-schedulerd(7)).
 */
function getBehaviourWithoutQuorum(policy: string | undefined): Pick<DatabaseView, 'withoutQuorum'> {
  if (policy === 'ignore') return { withoutQuorum: 'continues' };
  return policy === 'freeze' ? { withoutQuorum: 'freezes' } : {};
}

/** Lists all configured nodes, running or not, with their names where a source has them. */
function listKnownServers(nodeFacts: readonly MembershipFacts[]): readonly KnownServer[] {
  const namesById = new Map<string, string>();
  for (const { clusterView } of nodeFacts) {
    if (clusterView === null) continue;
    const { configuredNodes, pacemaker, corosync } = clusterView;
    for (const { id, name } of [...configuredNodes, ...(pacemaker?.nodes ?? []), ...(corosync?.members ?? [])])
      namesById.set(id, name);
  }
  return listServerIds(nodeFacts).map((id) => {
    const name = namesById.get(id) ?? null;
    const node = nodeFacts.find((one) => one.node === name)?.node ?? null;
    return { id, address: name ?? `nodeid ${id}`, node };
  });
}

/**
 * Lists the ids of all configured nodes. They come from the links that corosync-cfgtool reports on responding nodes,
 * since the last known links of a silent node may list nodes that have been removed since. If Corosync runs nowhere,
 * they come from corosync.conf and the last known links.
 */
function listServerIds(nodeFacts: readonly MembershipFacts[]): readonly string[] {
  const listLinkedIds = ({ clusterView }: MembershipFacts) =>
    clusterView?.corosyncLinks?.links[0]?.nodes.map(({ id }) => id) ?? [];
  const listConfiguredIds = ({ clusterView }: MembershipFacts) =>
    clusterView?.configuredNodes.map(({ id }) => id) ?? [];
  const respondingNodes = nodeFacts.filter(({ answers }) => answers);
  const isCorosyncRunning = respondingNodes.some(({ clusterView }) => clusterView?.corosyncLinks != null);
  const ids = isCorosyncRunning
    ? respondingNodes.flatMap(listLinkedIds)
    : [...nodeFacts.flatMap(listConfiguredIds), ...nodeFacts.flatMap(listLinkedIds)];
  return [...new Set(ids)].toSorted();
}

/**
 * Describes one node's Corosync as a replica. Its connections are formatted like those of Raft: `->2` works, `(->2)`
 * does not.
 */
function buildReplica(facts: MembershipFacts, servers: readonly KnownServer[]): Replica {
  const { node, answers, clusterView, cut, asking } = facts;
  const isConfigured = servers.some((server) => server.node === node);
  const corosync = clusterView?.corosync ?? null;
  const dc = clusterView?.pacemaker?.dc ?? null;
  const ownServer = corosync === null ? undefined : servers.find(({ id }) => id === corosync.nodeId);
  const leads = corosync === null ? null : dc === node;
  const lacksOwnConfiguration = clusterView?.configuredNodes.length === 0;
  const knowsNoServers = corosync === null && (!isConfigured || lacksOwnConfiguration);
  let role: string | null = null;
  let status: string | null = null;
  if (corosync !== null) {
    role = leads === true ? 'DC' : 'member';
    const blockedSuffix = corosync.isActivityBlocked ? ': Activity blocked' : '';
    status = corosync.isQuorate ? 'Quorate' : `not quorate${blockedSuffix}`;
  }
  return createReplica({
    node,
    kind: classifyNode(facts, leads === true, isConfigured),
    role,
    status,
    connected: corosync?.isQuorate ?? null,
    leads,
    votes: clusterView === null ? null : corosync !== null,
    leader: dc !== null && servers.some((server) => server.node === dc) ? dc : null,
    serverId: corosync?.nodeId ?? null,
    address: clusterView?.corosyncLinks?.links[0]?.address ?? null,
    connections: (clusterView?.corosyncLinks?.links ?? []).flatMap((link) =>
      link.nodes
        .filter(({ id }) => id !== ownServer?.id)
        .map(({ id, state }) => (state === 'connected' ? `->${id}` : `(->${id})`)),
    ),
    // pcs can be interrupted after the others list a node, but before that node gets its own configuration.
    servers: knowsNoServers ? [] : servers,
    source: 'corosync-quorumtool, corosync-cfgtool and crm_mon',
    observedAt: facts.lastResponseAt,
    // A member whose Corosync is stopped counts as not responding. A node outside the cluster is not expected to run
    // Corosync.
    answers: answers && (corosync !== null || !isConfigured),
    ...(cut ? { cut: true as const } : {}),
    ...(asking ? { asking: true as const } : {}),
  });
}

/** Classifies a node by the engine's state, then by whether its Corosync runs, and otherwise as the DC or a voter. */
function classifyNode(
  { state, answers, clusterView }: MembershipFacts,
  leads: boolean,
  isConfigured: boolean,
): ReplicaKind {
  if (state === 'paused') return 'frozen';
  if (state === 'stopped' || state === 'gone') return 'gone';
  if (state !== 'running' || !answers) return 'unknown';
  if (clusterView === null || clusterView.corosync === null) {
    if (!isConfigured) return 'none';
    return clusterView?.stoppedDaemons.includes('corosync') === true ? 'stopped' : 'unknown';
  }
  return leads ? 'leader' : 'voter';
}
