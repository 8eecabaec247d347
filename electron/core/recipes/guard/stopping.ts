import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { listPromotableReplicas } from '../../../../shared/verdict/activity.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import type { Operator } from '../../steps/step.ts';
import type { GuardedChangeOfKind } from './changes.ts';
import type { ReplicaComparer, DataLoss } from './replica-comparer.ts';
import { findWritesMissingFromAll } from './erasing.ts';
import { findPromotionLosses, wasPrimary } from './promotion.ts';

type StopChange = GuardedChangeOfKind<'stop'>;

const hasExited = ({ kind }: Replica) => kind === 'gone' || kind === 'stopped';

/**
 * Returns the data that would be lost by stopping servers whose writes are only in memory. For each stopping replica
 * that may have the newest writes:
 * 1. Skip the replica if it is empty, or has stored its writes on disk.
 * 2. Otherwise its writes are lost, unless the survivors (the other replicas that respond) have them.
 *
 * Only the first replica with a loss is reported: first why its writes are only in memory, then what the survivors
 * lack. A database with elections loses nothing.
 */
export async function findStopLosses(
  operator: Operator,
  change: StopChange,
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  const { database } = change;
  if (hasElections(database)) return [];
  for (const replica of await listNewestReplicas(operator, change, comparer)) {
    if (replica.answers && (await comparer.isEmpty?.(operator, database, replica.node)) === true) continue;
    const memoryOnlyData = await findMemoryOnlyData(operator, database, replica, comparer);
    if (memoryOnlyData === null) continue;
    const survivors = listSurvivors(change);
    if (survivors.length === 0) return [memoryOnlyData];
    const losses = await findLossesOnSurvivors(operator, change, replica, survivors, comparer);
    if (losses.length > 0) return [memoryOnlyData, ...losses];
  }
  return [];
}

/** Lists the nodes that do not stop, and whose servers respond and know whether they lead. */
function listSurvivors({ database, nodes: stoppingNodes }: StopChange): readonly string[] {
  return database.replicas
    .filter(({ node, answers, leads }) => !stoppingNodes.includes(node) && answers && leads !== null)
    .map(({ node }) => node);
}

/**
 * Lists the stopping replicas that may have the newest writes:
 * - If there are primaries, those of them that stop.
 * - None, if the last primary has exited with its writes on disk, since the newest writes are then safe.
 * - Otherwise all stopping replicas.
 */
async function listNewestReplicas(
  operator: Operator,
  { database, nodes: stoppingNodes }: StopChange,
  comparer: ReplicaComparer,
): Promise<readonly Replica[]> {
  const { leaders } = getTally(database);
  // The kind `none` marks a node without a replica.
  const stoppingReplicas = database.replicas.filter(
    (replica) => stoppingNodes.includes(replica.node) && replica.kind !== 'none' && !hasExited(replica),
  );
  if (leaders.length > 0) return stoppingReplicas.filter(({ node }) => leaders.includes(node));
  const exitedPrimaries = database.replicas.filter((replica) => hasExited(replica) && wasPrimary(database, replica));
  for (const { node } of exitedPrimaries) {
    // This reads the node's files, and says why its server would start without its writes. Null if it would not.
    const emptyStartReason = (await comparer.explainEmptyStart?.(operator, database, node)) ?? null;
    const hasWritesOnDisk = emptyStartReason === null;
    if (hasWritesOnDisk) return [];
  }
  return stoppingReplicas;
}

/** Returns the writes that a server only has in memory, or null if it has stored them on disk. */
async function findMemoryOnlyData(
  operator: Operator,
  database: DatabaseView,
  replica: Replica,
  comparer: ReplicaComparer,
): Promise<DataLoss | null> {
  const emptyStartReason = (await comparer.explainEmptyStart?.(operator, database, replica.node)) ?? null;
  if (emptyStartReason !== null)
    return { description: `${emptyStartReason}, so they end with it`, advice: 'Let it store them on disk first.' };
  // Persistence can be turned off at runtime without changing any file. Only a test write reveals that, and only a
  // primary accepts one.
  return replica.answers && replica.leads === true
    ? ((await comparer.findUnsavedData?.(operator, database, replica.node)) ?? null)
    : null;
}

/**
 * Returns the writes of a stopping replica that the survivors lack. The cases:
 * - The stopping replica does not respond: it only counts as a loss if it was the primary.
 * - It is the primary, and a failover manager will replace it: returns the losses of that promotion.
 * - Otherwise, nothing is lost if any survivor has all its writes.
 */
async function findLossesOnSurvivors(
  operator: Operator,
  { database, nodes: stoppingNodes }: StopChange,
  replica: Replica,
  survivors: readonly string[],
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  if (!replica.answers) {
    const description = `It does not respond, so it is unknown which of its writes the others lack`;
    return wasPrimary(database, replica) ? [{ description, advice: `Bring ${replica.node} back first.` }] : [];
  }
  const candidates = listPromotableReplicas(database).filter(({ node }) => !stoppingNodes.includes(node));
  const hasFailoverManager = database.promotedBy !== undefined;
  if (replica.leads === true && hasFailoverManager && candidates.length > 0) {
    // The stopping replicas must not count as the possible new primary, and `passedOver` excludes them. That is only
    // certain with a failover manager that promotes nothing but replicas in sync.
    const replicas = database.replicas.map((other) =>
      database.promotesInSync === true && stoppingNodes.includes(other.node)
        ? { ...other, passedOver: `${other.node} stops` }
        : other,
    );
    return findPromotionLosses(operator, { kind: 'promote', database: { ...database, replicas } }, comparer);
  }
  const description = await findWritesMissingFromAll(operator, { database, source: replica.node }, survivors, comparer);
  return description === null ? [] : [{ description, advice: 'Or repair the replication.' }];
}
