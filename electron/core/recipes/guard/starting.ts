import { hasElections, type Replica } from '../../../../shared/model/database.ts';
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
  const { database, node, keepsMemory } = change;
  if (hasElections(database)) return [];
  const { leaders } = getTally(database);
  const takeoverLosses = await findTakeoverLosses(operator, change, comparer);
  const replica = findReplica(database, node);
  let emptyStartLoss: DataLoss | null = null;
  // A server that is only resumed or reconnected still has its memory, so it cannot start empty.
  if (keepsMemory !== true && replica !== undefined) {
    const isRunningPrimary = leaders.includes(node);
    emptyStartLoss = isRunningPrimary
      ? await findRestartLoss(operator, change, comparer)
      : await findLossOnOtherReplicas(operator, change, replica, comparer);
  }
  const pendingFailoverLoss = await findPendingFailoverLoss(operator, change, comparer);
  return [...takeoverLosses, emptyStartLoss, pendingFailoverLoss].filter((loss) => loss !== null);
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
 * - If the node only returns when a timed fault ends: each node that can become the primary during that fault.
 * - Otherwise: the present primary.
 * - If there is no primary: the node that the manager promoted last.
 */
export async function findTakeoverLosses(
  operator: Operator,
  {
    database,
    node: returningNode,
    promotionCandidates: primaryCandidates,
  }: Omit<GuardedChangeOfKind<'reunite'>, 'kind'>,
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  if (hasElections(database)) return [];
  const findLossAgainst = async (displacedPrimary: string) =>
    (await comparer.findTakeoverLoss?.(operator, { database, source: displacedPrimary, survivor: returningNode })) ??
    null;
  if (primaryCandidates !== undefined) {
    const lossesByCandidate: (DataLoss | null)[] = [];
    for (const displacedPrimary of primaryCandidates) lossesByCandidate.push(await findLossAgainst(displacedPrimary));
    const [firstLoss] = lossesByCandidate;
    // It is not known which candidate the manager will promote. So a loss is only certain if there is one against every
    // candidate.
    if (firstLoss == null || lossesByCandidate.includes(null)) return [];
    return [
      {
        ...firstLoss,
        description: `${returningNode} can lose its role, and would come back by itself. ${firstLoss.description}`,
      },
    ];
  }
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

/** Returns what a running primary would lose by restarting, because it has not stored its writes on disk. */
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
  const otherReplicas = database.replicas.filter((one) => one !== replica && one.kind !== 'none');
  const followers = otherReplicas.filter(
    ({ answers, leads, sync }) => answers && leads === false && sync?.node === node,
  );
  const isKnownToReturnAsFollower = willReturnAsPrimary(replica) === false;
  const doesAnotherLeadOrFollow = otherReplicas.some(
    ({ answers, leads, sync }) => answers && (leads === true || sync?.node != null),
  );
  const mayBecomePrimary = !isKnownToReturnAsFollower && !doesAnotherLeadOrFollow;
  if (followers.length === 0 && !mayBecomePrimary) return null;
  const formatNodes = (replicas: readonly Replica[]) => formatList(replicas.map((one) => one.node));
  // The recipe may not say whether the server stores its writes on disk. Then a start that the user has not explicitly
  // requested must not put followers at risk. They are safe if the failover manager only promotes replicas that are in
  // sync.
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
