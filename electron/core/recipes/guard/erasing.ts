import { hasVotes, type DatabaseView, type Replica } from '../../../../shared/model/database.ts';
import { listReplicatingBackups } from '../../../../shared/verdict/activity.ts';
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
 * 2. A replica that cannot be compared with the primary counts as a loss.
 * 3. A replica that is known to have no writes of its own only loses the data that is never replicated.
 * 4. Any other replica is compared with the survivors. If no comparison is possible, the replica counts as a loss.
 */
export async function findEraseLosses(
  operator: Operator,
  { database, node, isNew = false }: GuardedChangeOfKind<'erase'>,
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  const replica = findReplica(database, node);
  if (replica === undefined || replica.kind === 'none') return [];
  const { short } = database;
  const saveAdvice = `Save what you need from ${node} first.`;
  // A loss says what is lost (`what`), and how to avoid that (`instead`).
  const asLosses = (what: string, instead = saveAdvice) => [{ description: what, advice: instead }];
  const foreignClusterMessage = `${node} is in another cluster of ${short} than the other nodes, which lack all its writes`;
  // In a quorum-based database the majority has every acknowledged write, unless this replica belongs to another
  // cluster.
  if (hasVotes(database)) return listForeignReplicas(database).includes(replica) ? asLosses(foreignClusterMessage) : [];
  const otherPrimaries = getTally(database)
    .leaders.filter((leader) => leader !== node)
    .flatMap((leader) => findReplica(database, leader) ?? []);
  const [primary] = otherPrimaries;
  // `comparer.scope` is only set if the recipe can compare any two replicas. Otherwise it can only compare a replica
  // with the primary, so there must be exactly one primary.
  if (comparer.scope === undefined && otherPrimaries.length !== 1) {
    const why =
      primary === undefined
        ? `No other node is ${getRolePhrases(database).theActive} of ${short}`
        : `${short} is split`;
    return asLosses(`${why}, so ${node} may have the newest copy`, 'Repair the cluster first.');
  }
  const isInOtherCluster =
    replica.clusterId !== null && primary?.clusterId != null && replica.clusterId !== primary.clusterId;
  if (isInOtherCluster) return asLosses(foreignClusterMessage);
  // Data that is never replicated, e.g. unlogged tables, is lost even if another replica has every write.
  const mayHaveUnreplicatedData = replica.answers
    ? replica.kind === 'active' || (replica.kind === 'standby' && !isNew)
    : wasPrimary(database, replica);
  const unreplicatedLoss = mayHaveUnreplicatedData
    ? await comparer.findUnreplicatedData?.(operator, database, node)
    : null;
  const unreplicated = [unreplicatedLoss ?? []].flat();
  // A follower that has never been a full member has no writes of its own.
  if (replica.leads !== true && isNew) return unreplicated;
  if (await hasNoUniqueWrites(operator, database, replica, primary, comparer)) return unreplicated;
  // The replica may have unique writes, so look for another one that has them all.
  const followers = database.replicas.filter((one) => one !== replica && one.answers && one.leads === false);
  const survivors = [...otherPrimaries, ...(comparer.scope === undefined ? [] : followers)].map((one) => one.node);
  const [survivor] = survivors;
  if (survivor === undefined)
    return [
      ...asLosses(
        `No other server of ${short} responds, so ${node} may have the only copy`,
        'Start another server first.',
      ),
      ...unreplicated,
    ];
  // `gone`: the node is not running. `frozen`: the node is paused.
  const isNodeRunning = replica.kind !== 'gone' && replica.kind !== 'frozen';
  const canCompareFiles = isNodeRunning && comparer.scope === 'running nodes';
  if (!replica.answers && !canCompareFiles)
    return [
      ...asLosses(
        `${node} ${isNodeRunning ? 'does not respond' : 'is not running'}, so it is unknown whether it has writes of ${short} that ${survivor} lacks`,
        `Bring ${node} back first.`,
      ),
      ...unreplicated,
    ];
  const missingWrites = await findWritesMissingFromAll(operator, { database, source: node }, survivors, comparer);
  return [...(missingWrites === null ? [] : asLosses(missingWrites)), ...unreplicated];
}

/**
 * Compares the source (the replica to be erased) with each survivor. Returns null if any survivor has all writes of the
 * source. Otherwise returns a text that says what the first survivor is missing.
 */
export async function findWritesMissingFromAll(
  operator: Operator,
  from: Omit<ReplicaPair, 'survivor'>,
  survivors: readonly string[],
  comparer: ReplicaComparer,
): Promise<string | null> {
  let firstMissing: string | null = null;
  for (const survivor of survivors) {
    const missingWrites = await comparer.findMissingWrites(operator, { ...from, survivor });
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
  if (replica.answers && listReplicatingBackups(database).includes(replica)) return true;
  if (comparer.hasNoUniqueWrites !== undefined) return comparer.hasNoUniqueWrites(operator, database, replica, primary);
  return replica.leads !== true && primary !== undefined && !mayHaveOwnWrites(database, replica, primary);
}

/**
 * Whether a follower may have writes that the primary lacks. That happens after a lagging replica was promoted: the
 * other replicas are ahead of the new primary, cannot follow it, and have the only copies of the last writes.
 */
function mayHaveOwnWrites(database: DatabaseView, replica: Replica, primary: Replica): boolean {
  // An unresponsive replica that was last seen as a follower is assumed to have none.
  if (!replica.answers && replica.leads === false) return false;
  const isPromotedManually = database.promotedBy === undefined;
  if (isPromotedManually) return true;
  // A failover manager makes every replica follow the primary. So only a replica that is still on an earlier term can
  // differ. An unknown term counts as the first.
  return primary.term !== null && (replica.term ?? 1) < primary.term;
}
