import { hasElections, type DatabaseView, type Replica } from '../../../../shared/model/database.ts';
import { listReplicatingStandbys } from '../../../../shared/verdict/activity.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import { listForeignReplicas } from '../../../../shared/verdict/foreign.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import type { Operator } from '../../steps/step.ts';
import { findReplica } from '../manual-promotion.ts';
import type { GuardedChangeOfKind } from './changes.ts';
import type { ReplicaComparer, DataLoss, ReplicaPair } from './replica-comparer.ts';
import { wasPrimary } from './promotion.ts';

/**
 * Returns the data that would be lost if the replica on one node were erased. A survivor is another replica that
 * remains. The cases, in order:
 * 1. In a quorum-based database, only a replica of another cluster loses writes.
 * 2. If the comparison needs a single primary and there is none, or if the replica is in another cluster, it counts as
 *    a loss.
 * 3. A replica that is known to have no writes of its own only loses the data that is never replicated.
 * 4. Any other replica is compared with the survivors. If that is impossible, it counts as a loss.
 */
export async function findEraseLosses(
  operator: Operator,
  { database, node, wasNeverMember: wasNeverFullMember = false }: GuardedChangeOfKind<'erase'>,
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  const replica = findReplica(database, node);
  if (replica === undefined || replica.kind === 'none') return [];
  const { short: databaseTitle } = database;
  const saveAdvice = `Save what you need from ${node} first.`;
  const buildLosses = (description: string, advice = saveAdvice) => [{ description, advice }];
  const foreignClusterMessage = `${node} is in another cluster of ${databaseTitle} than the other nodes, which lack all its writes`;
  // In a quorum-based database the majority has every acknowledged write, unless this replica belongs to another
  // cluster.
  if (hasElections(database))
    return listForeignReplicas(database).includes(replica) ? buildLosses(foreignClusterMessage) : [];
  const otherPrimaries = getTally(database)
    .leaders.filter((leader) => leader !== node)
    .flatMap((leader) => findReplica(database, leader) ?? []);
  const [primary] = otherPrimaries;
  // Some recipes can only compare a replica with the primary, so there must be exactly one.
  const canCompareAnyReplicas = comparer.comparableReplicas !== undefined;
  if (!canCompareAnyReplicas && otherPrimaries.length !== 1) {
    const reason =
      primary === undefined
        ? `No other node is ${getRolePhrases(database).thePrimary} of ${databaseTitle}`
        : `${databaseTitle} is split`;
    return buildLosses(`${reason}, so ${node} may have the most recent replica`, 'Repair the cluster first.');
  }
  const isInOtherCluster =
    replica.clusterId !== null && primary?.clusterId != null && replica.clusterId !== primary.clusterId;
  if (isInOtherCluster) return buildLosses(foreignClusterMessage);
  // Data that is never replicated, e.g. unlogged tables, is lost even if another replica has every write.
  const mayHaveUnreplicatedData = replica.answers
    ? replica.kind === 'active' || (replica.kind === 'standby' && !wasNeverFullMember)
    : wasPrimary(database, replica);
  const unreplicatedLoss = mayHaveUnreplicatedData
    ? await comparer.findUnreplicatedData?.(operator, database, node)
    : null;
  const unreplicatedLosses = unreplicatedLoss == null ? [] : [unreplicatedLoss];
  // A follower that has never been a full member has no writes of its own.
  if (replica.leads !== true && wasNeverFullMember) return unreplicatedLosses;
  if (await hasNoUniqueWrites(operator, database, replica, primary, comparer)) return unreplicatedLosses;
  // The replica may have unique writes, so look for another one that has them all.
  const followers = database.replicas.filter((other) => other !== replica && other.answers && other.leads === false);
  const survivors = [...otherPrimaries, ...(canCompareAnyReplicas ? followers : [])].map((other) => other.node);
  const [firstSurvivor] = survivors;
  if (firstSurvivor === undefined)
    return [
      ...buildLosses(
        `No other server of ${databaseTitle} responds, so ${node} may have the only copy`,
        'Start another server first.',
      ),
      ...unreplicatedLosses,
    ];
  // The kind `gone` means that the node is not running, and `frozen` that it is paused.
  const isNodeRunning = replica.kind !== 'gone' && replica.kind !== 'frozen';
  const canCompareFiles = isNodeRunning && comparer.comparableReplicas === 'running nodes';
  if (!replica.answers && !canCompareFiles)
    return [
      ...buildLosses(
        `${node} ${isNodeRunning ? 'does not respond' : 'is not running'}, so it is unknown whether it has writes of ${databaseTitle} that ${firstSurvivor} lacks`,
        `Bring ${node} back first.`,
      ),
      ...unreplicatedLosses,
    ];
  const missingWrites = await findWritesMissingFromAll(operator, { database, source: node }, survivors, comparer);
  return [...(missingWrites === null ? [] : buildLosses(missingWrites)), ...unreplicatedLosses];
}

/**
 * Compares a replica with each survivor. Returns null if any survivor has all of its writes. Otherwise returns a text
 * that says what the first survivor is missing.
 */
export async function findWritesMissingFromAll(
  operator: Operator,
  sourceReplica: Omit<ReplicaPair, 'survivor'>,
  survivors: readonly string[],
  comparer: ReplicaComparer,
): Promise<string | null> {
  let firstMissing: string | null = null;
  for (const survivor of survivors) {
    const missingWrites = await comparer.findMissingWrites(operator, { ...sourceReplica, survivor });
    if (missingWrites === null) return null;
    firstMissing ??= missingWrites;
  }
  return firstMissing;
}

/** Whether a replica is known to have no write that the primary lacks, so that no comparison is needed. */
async function hasNoUniqueWrites(
  operator: Operator,
  database: DatabaseView,
  replica: Replica,
  primary: Replica | undefined,
  comparer: ReplicaComparer,
): Promise<boolean> {
  if (replica.answers && listReplicatingStandbys(database).includes(replica)) return true;
  if (comparer.hasNoUniqueWrites !== undefined) return comparer.hasNoUniqueWrites(operator, database, replica, primary);
  return replica.leads !== true && primary !== undefined && !mayHaveUniqueWrites(database, replica, primary);
}

/**
 * Whether a follower may have writes that the primary lacks. That happens after a lagging replica was promoted: the
 * other replicas are ahead of the new primary, cannot follow it, and have the only copies of the last writes.
 */
function mayHaveUniqueWrites(database: DatabaseView, replica: Replica, primary: Replica): boolean {
  // An unresponsive replica that was last seen as a follower is assumed to have none.
  if (!replica.answers && replica.leads === false) return false;
  const hasFailoverManager = database.promotedBy !== undefined;
  if (!hasFailoverManager) return true;
  // A failover manager makes every replica follow the primary. So only a replica that is still on an earlier term can
  // differ. An unknown term counts as the first.
  return primary.term !== null && (replica.term ?? 1) < primary.term;
}
