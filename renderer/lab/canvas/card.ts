import { hasElections } from '../../../shared/model/replication.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import { findFencer } from '../../../shared/model/fencing.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { isUnlistedNode } from '../../../shared/model/members.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { formatNodeVersions } from '../../../shared/text/node-versions.ts';
import { listLeaderBeliefs } from '../side/beliefs.ts';
import { formatTimeOfDay } from '../../lib/format.ts';
import { labWords } from '../words.ts';
import { isOnline } from '../../lib/members.ts';
import { listVirtualIpAddresses, type VirtualIpAddress } from './addresses.ts';
import { summariseNodeEntities, type NodeEntitySummary } from './node-entities.ts';
import { replicaKindLabels, buildCardRole, findMostUrgentRole, type CardRole, type FieldTone } from './role.ts';
import { findNodeWork, nodeWorkPhrases } from '../../../shared/model/node-work.ts';
import { formatDiskFaultLabel } from '../../../shared/model/disk.ts';
import { describeCardJoin, type CardJoin } from './join.ts';
import { buildCardInstances, summariseInstances, type CardInstances } from './workloads/card-instances.ts';

/**
 * The state that a node's card (its box on the canvas) shows. The less obvious ones:
 * - `waiting`: running, but not a member.
 * - `silent`: running, but unresponsive or unobserved.
 * - `dead`: killed, removed, or exited by itself.
 * - `stopped`: stopped by a user, or never started.
 * - `unknown`: the engine cannot reach the node.
 * - `working`: Quorate is working on the node, e.g. upgrading it, which explains any other state.
 */
export type CardState =
  | 'running'
  | 'dead'
  | 'stopped'
  | 'paused'
  | 'cut'
  | 'silent'
  | 'waiting'
  | 'unknown'
  | 'working';

/** Where a load balancer sends the clients of one database. */
export interface CardRoute {
  /** The database's short name. */
  readonly databaseName: string;
  /** The names of the target nodes, or `no server`, or `unknown`. */
  readonly targetText: string;
  readonly tone: FieldTone;
}

/** The product's status of the node. It may be wrong: a member may respond although the product calls it `Offline`. */
export interface CardMember {
  readonly status: string;
  /** Whether the node responds although its status is bad. */
  readonly respondsAnyway: boolean;
  readonly isBad: boolean;
  readonly label: string;
}

/** The replication position of a node's replica, for a database with a primary and standbys. */
export interface CardReplicationPosition {
  /** The product's word for `term`, the counter of promotions, e.g. `timeline`. */
  readonly termName: string;
  readonly term: string;
  /** The position in the log, as the product prints it. */
  readonly logPosition: string | null;
  /** How the replica compares with the others while none is primary, e.g. `48 kB behind`. */
  readonly comparison: string | null;
  readonly tone: FieldTone;
  readonly label: string;
}

/** Everything that the canvas shows about one node, ready for display. */
export interface NodeCardModel {
  readonly name: string;
  /** The machine that the node runs on. Empty if all nodes are on the same one. */
  readonly host: string;
  /** The address on the management network. Empty while the node has none. */
  readonly address: string;
  /** The virtual IP addresses that the node holds. */
  readonly virtualAddresses: readonly VirtualIpAddress[];
  readonly state: CardState;
  /** What happened to the node, and when, e.g. `killed`. Null while it runs normally. */
  readonly condition: {
    /** The text to show, e.g. `killed` or `network cut`. */
    readonly label: string;
    /** Whether that text can follow "was", as in "before it was killed". */
    readonly canFollowWas?: boolean;
    readonly since: number | null;
    /** How the time is phrased: `killed 5 s ago`, or `silent for 5 s`. */
    readonly timePhrasing: 'ago' | 'for';
  } | null;
  /** Set while the node is on its way into a cluster that the user forms by hand. */
  readonly join: CardJoin | null;
  readonly roles: readonly CardRole[];
  /** A load balancer's routes. Only load balancers have routes, and they have no roles. */
  readonly routes: readonly CardRoute[];
  /** The role that needs most attention. When the node is drawn too small for all roles, it shows only this one. */
  readonly mostUrgentRole: CardRole | null;
  /** The product's status of the node. Null in labs with several databases, whose cards have no room for it. */
  readonly memberStatus: CardMember | null;
  /** Null if the replica is unresponsive or has no term, and in labs with several databases. */
  readonly replicationPosition: CardReplicationPosition | null;
  /**
   * A summary of the product's objects (such as instances) that are specific to this node, or null if there are none.
   */
  readonly entitySummary: NodeEntitySummary | null;
  /** Null if the lab has no `workloads`. */
  readonly instances: CardInstances | null;
  readonly footer: string;
  /** The text at the right of the footer: the exit code or the version. */
  readonly footerRight: string;
  /** Accessible name of the whole card. */
  readonly label: string;
}

/** The cards before the first view arrives. */
export const noCards: ReadonlyMap<string, NodeCardModel> = new Map();

/**
 * Builds the card of each node in a view, keyed by node name. An unchanged card keeps its object from `previousCards`,
 * so that only changed nodes are redrawn.
 */
export function buildNodeCards(
  view: LabView,
  previousCards: ReadonlyMap<string, NodeCardModel> = noCards,
): ReadonlyMap<string, NodeCardModel> {
  // Both are keyed by `DATABASE NODE`. A replica disagrees if it names another leader than the others.
  const disagreeingReplicas = new Set<string>();
  const replicas = new Map<string, Replica>();
  for (const database of view.databases) {
    for (const belief of listLeaderBeliefs(database))
      if (belief.disagrees) disagreeingReplicas.add(`${database.id} ${belief.node}`);
    for (const replica of database.replicas) replicas.set(`${database.id} ${replica.node}`, replica);
  }
  return new Map(
    view.nodes.map((node) => {
      const isAuxiliary = node.auxiliary !== undefined;
      const roles = (isAuxiliary ? [] : view.databases).map((database) => {
        const key = `${database.id} ${node.name}`;
        return buildCardRole(node, database, replicas.get(key), disagreeingReplicas.has(key));
      });
      const card = buildCard(view, node, roles);
      const previousCard = previousCards.get(node.name);
      const isUnchanged = previousCard !== undefined && JSON.stringify(previousCard) === JSON.stringify(card);
      return [node.name, isUnchanged ? previousCard : card];
    }),
  );
}

/**
 * Returns the state that the engine reports or, for a running node, whether it responds and has joined the cluster.
 * `node.ended` is why the node has exited, e.g. `killed`, `stopped` or `out of memory`, or null if that is unknown.
 * `node.answers` is the observation of the product on the node: whether it responds (`answers`), and when it last did
 * (`observedAt`).
 */
function getCardState(view: LabView, node: NodeView, roles: readonly CardRole[]): CardState {
  if (node.state === 'unreachable') return 'unknown';
  if (findNodeWork(view)?.nodes.includes(node.name) === true) return 'working';
  if (node.state === 'paused') return 'paused';
  if (node.state === 'gone') return 'dead';
  if (node.state === 'created') return 'stopped';
  if (node.state === 'stopped') return node.ended === 'stopped' ? 'stopped' : 'dead';
  if (node.cut) return 'cut';
  // A challenge conceals what Quorate observes inside the nodes.
  if (view.concealed === true) return 'running';
  if (node.answers.silentSince !== undefined) return 'silent';
  const responds = node.answers.answers;
  if (!responds) {
    // The product need not respond on a node that the cluster does not list as a member yet.
    const isAwaitingJoin = node.auxiliary === undefined && isUnlistedNode(view, node);
    return isAwaitingJoin ? 'waiting' : 'silent';
  }
  const lacksReplica = roles.length > 0 && roles.every((role) => role.kind === 'none' || role.kind === 'joining');
  // A client node, such as an OVN chassis, is a member even without a replica.
  const needsReplica = node.client !== true;
  return lacksReplica && needsReplica ? 'waiting' : 'running';
}

/**
 * Returns the card's note on what happened to a node in this state. For a running node, only a disk fault is reported.
 */
function describeCondition(
  view: LabView,
  node: NodeView,
  state: CardState,
  isFenced: boolean,
): NodeCardModel['condition'] {
  switch (state) {
    case 'working':
      return { label: nodeWorkPhrases[findNodeWork(view)?.kind ?? 'change'], since: null, timePhrasing: 'for' };
    case 'running':
      return node.disk === undefined
        ? null
        : { label: formatDiskFaultLabel(node.disk), since: null, timePhrasing: 'for' };
    case 'dead':
      if (isFenced) return { label: 'fenced', since: node.since, timePhrasing: 'ago', canFollowWas: true };
      return {
        label: node.state === 'gone' ? 'removed' : (node.ended ?? 'ended'),
        since: node.since,
        timePhrasing: 'ago',
        // True for `removed`, `ended` and `killed`, but not for a reason such as `exit code 1`.
        canFollowWas: node.state === 'gone' || node.ended === null || node.ended === 'killed',
      };
    case 'stopped':
      return node.state === 'created'
        ? { label: 'not started', since: null, timePhrasing: 'ago' }
        : { label: 'stopped', since: node.since, timePhrasing: 'ago', canFollowWas: true };
    case 'paused':
      return { label: 'paused', since: node.since, timePhrasing: 'ago', canFollowWas: true };
    case 'cut':
      return { label: 'network cut', since: null, timePhrasing: 'ago' };
    case 'silent':
      if (node.answers.silentSince !== undefined)
        return { label: 'not seen', since: node.answers.silentSince, timePhrasing: 'for' };
      if (node.answers.asking) return { label: 'asking', since: null, timePhrasing: 'for' };
      return node.answers.observedAt === null
        ? { label: 'no response yet', since: null, timePhrasing: 'for' }
        : { label: 'silent', since: node.answers.observedAt, timePhrasing: 'for' };
    case 'waiting':
      return { label: 'not a member', since: null, timePhrasing: 'for' };
    case 'unknown':
      return {
        label: `${node.host === undefined ? 'engine' : 'host'} does not respond`,
        since: null,
        timePhrasing: 'for',
      };
  }
}

/** Returns the product's status of a member. A status that is marked as outdated does not count as bad. */
function findMemberStatus(view: LabView, node: NodeView): CardMember | null {
  const member = view.members.find(({ name }) => name === node.name);
  if (view.databases.length !== 1 || member === undefined || member.status === null || !member.answers) return null;
  const isBad = !isOnline(member.status) && member.outdated !== true;
  return {
    status: member.status,
    isBad,
    respondsAnyway: isBad && node.answers.answers,
    label: labWords.node.memberStatus(node.name, member.status, member.message ?? ''),
  };
}

/**
 * Returns the position of the node's replica. Null unless the lab has exactly one database, of the primary/standby
 * kind.
 */
function findReplicationPosition({ databases }: LabView, node: NodeView): CardReplicationPosition | null {
  const [database] = databases;
  const replica = database?.replicas.find((one) => one.node === node.name);
  if (databases.length !== 1 || database === undefined || hasElections(database)) return null;
  if (replica?.answers !== true || replica.term === null) return null;
  const { bytesBehindBestStandby: formatBytesBehind, comparisonLabel } = labWords.replication;
  const termName = database.traits.words.term;
  const term = String(replica.term);
  // How many bytes of log this replica lacks compared with the others. It is only set while no replica is primary.
  const bytesBehind = replica.sync?.lacks;
  const comparison = bytesBehind === undefined ? null : formatBytesBehind(bytesBehind);
  const positionText = `${termName} ${term}${replica.log === null ? '' : `, ${replica.log}`}`;
  // The replica that lacks nothing is highlighted, and those that are behind it get a warning tone.
  let tone: FieldTone = 'plain';
  if (bytesBehind !== undefined) tone = bytesBehind === 0 ? 'lead' : 'warn';
  return {
    termName,
    term,
    logPosition: replica.log,
    comparison,
    tone,
    label: comparison === null ? positionText : `${positionText}. ${comparisonLabel}: ${comparison}`,
  };
}

/**
 * Lists where the load balancer sends each database's clients. Exactly one target is normal, and anything else gets a
 * warning tone.
 */
function listBalancerRoutes({ entities: inventory }: LabView): readonly CardRoute[] {
  // The balancer has one backend for each database. It is an entity that is placed `on` the nodes that get the clients.
  const backends = (inventory?.entities ?? []).filter(({ kind }) => kind === 'backend');
  return backends.map(({ name, state, on: placements, facts }): CardRoute => {
    const databaseName = facts.find(({ id }) => id === 'database')?.value ?? name;
    const isUnknown = inventory?.answers !== true || state === 'unknown';
    if (isUnknown) return { databaseName, targetText: replicaKindLabels.unknown, tone: 'off' };
    const nodes = placements.map(({ node }) => node);
    if (nodes.length === 0) return { databaseName, targetText: labWords.node.noServer, tone: 'warn' };
    return { databaseName, targetText: formatList(nodes), tone: nodes.length === 1 ? 'lead' : 'warn' };
  });
}

/** Builds a node's card. The footer lists the node's services or, if the node is down, when it was last seen. */
function buildCard(view: LabView, node: NodeView, roles: readonly CardRole[]): NodeCardModel {
  const managementNetwork = view.networks.find((network) => network.role === 'mgmt')?.name;
  const address =
    (node.addresses.find((entry) => entry.network === managementNetwork) ?? node.addresses[0])?.address ?? '';
  const join = describeCardJoin(view, node.name);
  const state = join === null ? getCardState(view, node, roles) : join.body === null ? 'running' : 'waiting';
  const fencer = findFencer(view, node.name);
  const condition =
    join === null
      ? describeCondition(view, node, state, fencer !== undefined)
      : { label: join.label, since: null, timePhrasing: 'for' as const };
  const exitText = fencer === undefined ? `exit ${String(node.exitCode)}` : `fenced by ${fencer}`;
  const hasExited = state === 'dead' || state === 'stopped';
  const isDown = hasExited || state === 'silent' || state === 'paused';
  const lastSeenAt = node.answers.observedAt;
  const lastSeenText = lastSeenAt === null ? '' : `last seen ${formatTimeOfDay(lastSeenAt)}`;
  const instances = buildCardInstances(view, node);
  const entitySummary =
    instances === null
      ? summariseNodeEntities(view.entities, node.name, view.nodes.length)
      : summariseInstances(instances);
  const routes = node.auxiliary === undefined ? [] : listBalancerRoutes(view);
  return {
    name: node.name,
    host: node.host ?? '',
    address,
    virtualAddresses: listVirtualIpAddresses(view).filter(({ nodes }) => nodes.includes(node.name)),
    state,
    condition,
    join,
    roles,
    routes,
    mostUrgentRole: findMostUrgentRole(roles),
    memberStatus: state === 'working' ? null : findMemberStatus(view, node),
    replicationPosition: findReplicationPosition(view, node),
    entitySummary,
    instances,
    footer: isDown ? lastSeenText : node.services.join(' · '),
    footerRight: hasExited && node.exitCode !== null ? exitText : formatBuild(node),
    label: [
      node.name,
      ...(node.host === undefined ? [] : [`on ${node.host}`]),
      condition === null ? 'running' : condition.label,
      ...(node.zone === undefined ? [] : [`in ${node.zone}`]),
      ...roles.map((role) => `${role.databaseShortTitle} ${role.roleName}`),
      ...routes.map(({ databaseName, targetText }) => labWords.node.route(databaseName, targetText)),
      ...(entitySummary === null ? [] : [entitySummary.label]),
    ].join(', '),
  };
}

const formatBuild = (node: NodeView): string =>
  [formatShortVersion(node), node.layer === undefined ? '' : labWords.node.ownLayer].filter(Boolean).join(' · ');

/** Returns the version for a card's footer, which has no room for one per program. The side panel lists them all. */
function formatShortVersion(node: NodeView): string {
  const entries = Object.entries(node.versions ?? {});
  if (new Set(entries.map(([, version]) => version)).size <= 1) return formatNodeVersions(node);
  // The programs of one product begin with its name. Two products need not have the same version.
  const getProduct = (program: string) => program.split('-')[0];
  const isMixed = entries.some(([a, one]) =>
    entries.some(([b, other]) => getProduct(a) === getProduct(b) && one !== other),
  );
  return isMixed ? 'mixed versions' : (entries[0]?.join(' ') ?? '');
}
