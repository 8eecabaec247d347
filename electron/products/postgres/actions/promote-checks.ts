import { LabError } from '../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { actionRemedy, quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { Operator, Step } from '../../../core/steps/step.ts';
import { formatWalPosition } from '../observe/wal-position.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import type { GuardedChange } from '../../../core/recipes/guard/changes.ts';
import type { ReplicaComparer } from '../../../core/recipes/guard/replica-comparer.ts';
import { runGuard } from '../../../core/recipes/guard/guard.ts';
import { getActionConsent } from '../../../core/recipes/losses.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import { asPostgres, rewindCommand, startServer, stopServer } from '../commands.ts';
import { describeCommitLoss, readWalState, readStoppedWalState } from '../replicas/compare.ts';
import { endsBeforeFork, computeFork, getCurrentTimeline, type WalState } from '../replicas/history.ts';
import { awaitWalCatchUp, postgresReplicaComparer } from '../replicas/replica-comparer.ts';
import { queryWalState } from '../replicas/read-wal-state.ts';
import { getPostgresHost } from '../server-state.ts';
import { findReplica, respondsWithRole } from '../../../core/recipes/manual-promotion.ts';
import { checkReplicationLogin, ensureReplicationSlot } from './standby-steps.ts';

/** The nodes that take part in the promotion of the standby `node` (the candidate), grouped by what happens to them. */
export interface PromotionParticipants {
  readonly actionRequest: ActionRequest;
  readonly database: DatabaseView;
  readonly node: string;
  /** The primaries that respond. They are stopped. */
  readonly oldPrimaries: readonly string[];
  /** The other standbys that respond. */
  readonly standbys: readonly string[];
  /** The old primaries and standbys that can reach the new primary, and will follow it. */
  readonly futureFollowers: readonly string[];
  /** The nodes on the other side of a partition. They are not changed. */
  readonly partitionedNodes: readonly string[];
  /**
   * The partitioned nodes with a standby that has also lost its primary. They are only compared, because one of them
   * may be the better candidate.
   */
  readonly partitionedStandbys: readonly string[];
  /** The running nodes with data whose server does not respond. */
  readonly unresponsive: readonly string[];
  /** The unresponsive nodes on which a primary runs. It could resume, so it is killed. */
  readonly hungPrimaries: readonly string[];
  /** The paused nodes with a primary. The whole node is killed, because no command can run in it. */
  readonly pausedPrimaries: readonly string[];
  /** The primaries that lose their role, including those that are down. */
  readonly demotedPrimaries: readonly string[];
}

/**
 * Returns the first check of a promotion, which runs before anything is stopped.
 * 1. The guard compares the write-ahead log (WAL) of the candidate with that of each other replica (a source). Without
 *    `force`, it fails if commits or unlogged tables would be lost.
 * 2. If a primary still works, the candidate must not be read-only.
 * 3. Each old primary that will follow the candidate must be able to log in to it.
 */
export function checkCandidateStep(promotion: PromotionParticipants): Step {
  const {
    actionRequest,
    database,
    node,
    oldPrimaries,
    standbys,
    futureFollowers,
    unresponsive,
    partitionedStandbys,
    demotedPrimaries,
  } = promotion;
  const sources = [...oldPrimaries, ...standbys, ...partitionedStandbys, ...unresponsive];
  const changes = [
    ...sources.map((source): GuardedChange => ({ does: 'replace', database, source, survivor: node })),
    ...demotedPrimaries.map((one): GuardedChange => ({ does: 'demote', database, node: one })),
  ];
  const isCandidateReceiving = oldPrimaries.length > 0 && findReplica(database, node)?.sync?.connected === true;
  return procedureStep('compare', `Check that ${node} has every write`, async (operator) => {
    const statesByNode = new Map<string, WalState | null>();
    const skippedSources: string[] = [];
    // The guard calls this for each source. It returns a description of the commits that the candidate lacks, or null.
    const findMissingWrites: ReplicaComparer['findMissingWrites'] = async (_operator, { source }) => {
      const replicaState = await readWalState(operator, database, source);
      statesByNode.set(source, replicaState);
      // The source's WAL may still be in transit if the source is a running primary, or a standby that is ahead for a
      // moment while clients write. Let the candidate catch up first then.
      const mayBeInTransit = oldPrimaries.includes(source) || (isCandidateReceiving && standbys.includes(source));
      const candidateState = await awaitWalCatchUp(operator, node, mayBeInTransit ? replicaState : null);
      const shouldSkip = unresponsive.includes(source) && isLeftBehind(replicaState, candidateState);
      if (!shouldSkip) return describeCommitLoss(operator, source, replicaState, candidateState);
      skippedSources.push(source);
      return null;
    };
    const acceptedLosses = await runGuard(operator, {
      changes,
      comparer: { ...postgresReplicaComparer, findMissingWrites },
      consent: getActionConsent('promote', actionRequest),
      // The advice for a refusal, given the changes that would lose data.
      advice: (losingChanges) =>
        describeAlternative(
          promotion,
          losingChanges.flatMap((one) => (one.does === 'replace' ? (statesByNode.get(one.source) ?? []) : [])),
        ),
    });
    // `acceptedLosses` above describes the losses that the user has accepted with `force`, and is null if nothing is
    // lost.
    if (oldPrimaries.length > 0) await refuseReadOnly(operator, actionRequest, node);
    for (const oldPrimary of oldPrimaries.filter((one) => futureFollowers.includes(one)))
      await checkReplicationLogin(operator, oldPrimary, node, getPostgresHost(actionRequest, node));
    const compared = sources.filter((other) => !skippedSources.includes(other));
    const { end } = await queryWalState(operator, node);
    const comparedClause = compared.length === 0 ? '' : `, and lacks no commit of ${formatList(compared)}`;
    const summary = `${node} is at ${formatWalPosition(end)}${comparedClause}.`;
    const skippedNote =
      skippedSources.length === 0 ? '' : ` Not compared, and not erased: ${formatList(skippedSources)}.`;
    return `${acceptedLosses ?? summary}${skippedNote}`;
  });
}

/**
 * @throws LabError 'input/invalid' if the candidate is configured as read-only, so that a working primary would be
 *   stopped for one that accepts no writes
 */
async function refuseReadOnly(operator: Operator, actionRequest: ActionRequest, node: string): Promise<void> {
  const setting = 'default_transaction_read_only';
  const query = `SELECT setting FROM pg_settings WHERE name = '${setting}' AND source = 'configuration file'`;
  const { force, howToForce } = getActionConsent('promote', actionRequest);
  if (force || (await operator.run(asPostgres(node, 'psql', '-XAtc', query))) !== 'on') return;
  throw new LabError('input/invalid', `${node} has ${setting} = on, so it would refuse writes as the primary.`, {
    fix: `Turn it off there first. To promote it as it is: ${howToForce}`,
  });
}

/**
 * Whether a replica is unreadable or on an older timeline than the candidate, i.e. left behind by an earlier promotion.
 * Such a replica is neither compared nor erased.
 */
const isLeftBehind = (replicaState: WalState | null, candidateState: WalState): boolean =>
  replicaState === null || getCurrentTimeline(replicaState) < getCurrentTimeline(candidateState);

/** Describes how to keep the writes of the replicas that are ahead of the candidate, or returns null if none is. */
function describeAlternative(
  { actionRequest, database, node, hungPrimaries }: PromotionParticipants,
  ahead: readonly WalState[],
): string | null {
  const quoteAction = (action: string, on: string) =>
    `${quoteRemedy(actionRequest.request.name, actionRemedy(action, on))}.`;
  const getEnd = ({ end }: WalState) => end ?? 0n;
  // Prefer a primary, and then the replica with the most WAL.
  const [bestReplica] = ahead.toSorted(
    (a, b) => Number(b.isPrimary) - Number(a.isPrimary) || Number(getEnd(b) - getEnd(a)),
  );
  if (bestReplica === undefined) return null;
  if (hungPrimaries.includes(bestReplica.node))
    return `Bring back the server of ${bestReplica.node}: ${quoteRemedy(actionRequest.request.name, { do: 'restart', nodes: [bestReplica.node] })}.`;
  if (!respondsWithRole(database, bestReplica.node))
    return `Bring back the server of ${bestReplica.node}: ${quoteAction('start-server', bestReplica.node)}`;
  return bestReplica.isPrimary
    ? `${bestReplica.node} stays the primary. Let ${node} replicate from it first.`
    : `Promote ${bestReplica.node} instead: ${quoteAction('promote', bestReplica.node)}`;
}

/**
 * Returns the step that repeats the comparison after the old primaries have stopped. They accepted writes until then,
 * so only now are their WAL positions final.
 */
export function recheckCandidateStep({
  actionRequest,
  database,
  node,
  oldPrimaries,
  hungPrimaries,
}: PromotionParticipants): Step {
  const stoppedPrimaries = [...oldPrimaries, ...hungPrimaries];
  const findMissingWrites: ReplicaComparer['findMissingWrites'] = async (operator, { source }) => {
    const replicaState = await readStoppedWalState(operator, source);
    const candidateState = await awaitWalCatchUp(operator, node, replicaState);
    return hungPrimaries.includes(source) && isLeftBehind(replicaState, candidateState)
      ? null
      : describeCommitLoss(operator, source, replicaState, candidateState);
  };
  return procedureStep('compare-again', `Check that ${node} has the last writes`, async (operator) => {
    const acceptedLosses = await runGuard(operator, {
      changes: stoppedPrimaries.map((source) => ({ does: 'replace', database, source, survivor: node })),
      comparer: { findMissingWrites },
      consent: getActionConsent('promote', actionRequest),
      advice: `Let ${node} replicate from ${formatList(stoppedPrimaries)} first.`,
    });
    return (
      acceptedLosses ??
      `${node} has everything until the ${hungPrimaries.length === 0 ? 'shutdown' : 'end'} of ${formatList(stoppedPrimaries)}.`
    );
  });
}

/**
 * Returns the step after the promotion that lets the other servers follow the new primary. It creates missing
 * replication slots. It also rewinds each standby that has WAL beyond the fork, the point at which the new primary's
 * history diverges from the standby's.
 */
export function unblockFollowersStep({
  actionRequest,
  database,
  node,
  standbys,
  futureFollowers,
}: PromotionParticipants): Step {
  return procedureStep('unblock', `Check that ${formatList(futureFollowers)} can follow`, async (operator) => {
    const results: string[] = [];
    for (const follower of futureFollowers) {
      const slot = await ensureReplicationSlot(operator, follower, node);
      if (slot !== null) results.push(`${follower} has its slot ${slot}.`);
      if (!standbys.includes(follower)) continue;
      const replicaState = await queryWalState(operator, follower);
      const candidateState = await queryWalState(operator, node);
      const fork = computeFork(replicaState, candidateState);
      // If the standby has nothing that the new primary lacks, it can follow without a rewind.
      if (fork !== null && endsBeforeFork(replicaState, fork)) continue;
      await runGuard(operator, {
        changes: [{ does: 'replace', database, source: follower, survivor: node }],
        comparer: { findMissingWrites: () => describeCommitLoss(operator, follower, replicaState, candidateState) },
        consent: getActionConsent('rejoin', { ...actionRequest, node: follower }),
        advice: `${node} is the primary now. Save them first.`,
      });
      for (const command of [
        stopServer(follower),
        rewindCommand(follower, getPostgresHost(actionRequest, node)),
        startServer(follower),
      ])
        await operator.run(command);
      results.push(`${follower} was ahead of ${node}, and was rewound.`);
    }
    return results.join(' ');
  });
}
