import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { getReplicationStatus, listPromotableReplicas } from '../../../../shared/verdict/activity.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { willReturnAsPrimary } from '../../../../shared/verdict/second-primary.ts';
import type { Operator } from '../../steps/step.ts';
import type { GuardedChangeOfKind } from './changes.ts';
import type { ReplicaComparer, DataLoss } from './replica-comparer.ts';

type Promotion = GuardedChangeOfKind<'promote'>;

/**
 * Returns the data that would be lost if another replica became the primary. A *candidate* is a replica that may be
 * promoted. If the change names a node (`requestedNode`), that is the only candidate. Otherwise a failover manager or
 * an administrator will choose, and every promotable replica is one. There are three kinds of loss:
 * 1. Writes that a candidate lacks.
 * 2. Data that the old primary never replicates, such as unlogged tables.
 * 3. The last writes of an old primary that does not respond.
 * Nothing is lost in a database with elections, because a majority only elects a server that has every acknowledged
 * write.
 */
export async function findPromotionLosses(
  operator: Operator,
  change: Promotion,
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  const { database, candidate: requestedNode, exceptNodes: nodesAcrossPartition = [] } = change;
  if (hasElections(database)) return [];
  const isReachable = (node: string) => !nodesAcrossPartition.includes(node);
  const reachable = database.replicas.filter(({ node }) => isReachable(node));
  // The primaries that work now, and would lose their role.
  const primaries = getTally(database).leaders.filter((node) => node !== requestedNode && isReachable(node));
  const candidates =
    requestedNode === undefined
      ? listPromotableReplicas(database)
      : reachable.filter(({ node, leads }) => node === requestedNode && leads !== true);
  if (candidates.length === 0) return [];
  // 1. Writes that a candidate lacks.
  const lossesByCandidate: (readonly DataLoss[])[] = [];
  for (const candidate of candidates)
    lossesByCandidate.push(
      await findCandidateLosses(operator, change, { candidate, reachableReplicas: reachable, primaries }, comparer),
    );
  const hasSafeCandidate = lossesByCandidate.some((candidateLosses) => candidateLosses.length === 0);
  const losses = isOneSafeCandidateEnough(change) && hasSafeCandidate ? [] : lossesByCandidate.flat();

  // 2. Data that the old primary never replicates. It is lost even if that primary does not respond.
  const hasPrimary = primaries.length > 0;
  const oldPrimaries = hasPrimary
    ? primaries
    : reachable.filter((one) => !one.answers && wasPrimary(database, one)).map(({ node }) => node);
  for (const node of oldPrimaries) {
    const unreplicated = await comparer.findUnreplicatedData?.(operator, database, node);
    if (unreplicated != null) losses.push(unreplicated);
  }

  // 3. The last writes of an old primary that does not respond.
  return hasPrimary ? losses : [...losses, ...findUnresponsivePrimaryLosses(database, reachable, candidates)];
}

/**
 * Whether a promotion is safe as soon as one candidate is. Normally all must be safe, because any can be chosen. One is
 * enough if the failover manager only promotes replicas that are in sync, unless other faults come first, as in an
 * experiment: those can take that very replica away.
 */
const isOneSafeCandidateEnough = ({ database, followsOtherFaults }: Promotion): boolean =>
  database.promotesInSync === true && followsOtherFaults !== true;

/**
 * Whether a replica that does not respond was the primary. If its role is unknown, it counts as the primary when a
 * standby still names it as its replication source.
 */
export const wasPrimary = ({ replicas }: DatabaseView, replica: Replica): boolean =>
  willReturnAsPrimary(replica) ?? replicas.some(({ sync }) => sync?.node === replica.node);

interface PromotionRoles {
  readonly candidate: Replica;
  /** The replicas on the candidate's side of any partition, which follow it afterwards. */
  readonly reachableReplicas: readonly Replica[];
  readonly primaries: readonly string[];
}

/**
 * Returns the data that would be lost if this one candidate were promoted. There are three cases:
 * - The candidate does not respond, so its writes are unknown.
 * - The candidate lacks writes of a primary, or of another standby if there is no primary.
 * - The candidate does not replicate from the primary.
 */
async function findCandidateLosses(
  operator: Operator,
  { database, candidate: requestedNode }: Promotion,
  { candidate, reachableReplicas, primaries }: PromotionRoles,
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  const { node: candidateNode } = candidate;
  const { promotedBy: failoverManager, short: databaseName } = database;
  const hasPrimary = primaries.length > 0;
  const isChosenByManager = requestedNode === undefined && failoverManager !== undefined;
  const repairAdvice = isChosenByManager
    ? `Repair the replication of ${candidateNode} first, or keep ${failoverManager} from promoting it.`
    : `Repair the replication of ${candidateNode} first.`;
  const subject = requestedNode === undefined ? `${candidateNode} could be promoted, but` : candidateNode;
  if (!candidate.answers)
    return [
      {
        description: `${subject} does not respond, so it is unknown which writes of ${databaseName} it has`,
        advice: repairAdvice,
      },
    ];
  // A standby has nothing that its primary lacks, so the other standbys are only compared if there is no primary.
  const otherStandbys = reachableReplicas
    .filter((one) => one !== candidate && one.answers && one.kind === 'standby')
    .map(({ node }) => node);
  const losses: DataLoss[] = [];
  const nodesToCompare = hasPrimary ? primaries : otherStandbys;
  for (const source of nodesToCompare) {
    const missingWrites = await comparer.findMissingWrites(operator, { database, source, survivor: candidateNode });
    if (missingWrites !== null)
      losses.push({
        description: missingWrites,
        advice: hasPrimary ? repairAdvice : `Promote the node with the most recent replica.`,
      });
  }
  // A candidate that does not replicate is unsafe even if it is up to date, because the primary keeps accepting writes.
  const notReplicatingReason = hasPrimary ? explainNotReplicating(candidate, database) : null;
  if (notReplicatingReason === null) return losses;
  const consequence = losses.length === 0 ? ', so it would lack the writes that arrive meanwhile' : '';
  return [
    { description: `${subject} does not replicate (${notReplicatingReason})${consequence}`, advice: repairAdvice },
    ...losses,
  ];
}

/** Returns why new writes are not known to reach a replica, or null if they do. */
function explainNotReplicating(replica: Replica, database: DatabaseView): string | null {
  const replication = getReplicationStatus(replica, database);
  if (replication === null) return `it is ${replica.role ?? replica.kind}`;
  if (replication.state === 'follows' || replication.state === 'behind') return null;
  return replication.reason || 'its source is unknown';
}

/**
 * Reports the last writes of an unresponsive primary as a loss if there is a failover manager (Patroni, Sentinel,
 * Pacemaker), because the manager overwrites the old primary as soon as it is back. With manual promotion nothing is
 * lost yet: the old primary is left alone until it has been compared.
 */
function findUnresponsivePrimaryLosses(
  database: DatabaseView,
  reachable: readonly Replica[],
  candidates: readonly Replica[],
): readonly DataLoss[] {
  const { promotedBy: failoverManager, short: databaseName } = database;
  const possiblePrimaries = reachable.filter(({ answers, kind, leads, silentSince }) => {
    const hasDatabase = kind !== 'none';
    const isKnownStandby = leads === false && silentSince === undefined;
    return !answers && hasDatabase && !isKnownStandby;
  });
  if (failoverManager === undefined || possiblePrimaries.length === 0) return [];
  // Any of these may be the primary. The advice names those that were last seen leading, or that a standby replicates
  // from, and all of them if there is no such clue.
  const likelyPrimaries = possiblePrimaries.filter(
    ({ node, leads }) => leads === true || reachable.some(({ sync }) => sync?.node === node),
  );
  const nodesToBringBack = (likelyPrimaries.length > 0 ? likelyPrimaries : possiblePrimaries).map(({ node }) => node);
  const candidateNames = formatList(
    candidates.map(({ node }) => node),
    'or',
  );
  // Capitalises the first letter of e.g. `the primary`, since it begins the sentence.
  const thePrimary = getRolePhrases(database).thePrimary.replace('t', 'T');
  return [
    {
      description: `${thePrimary} of ${databaseName} does not respond, so it is unknown which of its last writes ${candidateNames} lacks. ${failoverManager} erases them when it is back`,
      advice: `Bring ${formatList(nodesToBringBack)} back first.`,
    },
  ];
}
