import { hasVotes, type Replica } from '../../../../shared/model/database.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { willReturnAsPrimary } from '../../../../shared/verdict/second-primary.ts';
import type { Operator } from '../../steps/step.ts';
import { findReplica } from '../manual-promotion.ts';
import type { GuardedChangeOfKind } from './changes.ts';
import type { ReplicaComparer, DataLoss } from './replica-comparer.ts';

type Start = GuardedChangeOfKind<'start'>;

/**
 * Returns the data that would be lost if a server started with fewer writes than the others, and they then replicated
 * from it. There are three risks:
 * 1. A takeover: the failover manager (Patroni, Sentinel, Pacemaker) promotes the returning node over the present
 *    primary.
 * 2. An empty start: the server has not stored its writes on disk, and comes back as the primary without them.
 * 3. A pending failover: the manager already wants to replace the primary, and promotes the first replica that returns.
 *
 * Nothing is lost in a quorum-based database, because a majority never follows such a server.
 */
export async function findStartLosses(
  operator: Operator,
  change: Start,
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  const { database, node, keepsMemory } = change;
  if (hasVotes(database)) return [];
  const { leaders } = getTally(database);
  const takeoverLosses = await findTakeoverLosses(operator, change, comparer);
  const replica = findReplica(database, node);
  let emptyStartLoss: DataLoss | null = null;
  // A server that is only resumed or reconnected (`keepsMemory`) cannot start empty.
  if (keepsMemory !== true && replica !== undefined) {
    const isRunningPrimary = leaders.includes(node);
    emptyStartLoss = isRunningPrimary
      ? await findRestartLoss(operator, change, comparer)
      : await findLossOnFollowers(operator, change, replica, comparer);
  }
  const pendingFailoverLoss = await findPendingFailoverLoss(operator, change, comparer);
  return [...takeoverLosses, emptyStartLoss, pendingFailoverLoss].filter((loss) => loss !== null);
}

/**
 * Reports a loss if the failover manager (Patroni, Sentinel, Pacemaker) is about to replace the primary: it then
 * promotes the first replica that comes back, however stale.
 */
async function findPendingFailoverLoss(
  operator: Operator,
  { database, node }: Start,
  comparer: ReplicaComparer,
): Promise<DataLoss | null> {
  const primary = database.replicas.find(({ answers, leads, cut }) => answers && leads && cut !== true)?.node;
  if (primary === undefined || primary === node) return null;
  const why = (await comparer.explainPendingFailover?.(operator, database, primary)) ?? null;
  if (why === null) return null;
  return {
    description: `${primary} is ${getRolePhrases(database).theActive}, but ${why}. ${node} could be promoted without the writes that it has missed`,
    advice: `Repair ${primary} first.`,
  };
}

/**
 * Returns the data that would be lost if the failover manager promoted a node as soon as that node is reachable again.
 * The returning node is compared with the primary that it would displace:
 * - If `after` is set, the node only returns when a timed fault ends. `after` lists the candidates that can become the
 *   primary during that fault, and all of them are compared.
 * - Otherwise, the present primary is compared.
 * - If there is no primary, the node that the manager promoted last is compared.
 */
export async function findTakeoverLosses(
  operator: Operator,
  { database, node: returningNode, after }: Omit<GuardedChangeOfKind<'reunite'>, 'does'>,
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  if (hasVotes(database)) return [];
  const findLossAgainst = async (source: string) =>
    (await comparer.findTakeoverLoss?.(operator, { database, source, survivor: returningNode })) ?? null;
  if (after !== undefined) {
    const lossesBySource: (DataLoss | null)[] = [];
    for (const source of after) lossesBySource.push(await findLossAgainst(source));
    const [firstLoss] = lossesBySource;
    // The manager promotes one of the candidates meanwhile. There is only a certain loss if the returning node would
    // displace every one of them.
    if (firstLoss == null || lossesBySource.includes(null)) return [];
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
    const advice = `Bring the other nodes back without ${returningNode}, so that ${node} takes the writes again.`;
    return [{ ...loss, advice: `${advice} ${loss.advice}` }];
  }
  return [];
}

/** Returns what a running primary would lose by restarting, because it has not stored its writes on disk. */
async function findRestartLoss(
  operator: Operator,
  { database, node }: Start,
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
 * - Followers that still name this server as the node to replicate from (`sync.node`).
 * - Unresponsive replicas that may hold writes, if this server may become the primary.
 */
async function findLossOnFollowers(
  operator: Operator,
  change: Start,
  replica: Replica,
  comparer: ReplicaComparer,
): Promise<DataLoss | null> {
  const { database, node } = change;
  const otherReplicas = database.replicas.filter((one) => one !== replica && one.kind !== 'none');
  const followers = otherReplicas.filter(
    ({ answers, leads, sync }) => answers && leads === false && sync?.node === node,
  );
  // The node may come back as the primary if it is not known to return as a follower, and every other responding server
  // neither leads nor has a source to follow.
  const mayBecomePrimary =
    willReturnAsPrimary(replica) !== false &&
    !otherReplicas.some(({ answers, leads, sync }) => answers && (leads === true || sync?.node != null));
  if (followers.length === 0 && !mayBecomePrimary) return null;
  const formatNodes = (replicas: readonly Replica[]) => formatList(replicas.map((one) => one.node));
  // The recipe may not say whether the server stores its writes on disk (`isDiskUnknown`). Then refuse a start that is
  // only a side effect of the user's request (`isImplied`), if it would put followers at risk. The exception is a
  // failover manager that only promotes a replica that is in sync (`promotesInSync`).
  if (change.isImplied && comparer.isDiskUnknown && database.promotesInSync !== true && followers.length > 0)
    return {
      description: `The recipe does not say whether ${node} starts with its writes (\`onDisk\`). If it does not, ${formatNodes(followers)} would lose all rows`,
      advice: `If you know that it does, start ${node} first.`,
    };
  const emptyStartReason = (await comparer.explainEmptyStart?.(operator, database, node)) ?? null;
  if (emptyStartReason === null) return null;
  const { backup, theActive } = getRolePhrases(database);
  if (followers.length > 0)
    return {
      description: `${emptyStartReason}, so ${formatNodes(followers)} would lose all rows`,
      advice:
        database.promotedBy === undefined
          ? `Promote a ${backup} instead.`
          : `Wait until ${database.promotedBy} has promoted a ${backup}. Repair it first if it cannot.`,
    };
  const replicasWithData = await listReplicasWithData(operator, change, otherReplicas, comparer);
  if (replicasWithData.length === 0) return null;
  return {
    description: `${emptyStartReason}, so ${formatNodes(replicasWithData)} would lose all rows if it is ${theActive}`,
    advice: `Bring ${formatNodes(replicasWithData)} back first.`,
  };
}

/**
 * Lists the unresponsive replicas that may still hold writes. A server that is paused or hangs still has its memory. A
 * server that has exited counts unless it is known to start empty.
 */
async function listReplicasWithData(
  operator: Operator,
  { database }: Start,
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
