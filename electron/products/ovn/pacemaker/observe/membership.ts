import {
  replicaWith,
  type DatabaseView,
  type KnownServer,
  type Replica,
  type ReplicaKind,
} from '../../../../../shared/model/database.ts';
import type { NodeState } from '../../../../../shared/model/node.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Opinion } from './opinion.ts';
import { corosync } from '../../traits.ts';

/** How screens call Corosync's membership. */
export const membership = {
  id: 'corosync',
  title: 'Corosync membership',
  short: 'Corosync',
  ...corosync,
  ports: { peers: 5405 },
} as const;

/** What is known about one node's membership. */
export interface MembershipFacts {
  readonly node: string;
  /** According to the engine. */
  readonly state: NodeState;
  /** The engine disconnected it from the network that Corosync uses. */
  readonly cut: boolean;
  readonly answers: boolean;
  readonly asking: boolean;
  readonly lastAnswerAt: Millis | null;
  /** The node's own view. The last one while it does not respond. */
  readonly opinion: Opinion | null;
}

/**
 * The partition of each node, as that node sees it. Corosync has no leader. The node shown as leader is Pacemaker's
 * designated controller (DC), if the node itself says that it is the DC.
 */
export function membershipView(all: readonly MembershipFacts[], leaderlessSince: Millis | null): DatabaseView {
  const servers = knownServers(all);
  // Corosync's own number of needed votes is used, because with `two_node` one of two is enough (votequorum(5)).
  const responding = all.filter(({ answers, opinion }) => answers && opinion?.corosync != null);
  const best = responding.find(({ opinion }) => opinion?.corosync?.quorate) ?? responding[0];
  const needed = best?.opinion?.corosync?.needed;
  // Only Pacemaker knows the DC. If it runs but responds on no node, the DC is unknown. That does not mean that there
  // is an election.
  const noDc = !all.some(({ answers, opinion }) => answers && opinion?.pacemaker != null);
  // If too few nodes respond to us, but Corosync on one of them has quorum, then its members are there and only respond
  // late.
  const present =
    best?.opinion?.corosync?.quorate === true && responding.length < (needed ?? 0) ? best.opinion.corosync.members : [];
  // Neither is there one if the others name a DC whose own tools are slow or hang.
  const isNamed = (node: string) => all.some(({ answers, opinion }) => answers && opinion?.pacemaker?.dc === node);
  const replicas = all.map((facts): Replica => {
    if ((noDc || isNamed(facts.node)) && facts.answers && facts.opinion?.silent.includes('pacemaker') === true)
      return { ...replicaOf({ ...facts, answers: false }, servers), asking: true };
    const replica = replicaOf(facts, servers);
    const isLate = replica.kind === 'unknown' && present.some(({ name }) => name === facts.node);
    return isLate ? { ...replica, observedAt: null, asking: true } : replica;
  });
  return {
    ...membership,
    electionTimer: null,
    ...(needed === undefined ? {} : { needed }),
    ...withoutQuorum(best?.opinion?.pacemaker?.noQuorumPolicy),
    ...(leaderlessSince === null ? {} : { leaderlessSince }),
    replicas,
  };
}

/**
 * Under these policies, Pacemaker keeps the databases running without a quorum (`no-quorum-policy` in
 * pacemaker-schedulerd(7)).
 */
function withoutQuorum(policy: string | undefined): Pick<DatabaseView, 'withoutQuorum'> {
  if (policy === 'ignore') return { withoutQuorum: 'continues' };
  return policy === 'freeze' ? { withoutQuorum: 'freezes' } : {};
}

/**
 * All configured nodes, running or not. corosync-cfgtool only lists IDs, so the names come from the other tools. If
 * Corosync runs nowhere, the list is read from corosync.conf on the nodes that respond.
 */
function knownServers(all: readonly MembershipFacts[]): readonly KnownServer[] {
  const names = new Map<string, string>();
  const ids = new Set<string>();
  const isRunning = all.some(({ answers, opinion }) => answers && opinion?.links != null);
  for (const { answers, opinion } of all) {
    if (opinion === null) continue;
    for (const { id, name } of [
      ...opinion.configured,
      ...(opinion.pacemaker?.nodes ?? []),
      ...(opinion.corosync?.members ?? []),
    ])
      names.set(id, name);
    if (!isRunning) for (const { id } of opinion.configured) ids.add(id);
    if (isRunning && !answers) continue;
    for (const { id } of opinion.links?.links[0]?.nodes ?? []) ids.add(id);
  }
  return [...ids].toSorted().map((id) => {
    const name = names.get(id) ?? null;
    const node = all.find((one) => one.node === name)?.node ?? null;
    return { id, address: name ?? `nodeid ${id}`, node };
  });
}

function replicaOf(facts: MembershipFacts, servers: readonly KnownServer[]): Replica {
  const { node, answers, opinion, cut, asking } = facts;
  const belongs = servers.some((server) => server.node === node);
  const corosync = opinion?.corosync ?? null;
  const dc = opinion?.pacemaker?.dc ?? null;
  const own = corosync === null ? undefined : servers.find(({ id }) => id === corosync.nodeId);
  const leads = corosync === null ? null : dc === node;
  return replicaWith({
    node,
    kind: kindOf(facts, leads === true, belongs),
    role: corosync === null ? null : leads === true ? 'DC' : 'member',
    status:
      corosync === null
        ? null
        : corosync.quorate
          ? 'Quorate'
          : `not quorate${corosync.blocked ? ': Activity blocked' : ''}`,
    connected: corosync?.quorate ?? null,
    leads,
    votes: corosync === null ? (opinion === null ? null : false) : true,
    leader: dc !== null && servers.some((server) => server.node === dc) ? dc : null,
    serverId: corosync?.nodeId ?? null,
    address: opinion?.links?.links[0]?.address ?? null,
    connections: (opinion?.links?.links ?? []).flatMap((link) =>
      link.nodes
        .filter(({ id }) => id !== own?.id)
        .map(({ id, state }) => (state === 'connected' ? `->${id}` : `(->${id})`)),
    ),
    // Empty if other nodes list this node but it has no configuration itself: pcs was interrupted between writing the
    // files.
    servers: corosync === null && (!belongs || opinion?.configured.length === 0) ? [] : servers,
    source: 'corosync-quorumtool, corosync-cfgtool and crm_mon',
    observedAt: facts.lastAnswerAt,
    // If Corosync is stopped, a member does not respond, but a node outside the cluster has no Corosync.
    answers: answers && (corosync !== null || !belongs),
    ...(cut ? { cut: true as const } : {}),
    ...(asking ? { asking: true as const } : {}),
  });
}

function kindOf({ state, answers, opinion }: MembershipFacts, leads: boolean, belongs: boolean): ReplicaKind {
  if (state === 'paused') return 'frozen';
  if (state === 'stopped' || state === 'gone') return 'gone';
  if (state !== 'running' || !answers) return 'unknown';
  if (opinion === null || opinion.corosync === null) {
    if (!belongs) return 'none';
    return opinion?.stopped.includes('corosync') === true ? 'stopped' : 'unknown';
  }
  return leads ? 'leader' : 'voter';
}
