import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { listReplicatingStandbys } from '../../../../shared/verdict/activity.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import { listForeignReplicas } from '../../../../shared/verdict/foreign.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { isOnSilentNode } from '../../../../shared/verdict/unobserved.ts';
import type { Operator } from '../../steps/step.ts';
import { findReplica } from '../manual-promotion.ts';
import type { GuardedChangeOfKind } from './changes.ts';
import type { ReplicaComparer, DataLoss, ReplicaPair } from './replica-comparer.ts';
import { wasPrimary } from './promotion.ts';

/**
 * Returns the data that would be lost if the replica on one node were erased. What cannot be ruled out counts as a
 * loss.
 *
 * In a quorum-based database, the majority has every acknowledged write, so only a replica of another cluster loses
 * any. A database with a primary can lose two things: *unique writes*, which no other replica has, and data that is
 * never replicated, such as unlogged tables.
 *
 * `wasNeverMember` means that the node never finished its setup. `comparer` has the product's queries for comparing
 * replicas.
 */
export async function findEraseLosses(
  operator: Operator,
  { database, node, wasNeverMember = false }: GuardedChangeOfKind<'erase'>,
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  const replica = findReplica(database, node);
  if (replica === undefined || replica.kind === 'none') return [];
  if (hasElections(database))
    return listForeignReplicas(database).includes(replica) ? [buildOtherClusterLoss(database, node)] : [];

  // 1. Give up if there is nothing to compare the replica with.
  const otherPrimaries = getTally(database)
    .leaders.filter((leader) => leader !== node)
    .flatMap((leader) => findReplica(database, leader) ?? []);
  const [primary] = otherPrimaries;
  if (needsSinglePrimary(comparer) && otherPrimaries.length !== 1)
    return [buildNoSinglePrimaryLoss(database, node, otherPrimaries)];
  const isInOtherCluster =
    replica.clusterId !== null && primary?.clusterId != null && replica.clusterId !== primary.clusterId;
  if (isInOtherCluster) return [buildOtherClusterLoss(database, node)];

  // 2. Look for data that is never replicated. It is lost even if another replica has every write.
  const unreplicatedLoss = mayHaveUnreplicatedData(database, replica, wasNeverMember)
    ? await comparer.findUnreplicatedData?.(operator, database, node)
    : null;
  const unreplicatedLosses = unreplicatedLoss == null ? [] : [unreplicatedLoss];

  // 3. Look for unique writes, unless the replica is known to have none. A follower that never was a member has none.
  if (replica.leads !== true && wasNeverMember) return unreplicatedLosses;
  if (await hasNoUniqueWrites(operator, database, replica, primary, comparer)) return unreplicatedLosses;
  const uniqueWritesLoss = await compareWithSurvivors(operator, database, replica, otherPrimaries, comparer);
  return uniqueWritesLoss === null ? unreplicatedLosses : [uniqueWritesLoss, ...unreplicatedLosses];
}

/**
 * Whether the product can only compare a replica with the one primary. Otherwise `comparableReplicas` says which
 * replicas it can compare with each other: those of responding `servers`, or those on all `running nodes`, for which it
 * can do without the server.
 */
const needsSinglePrimary = ({ comparableReplicas }: ReplicaComparer): boolean => comparableReplicas === undefined;

const adviseSaving = (node: string): string => `Save what you need from ${node} first.`;

function buildOtherClusterLoss(database: DatabaseView, node: string): DataLoss {
  return {
    description: `${node} is in another cluster of ${database.short} than the other nodes, which lack all its writes`,
    advice: adviseSaving(node),
  };
}

function buildNoSinglePrimaryLoss(database: DatabaseView, node: string, otherPrimaries: readonly Replica[]): DataLoss {
  const reason =
    otherPrimaries.length === 0
      ? `No other node is ${getRolePhrases(database).thePrimary} of ${database.short}`
      : `${database.short} is split`;
  return { description: `${reason}, so ${node} may have the most recent replica`, advice: 'Repair the cluster first.' };
}

/**
 * Whether to ask the product for data that is never replicated. A responding server is asked if it is the primary
 * (`active`), or a standby that has been a member. An unresponsive one only matters if it was the primary.
 */
function mayHaveUnreplicatedData(database: DatabaseView, replica: Replica, wasNeverMember: boolean): boolean {
  if (!replica.answers) return wasPrimary(database, replica);
  return replica.kind === 'active' || (replica.kind === 'standby' && !wasNeverMember);
}

/**
 * Compares a replica with the *survivors*: the other primaries and, if the product can compare them, the responding
 * followers. Returns null if one of them has all its writes. A comparison that is impossible counts as a loss.
 */
async function compareWithSurvivors(
  operator: Operator,
  database: DatabaseView,
  replica: Replica,
  otherPrimaries: readonly Replica[],
  comparer: ReplicaComparer,
): Promise<DataLoss | null> {
  const { node } = replica;
  const followers = database.replicas.filter((other) => other !== replica && other.answers && other.leads === false);
  const survivors = [...otherPrimaries, ...(needsSinglePrimary(comparer) ? [] : followers)].map((other) => other.node);
  const [firstSurvivor] = survivors;
  if (firstSurvivor === undefined)
    return {
      description: `No other server of ${database.short} responds, so ${node} may have the only copy`,
      advice: 'Start another server first.',
    };
  // The kind `gone` means that the node is not running, and `frozen` that it is paused.
  const isNodeRunning = replica.kind !== 'gone' && replica.kind !== 'frozen';
  const canCompareWithoutServer = isNodeRunning && comparer.comparableReplicas === 'running nodes';
  if (!replica.answers && !canCompareWithoutServer)
    return {
      description: `${node} ${isNodeRunning ? 'does not respond' : 'is not running'}, so it is unknown whether it has writes of ${database.short} that ${firstSurvivor} lacks`,
      advice: `Bring ${node} back first.`,
    };
  const missingWrites = await findWritesMissingFromAll(operator, { database, source: node }, survivors, comparer);
  return missingWrites === null ? null : { description: missingWrites, advice: adviseSaving(node) };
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
  // Whatever role it had, it may have been promoted since.
  if (isOnSilentNode(replica)) return false;
  // A product that has its own test replaces the guess from roles and terms.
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
