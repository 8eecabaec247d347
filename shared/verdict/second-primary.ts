import { hasElections } from '../model/replication.ts';
import { isCutFrom, type Replica } from '../model/replica.ts';
import type { DatabaseView } from '../model/database.ts';
import type { ActionInfo } from '../model/recipe.ts';
import { formatList } from '../text/sentences.ts';
import { findAwaitedPrimary, findMonitorGroup, wasPrimary } from './monitored-primary.ts';
import { getRolePhrases } from './role-phrases.ts';
import type { VerdictInput } from './verdict-types.ts';
import { getQuorum } from './quorum.ts';
import type { Remedy } from './remedy.ts';

// The single place that decides whether bringing a node back creates a second primary (split brain). Buttons,
// confirmation dialogs and the command line all use it.
// Only databases without elections are at risk. Their primary is promoted either by hand, or by the failover manager
// that `promotedBy` names, e.g. Pacemaker. A replica that is down has the kind `gone` (node stopped), `frozen` (node
// paused) or `stopped` (node runs, server does not).

type Lab = Pick<VerdictInput, 'nodes' | 'databases'>;
type Actions = readonly Pick<ActionInfo, 'id' | 'repairs'>[];

/**
 * The node actions that make a node's servers run and be reachable again. `start` of a paused node resumes it, as when
 * a whole lab is started.
 */
export type ReturnAction = 'start' | 'resume' | 'reconnect' | 'restart';

/** Whether an action on a node is a {@link ReturnAction}. */
export const bringsNodeBack = (action: string): action is ReturnAction =>
  ['start', 'resume', 'reconnect', 'restart'].includes(action);

/** The risk of split brain from bringing nodes back as they are. */
export interface SecondPrimaryRisk {
  /** The returning nodes that would accept writes alongside another primary. */
  readonly nodes: readonly string[];
  /** What would happen, in whole sentences. */
  readonly caution: string;
  /** A safe alternative. Null if the recipe has none, or none that works now. */
  readonly safeRemedy: Remedy | null;
}

/**
 * Whether a replica will accept writes once its server runs and is reachable again. Null if that is unknown.
 * For a server that has exited, the role in its files (`startsLeading`) takes precedence. For any other server, the
 * last observed role (`leads`) takes precedence.
 */
export function willReturnAsPrimary({ kind, leads, startsLeading }: Replica): boolean | null {
  if (kind === 'none') return false;
  const hasExited = kind === 'gone' || kind === 'stopped';
  return hasExited ? (startsLeading ?? leads) : (leads ?? startsLeading ?? null);
}

/**
 * Checks whether bringing these nodes back together would create a second primary. Returns null if it is safe. There
 * are three risks:
 * - A *replaced primary* returns, although another node has been promoted meanwhile.
 * - *Rival primaries* return together, and each considers itself the primary.
 * - An *awaited primary* returns while its monitors may be promoting a replica.
 * The safe alternative is to bring back only the nodes without a risk. If there are none, it is to rejoin the first
 * risky node as a follower, or else to kill it.
 * @param actions the recipe's actions
 */
export function findSecondPrimaryRisk(
  lab: Lab,
  returnAction: ReturnAction,
  nodes: readonly string[],
  actions: Actions,
): SecondPrimaryRisk | null {
  const replacedPrimaryRisks = nodes.flatMap((node) => {
    const [caution] = lab.databases.flatMap(
      (database) => describeReplacedPrimaryRisk(lab, database, node, returnAction) ?? [],
    );
    return caution === undefined ? [] : [{ nodes: [node], caution }];
  });
  const otherReturningNodes = nodes.filter((node) => !replacedPrimaryRisks.some((risk) => risk.nodes.includes(node)));
  const rivalryRisks = lab.databases.flatMap((database) => findRivalPrimaries(database, otherReturningNodes) ?? []);
  // Rivals are reported for one database only, as is each replaced primary.
  const raceRisk = returnAction === 'start' ? findFailoverRace(lab, otherReturningNodes) : null;
  const risks = [...replacedPrimaryRisks, ...rivalryRisks.slice(0, 1), ...(raceRisk === null ? [] : [raceRisk])];
  const riskyNodes = risks.flatMap((risk) => risk.nodes);
  const [firstRiskyNode] = riskyNodes;
  if (firstRiskyNode === undefined) return null;
  // Starting is only offered for nodes that are stopped.
  const safeNodes = nodes.filter(
    (node) => !riskyNodes.includes(node) && (returnAction !== 'start' || getNodeState(lab, node) === 'stopped'),
  );
  return {
    nodes: riskyNodes,
    caution: risks.map(({ caution }) => caution).join(' '),
    safeRemedy:
      raceRisk?.safeRemedy ??
      (safeNodes.length > 0
        ? { do: returnAction, nodes: safeNodes }
        : (findRejoinRemedy(lab, firstRiskyNode, actions) ?? findKillRemedy(lab, firstRiskyNode))),
  };
}

/**
 * Returns a risk if the monitors could promote a replica while the primary starts. Nodes that start together come up
 * seconds apart, so the monitors of the others can restore the quorum and time out on the primary before it responds.
 */
function findFailoverRace({ databases }: Lab, nodes: readonly string[]): SecondPrimaryRisk | null {
  const awaited = findAwaitedPrimary(databases, nodes);
  if (awaited === undefined || (nodes.length === 1 && !awaited.isFailoverImminent)) return null;
  const { database, node, isFailoverImminent } = awaited;
  const { thePrimary, backupNoun } = getRolePhrases(database);
  return {
    nodes: [node],
    caution: `${database.promotedBy} may promote a ${backupNoun} before ${node} is back as ${thePrimary} of ${database.short}. That would be split brain. ${describeLateDemotion(database, node)}`,
    safeRemedy: isFailoverImminent ? null : { do: 'start', nodes: [node] },
  };
}

const describeLateDemotion = ({ promotedBy }: DatabaseView, node: string) =>
  `${promotedBy} demotes ${node} after some seconds, and the writes that ${node} accepts until then are lost.`;

/** Like {@link findSecondPrimaryRisk}, but for any remedy, including an action that starts a server. */
export function findRemedySecondPrimaryRisk(lab: Lab, remedy: Remedy, actions: Actions): SecondPrimaryRisk | null {
  if ('nodes' in remedy)
    return remedy.do === 'kill' ? null : findSecondPrimaryRisk(lab, remedy.do, remedy.nodes, actions);
  if (remedy.do !== 'action' || remedy.node === undefined) return null;
  const startsServer = actions.some(({ id, repairs }) => id === remedy.action && repairs === 'server');
  return startsServer ? findSecondPrimaryRisk(lab, 'restart', [remedy.node], actions) : null;
}

/**
 * Returns the action that brings back a replaced primary as a follower. Returns null unless all of these hold:
 * - The recipe has such an action.
 * - The node is down or disconnected, and may come back as the primary of a database that is promoted by hand.
 * - Each database that is promoted by hand has exactly one other primary, which the node can reach.
 */
export function findRejoinRemedy(lab: Lab, node: string, actions: Actions): Extract<Remedy, { do: 'action' }> | null {
  const action = actions.find(({ repairs }) => repairs === 'old primary')?.id;
  const handPromotedDatabases = lab.databases.filter(isPromotedByHand);
  const formerlyLedDatabase = handPromotedDatabases.find((database) => {
    const replica = findNodeReplica(database, node);
    if (replica === undefined || willReturnAsPrimary(replica) === false) return false;
    return ['gone', 'frozen', 'stopped'].includes(replica.kind) || replica.cut === true;
  });
  const hasReachablePrimary = (database: DatabaseView) => {
    const [primary, secondPrimary] = getQuorum(database).leaders.filter((other) => other !== node);
    if (primary === undefined || secondPrimary !== undefined) return false;
    return findNodeReplica(database, primary)?.cut !== true && !isCutFrom(findNodeReplica(database, node), primary);
  };
  if (action === undefined || formerlyLedDatabase === undefined || !handPromotedDatabases.every(hasReachablePrimary))
    return null;
  return { do: 'action', action, node, backAs: getRolePhrases(formerlyLedDatabase).backupNoun };
}

const isPromotedByHand = (database: DatabaseView) => !hasElections(database) && database.promotedBy === undefined;
const findNodeReplica = ({ replicas }: DatabaseView, node: string) => replicas.find((replica) => replica.node === node);
const getNodeState = ({ nodes }: Lab, node: string) => nodes.find(({ name }) => name === node)?.state;

/**
 * Advises killing the node if it is paused and the lab has a failover manager. The manager starts every server as a
 * follower, whereas a resumed server continues as the primary.
 */
function findKillRemedy(lab: Lab, node: string): Remedy | null {
  const hasFailoverManager = lab.databases.some(({ promotedBy: failoverManager }) => failoverManager !== undefined);
  return hasFailoverManager && getNodeState(lab, node) === 'paused' ? { do: 'kill', nodes: [node] } : null;
}

/**
 * Returns the caution if this node would come back as a primary although another has replaced it, and otherwise null.
 */
function describeReplacedPrimaryRisk(
  lab: Lab,
  database: DatabaseView,
  node: string,
  returnAction: ReturnAction,
): string | null {
  const replica = findNodeReplica(database, node);
  if (hasElections(database) || replica === undefined || willReturnAsPrimary(replica) === false) return null;
  const state = getNodeState(lab, node);
  // Each action only affects a node in a certain state, e.g. `reconnect` a running node that is cut.
  const changesNothing = {
    reconnect: state !== 'running' || replica.cut !== true || replica.kind === 'stopped',
    restart: replica.answers,
    start: state === 'running',
    resume: state === 'running',
  }[returnAction];
  if (changesNothing) return null;
  // A failover manager starts every server as a follower, unless it only monitors them. A server that is only resumed
  // or reconnected keeps its role.
  const startsAfresh = returnAction !== 'reconnect' && state !== 'paused';
  const isDemotedLate =
    startsAfresh && findMonitorGroup(database, lab.databases) !== undefined && wasPrimary(replica, database);
  if (startsAfresh && database.promotedBy !== undefined && !isDemotedLate) return null;
  const successors = listSuccessors(replica, database);
  return successors.length === 0 ? null : formatReplacedPrimaryCaution(database, replica, successors, isDemotedLate);
}

/**
 * Words the caution about a replaced primary, e.g. "node-1 was the primary of PostgreSQL, and comes back in that role,
 * although node-2 has replaced it. This is split brain.", followed by the consequence.
 */
function formatReplacedPrimaryCaution(
  database: DatabaseView,
  replica: Replica,
  successors: readonly string[],
  isDemotedLate: boolean,
): string {
  const { node } = replica;
  const { promotedBy: failoverManager, short: databaseName } = database;
  const { thePrimary, formatActiveNodes } = getRolePhrases(database);
  const formerRole =
    willReturnAsPrimary(replica) === null
      ? `If ${node} was ${thePrimary} of ${databaseName}, it`
      : `${node} was ${thePrimary} of ${databaseName}, and`;
  const situation = replica.answers
    ? `${node} is disconnected, and still acts as ${thePrimary} of ${databaseName}`
    : `${formerRole} comes back in that role`;
  const replacement = getQuorum(database).leaders.some((leader) => leader !== node)
    ? `${formatActiveNodes(successors)} now`
    : `${formatList(successors)} has replaced it`;
  const consequence =
    failoverManager === undefined
      ? 'Once it is back, clients can write to both, and only the writes of one can be kept.'
      : `${failoverManager} then chooses whose writes are lost. To keep those of ${formatList(successors)}, kill ${node} and start it instead.`;
  return `${situation}, although ${replacement}. This is split brain. ${isDemotedLate ? describeLateDemotion(database, node) : consequence}`;
}

/**
 * Lists the nodes that were promoted after this replica. The first evidence that applies decides:
 * 1. Other nodes are the primary now.
 * 2. Other primaries that are down have a later term. If this replica has the later term, it has no successor.
 * 3. Followers replicate from another primary that is down, and none replicates from this replica.
 */
function listSuccessors(replica: Replica, database: DatabaseView): readonly string[] {
  const currentPrimaries = getQuorum(database).leaders.filter((node) => node !== replica.node);
  if (currentPrimaries.length > 0) return currentPrimaries;
  const downPrimaries = database.replicas.filter(
    (other) => other !== replica && !other.answers && willReturnAsPrimary(other) !== false,
  );
  // Terms are only compared with replicas that were last seen as a primary, not with those whose role is unknown.
  const observedDownPrimaries = downPrimaries.filter(({ leads }) => leads === true);
  const primariesInLaterTerm = observedDownPrimaries.filter((other) => hasLaterTerm(other, replica));
  if (primariesInLaterTerm.length > 0) return primariesInLaterTerm.map(({ node }) => node);
  if (observedDownPrimaries.some((other) => hasLaterTerm(replica, other))) return [];
  // The nodes from which the responding followers replicate.
  const followedNodes = database.replicas.flatMap(({ answers, sync }) => (answers ? (sync?.node ?? []) : []));
  return followedNodes.includes(replica.node)
    ? []
    : downPrimaries.map(({ node }) => node).filter((node) => followedNodes.includes(node));
}

/** Whether `a` has a later term (e.g. PostgreSQL's timeline) than `b`. False if either term is unknown. */
const hasLaterTerm = (a: Replica, b: Replica): boolean => a.term !== null && b.term !== null && a.term > b.term;

/**
 * Returns a risk if several of the returning nodes would each come back as the primary, and nothing shows which was
 * promoted last.
 */
function findRivalPrimaries(
  database: DatabaseView,
  nodes: readonly string[],
): Omit<SecondPrimaryRisk, 'safeRemedy'> | null {
  if (!isPromotedByHand(database)) return null;
  const rivals = database.replicas
    .filter((replica) => nodes.includes(replica.node) && !replica.answers && willReturnAsPrimary(replica) === true)
    .map(({ node }) => node);
  if (rivals.length < 2) return null;
  const { thePrimary } = getRolePhrases(database);
  // A follower that is started on its own shows from which of the rivals it last replicated.
  const followers = database.replicas.filter(
    (replica) => nodes.includes(replica.node) && replica.startsLeading === false,
  );
  const hint = followers.length === 0 ? '' : ` Once it runs, ${followers[0]?.node} shows which one that is.`;
  return {
    nodes: rivals,
    caution: `${formatList(rivals)} each come back as ${thePrimary} of ${database.short}. Together they are split brain, so start only the one that was promoted last.${hint}`,
  };
}
