import { hasElections } from '../../../../shared/model/replication.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { willReturnAsPrimary } from '../../../../shared/verdict/second-primary.ts';
import type { Operator } from '../../steps/step.ts';
import { findReplica } from '../manual-promotion.ts';
import type { GuardedChangeOfKind } from './changes.ts';
import type { ReplicaComparer, DataLoss } from './replica-comparer.ts';

type StartChange = GuardedChangeOfKind<'start'>;

/**
 * Returns the data that would be lost if a server started with fewer writes than the others, and they then replicated
 * from it. There are three risks:
 * 1. A takeover: the failover manager promotes the returning node in place of the present primary.
 * 2. An empty start: the server has not stored its writes on disk, and comes back as the primary without them.
 * 3. A pending failover: the manager already wants to replace the primary, and promotes the first replica that returns.
 *
 * Nothing is lost in a quorum-based database, because a majority never follows such a server.
 */
export async function findStartLosses(
  operator: Operator,
  change: StartChange,
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  if (hasElections(change.database)) return [];
  const takeoverLosses = await findTakeoverLosses(operator, change, comparer);
  const emptyStartLoss = await findEmptyStartLoss(operator, change, comparer);
  const pendingFailoverLoss = await findPendingFailoverLoss(operator, change, comparer);
  return [...takeoverLosses, emptyStartLoss, pendingFailoverLoss].filter((loss) => loss !== null);
}

/**
 * Returns what is lost if the server starts empty: its own writes if it is the primary, or else those of the others.
 */
async function findEmptyStartLoss(
  operator: Operator,
  change: StartChange,
  comparer: ReplicaComparer,
): Promise<DataLoss | null> {
  const { database, node, keepsMemory } = change;
  const replica = findReplica(database, node);
  // A server that is only resumed or reconnected still has its memory, so it cannot start empty.
  if (keepsMemory === true || replica === undefined) return null;
  const isRunningPrimary = getTally(database).leaders.includes(node);
  return isRunningPrimary
    ? findRestartLoss(operator, change, comparer)
    : findLossOnOtherReplicas(operator, change, replica, comparer);
}

/**
 * Reports a loss if the failover manager is about to replace the primary: it then promotes the first replica that comes
 * back, however stale.
 */
async function findPendingFailoverLoss(
  operator: Operator,
  { database, node }: StartChange,
  comparer: ReplicaComparer,
): Promise<DataLoss | null> {
  const primary = database.replicas.find(({ answers, leads, cut }) => answers && leads && cut !== true)?.node;
  if (primary === undefined || primary === node) return null;
  const failoverReason = (await comparer.explainPendingFailover?.(operator, database, primary)) ?? null;
  if (failoverReason === null) return null;
  return {
    description: `${primary} is ${getRolePhrases(database).thePrimary}, but ${failoverReason}. ${node} could be promoted without the writes that it has missed`,
    advice: `Repair ${primary} first.`,
  };
}

/**
 * Returns the data that would be lost if the failover manager promoted a node as soon as that node is reachable again.
 * The returning node is compared with the primary that it would displace:
 * - If the node only returns when a timed fault ends: each of `promotionCandidates`, the nodes that can become the
 *   primary during that fault.
 * - Otherwise: the present primary.
 * - If there is no primary: the node that the manager promoted last.
 */
export async function findTakeoverLosses(
  operator: Operator,
  { database, node: returningNode, promotionCandidates }: Omit<GuardedChangeOfKind<'reunite'>, 'kind'>,
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  if (hasElections(database)) return [];
  // In a takeover, the returning node's data survives, and the displaced primary's is overwritten.
  const findLossAgainst = async (displacedPrimary: string) =>
    (await comparer.findTakeoverLoss?.(operator, { database, source: displacedPrimary, survivor: returningNode })) ??
    null;
  if (promotionCandidates !== undefined)
    return findLossesAfterTimedFault(returningNode, promotionCandidates, findLossAgainst);
  const { leaders } = getTally(database);
  if (leaders.length > 0) {
    const otherPrimary = leaders.find((leader) => leader !== returningNode);
    if (otherPrimary === undefined) return [];
    const loss = await findLossAgainst(otherPrimary);
    return loss === null ? [] : [loss];
  }
  // There is no primary, so compare with the node that the manager promoted last.
  for (const { node } of database.replicas) {
    if (node === returningNode || (await comparer.wasPromoted?.(operator, node)) !== true) continue;
    const loss = await findLossAgainst(node);
    if (loss === null) continue;
    const advice = `Bring the other nodes back without ${returningNode}, so that ${node} accepts writes again.`;
    return [{ ...loss, advice: `${advice} ${loss.advice}` }];
  }
  return [];
}

/**
 * Returns the loss if a node that returns after a timed fault would displace its successor. It is not known which
 * candidate the manager will promote meanwhile, so a loss is only reported if there is one against every candidate.
 */
async function findLossesAfterTimedFault(
  returningNode: string,
  promotionCandidates: readonly string[],
  findLossAgainst: (displacedPrimary: string) => Promise<DataLoss | null>,
): Promise<readonly DataLoss[]> {
  const lossesByCandidate: (DataLoss | null)[] = [];
  for (const candidate of promotionCandidates) lossesByCandidate.push(await findLossAgainst(candidate));
  const [firstLoss] = lossesByCandidate;
  if (firstLoss == null || lossesByCandidate.includes(null)) return [];
  const description = `${returningNode} can lose its role, and would come back by itself. ${firstLoss.description}`;
  return [{ ...firstLoss, description }];
}

/**
 * Returns what a running primary would lose by restarting: all its writes if it would start empty, and otherwise the
 * data that it only has in memory.
 */
async function findRestartLoss(
  operator: Operator,
  { database, node }: StartChange,
  comparer: ReplicaComparer,
): Promise<DataLoss | null> {
  const emptyStartReason = (await comparer.explainEmptyStart?.(operator, database, node)) ?? null;
  if (emptyStartReason === null) return (await comparer.findUnsavedData?.(operator, database, node)) ?? null;
  return {
    description: `${emptyStartReason}, so it would start again without its writes`,
    advice: 'Let it store them on disk first.',
  };
}

/**
 * Returns what the other replicas would lose if a server that is down came back empty as their primary. They still have
 * the writes that this server has lost, and would discard those writes to follow it. Two groups of replicas are at
 * risk:
 * - Followers that are still set to replicate from this server.
 * - Unresponsive replicas that may hold writes, if this server may become the primary.
 */
async function findLossOnOtherReplicas(
  operator: Operator,
  change: StartChange,
  replica: Replica,
  comparer: ReplicaComparer,
): Promise<DataLoss | null> {
  const { database, node } = change;
  // The kind `none` marks a node without a server. `sync.node` is the node from which a follower replicates.
  const otherReplicas = database.replicas.filter((one) => one !== replica && one.kind !== 'none');
  const followers = otherReplicas.filter(
    ({ answers, leads, sync }) => answers && leads === false && sync?.node === node,
  );
  if (followers.length === 0 && !mayBecomePrimary(replica, otherReplicas)) return null;
  const formatNodes = (replicas: readonly Replica[]) => formatList(replicas.map((one) => one.node));
  // A start that is only a side effect of another command must not put followers at risk, if the recipe does not say
  // whether the server stores its writes on disk. The followers are safe if the failover manager only promotes replicas
  // that are in sync, because it would then pass over an empty server.
  const areFollowersAtRisk = followers.length > 0 && database.promotesInSync !== true;
  if (change.isSideEffect && comparer.isPersistenceUnknown && areFollowersAtRisk)
    return {
      description: `The recipe does not say whether ${node} starts with its writes (\`onDisk\`). If it does not, ${formatNodes(followers)} would lose all rows`,
      advice: `If you know that it does, start ${node} first.`,
    };
  const emptyStartReason = (await comparer.explainEmptyStart?.(operator, database, node)) ?? null;
  if (emptyStartReason === null) return null;
  const { backupNoun: followerTerm, thePrimary: primaryPhrase } = getRolePhrases(database);
  const { promotedBy: failoverManager } = database;
  if (followers.length > 0)
    return {
      description: `${emptyStartReason}, so ${formatNodes(followers)} would lose all rows`,
      advice:
        failoverManager === undefined
          ? `Promote a ${followerTerm} instead.`
          : `Wait until ${failoverManager} has promoted a ${followerTerm}. Repair it first if it cannot.`,
    };
  const replicasWithData = await listReplicasWithData(operator, change, otherReplicas, comparer);
  if (replicasWithData.length === 0) return null;
  return {
    description: `${emptyStartReason}, so ${formatNodes(replicasWithData)} would lose all rows if it is ${primaryPhrase}`,
    advice: `Bring ${formatNodes(replicasWithData)} back first.`,
  };
}

/**
 * Whether a server that is down may come back as the primary. It will not if it is known to return as a follower, or
 * if a responding replica already leads or follows some node.
 */
function mayBecomePrimary(replica: Replica, otherReplicas: readonly Replica[]): boolean {
  const isKnownToReturnAsFollower = willReturnAsPrimary(replica) === false;
  const doesAnotherLeadOrFollow = otherReplicas.some(
    ({ answers, leads, sync }) => answers && (leads === true || sync?.node != null),
  );
  return !isKnownToReturnAsFollower && !doesAnotherLeadOrFollow;
}

/**
 * Lists the unresponsive replicas that may still hold writes. A server that is paused or hangs still has its memory. A
 * server that has exited counts unless it is known to start empty.
 */
async function listReplicasWithData(
  operator: Operator,
  { database }: StartChange,
  replicas: readonly Replica[],
  comparer: ReplicaComparer,
): Promise<readonly Replica[]> {
  const replicasWithData: Replica[] = [];
  for (const replica of replicas.filter(({ answers }) => !answers)) {
    const hasExited = replica.kind === 'gone' || replica.kind === 'stopped';
    const startsEmpty = hasExited && (await comparer.explainEmptyStart?.(operator, database, replica.node)) != null;
    if (!startsEmpty) replicasWithData.push(replica);
  }
  return replicasWithData;
}
