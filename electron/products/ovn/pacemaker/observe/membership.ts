import {
  createReplica,
  type DatabaseView,
  type KnownServer,
  type Replica,
  type ReplicaKind,
} from '../../../../../shared/model/database.ts';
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
  readonly lastAnswerAt: Millis | null;
  /** The node's own view of the cluster. While the node does not respond, this is the last known view. */
  readonly clusterView: NodeClusterView | null;
}

/**
 * Builds the `DatabaseView` of Corosync's membership, with one replica per node, as that node sees its partition.
 * Corosync has no leader. The node shown as leader is Pacemaker's designated controller (DC), if the node itself
 * reports that it is the DC.
 * On a busy machine, a slow node must not look like an election or a lost quorum. So in the cases below, a node is
 * marked as `asking`: its response is still expected.
 */
export function buildCorosyncView(nodeFacts: readonly MembershipFacts[], leaderlessSince: Millis | null): DatabaseView {
  const servers = listKnownServers(nodeFacts);
  // Corosync's own number of needed votes is used, because with `two_node` one of two is enough (votequorum(5)).
  const respondingNodes = nodeFacts.filter(({ answers, clusterView }) => answers && clusterView?.corosync != null);
  const referenceNode = respondingNodes.find(({ clusterView }) => clusterView?.corosync?.quorate) ?? respondingNodes[0];
  const needed = referenceNode?.clusterView?.corosync?.needed;
  // Only Pacemaker knows the DC, so the DC is unknown if Pacemaker responds on no node.
  const isDcUnknown = !nodeFacts.some(({ answers, clusterView }) => answers && clusterView?.pacemaker != null);
  // If too few nodes respond to Quorate for a quorum, but Corosync on the reference node has one, then the members that
  // it lists must be present. Their responses are only late.
  const lateMembers =
    referenceNode?.clusterView?.corosync?.quorate === true && respondingNodes.length < (needed ?? 0)
      ? referenceNode.clusterView.corosync.members
      : [];
  // If a node's Pacemaker does not respond, the node is marked as `asking` if it may be the DC: either the DC is
  // unknown, or other nodes name this node as the DC.
  const isNamedAsDc = (node: string) =>
    nodeFacts.some(({ answers, clusterView }) => answers && clusterView?.pacemaker?.dc === node);
  const replicas = nodeFacts.map((facts): Replica => {
    const isPacemakerUnresponsive =
      facts.answers && facts.clusterView?.unresponsiveDaemons.includes('pacemaker') === true;
    if ((isDcUnknown || isNamedAsDc(facts.node)) && isPacemakerUnresponsive)
      return { ...buildReplica({ ...facts, answers: false }, servers), asking: true };
    const replica = buildReplica(facts, servers);
    const isLate = replica.kind === 'unknown' && lateMembers.some(({ name }) => name === facts.node);
    return isLate ? { ...replica, observedAt: null, asking: true } : replica;
  });
  return {
    ...corosyncMembership,
    electionTimer: null,
    ...(needed === undefined ? {} : { needed }),
    ...withoutQuorum(referenceNode?.clusterView?.pacemaker?.noQuorumPolicy),
    ...(leaderlessSince === null ? {} : { leaderlessSince }),
    replicas,
  };
}

/**
 * Returns how Pacemaker behaves without a quorum, for the policies that keep the databases running (`no-quorum-policy`
 * in pacemaker-schedulerd(7)).
 */
function withoutQuorum(policy: string | undefined): Pick<DatabaseView, 'withoutQuorum'> {
  if (policy === 'ignore') return { withoutQuorum: 'continues' };
  return policy === 'freeze' ? { withoutQuorum: 'freezes' } : {};
}

/**
 * Lists all configured nodes, running or not. corosync-cfgtool only lists ids, so the names come from the other tools.
 * If Corosync runs nowhere, the list is read from the nodes' corosync.conf.
 */
function listKnownServers(nodeFacts: readonly MembershipFacts[]): readonly KnownServer[] {
  const names = new Map<string, string>();
  const ids = new Set<string>();
  const isCorosyncRunning = nodeFacts.some(({ answers, clusterView }) => answers && clusterView?.links != null);
  for (const { answers, clusterView } of nodeFacts) {
    if (clusterView === null) continue;
    for (const { id, name } of [
      ...clusterView.configuredNodes,
      ...(clusterView.pacemaker?.nodes ?? []),
      ...(clusterView.corosync?.members ?? []),
    ])
      names.set(id, name);
    if (!isCorosyncRunning) for (const { id } of clusterView.configuredNodes) ids.add(id);
    // The last known links of an unresponsive node may list nodes that have been removed since.
    if (isCorosyncRunning && !answers) continue;
    for (const { id } of clusterView.links?.links[0]?.nodes ?? []) ids.add(id);
  }
  return [...ids].toSorted().map((id) => {
    const name = names.get(id) ?? null;
    const node = nodeFacts.find((one) => one.node === name)?.node ?? null;
    return { id, address: name ?? `nodeid ${id}`, node };
  });
}

/**
 * Describes one node's Corosync as a replica. Its links are formatted like Raft connections: `->2` works, `(->2)` does
 * not.
 */
function buildReplica(facts: MembershipFacts, servers: readonly KnownServer[]): Replica {
  const { node, answers, clusterView, cut, asking } = facts;
  const isConfigured = servers.some((server) => server.node === node);
  const corosync = clusterView?.corosync ?? null;
  const dc = clusterView?.pacemaker?.dc ?? null;
  const ownServer = corosync === null ? undefined : servers.find(({ id }) => id === corosync.nodeId);
  const leads = corosync === null ? null : dc === node;
  let role: string | null = null;
  let status: string | null = null;
  if (corosync !== null) {
    role = leads === true ? 'DC' : 'member';
    const blockedSuffix = corosync.blocked ? ': Activity blocked' : '';
    status = corosync.quorate ? 'Quorate' : `not quorate${blockedSuffix}`;
  }
  return createReplica({
    node,
    kind: getKind(facts, leads === true, isConfigured),
    role,
    status,
    connected: corosync?.quorate ?? null,
    leads,
    votes: clusterView === null ? null : corosync !== null,
    leader: dc !== null && servers.some((server) => server.node === dc) ? dc : null,
    serverId: corosync?.nodeId ?? null,
    address: clusterView?.links?.links[0]?.address ?? null,
    connections: (clusterView?.links?.links ?? []).flatMap((link) =>
      link.nodes
        .filter(({ id }) => id !== ownServer?.id)
        .map(({ id, state }) => (state === 'connected' ? `->${id}` : `(->${id})`)),
    ),
    // The list of servers is empty for a node outside the cluster. It is also empty for a node that the others list,
    // but that has no configuration of its own, which happens if pcs was interrupted.
    servers: corosync === null && (!isConfigured || clusterView?.configuredNodes.length === 0) ? [] : servers,
    source: 'corosync-quorumtool, corosync-cfgtool and crm_mon',
    observedAt: facts.lastAnswerAt,
    // A member whose Corosync is stopped counts as not responding. A node outside the cluster needs no Corosync to
    // count as responding.
    answers: answers && (corosync !== null || !isConfigured),
    ...(cut ? { cut: true as const } : {}),
    ...(asking ? { asking: true as const } : {}),
  });
}

/** Classifies a node: by the engine's state, then by whether its Corosync runs, and otherwise as the DC or a voter. */
function getKind({ state, answers, clusterView }: MembershipFacts, leads: boolean, isConfigured: boolean): ReplicaKind {
  if (state === 'paused') return 'frozen';
  if (state === 'stopped' || state === 'gone') return 'gone';
  if (state !== 'running' || !answers) return 'unknown';
  if (clusterView === null || clusterView.corosync === null) {
    if (!isConfigured) return 'none';
    return clusterView?.stoppedDaemons.includes('corosync') === true ? 'stopped' : 'unknown';
  }
  return leads ? 'leader' : 'voter';
}
