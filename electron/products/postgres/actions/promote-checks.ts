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
import { asPostgres, rewindCommand, stopPostgresCommand } from '../commands.ts';
import { describeCommitLoss, readWalState, readStoppedWalState } from '../replicas/compare.ts';
import { endsBeforeFork, computeFork, getCurrentTimeline, type WalState } from '../replicas/history.ts';
import { awaitWalCatchUp, postgresReplicaComparer } from '../replicas/replica-comparer.ts';
import { queryWalState } from '../replicas/read-wal-state.ts';
import { findReplica, respondsWithRole } from '../../../core/recipes/manual-promotion.ts';
import { checkReplicationLogin } from './standby-steps.ts';
import { restartAsStandbyCommands } from '../standby-settings.ts';
import { locateServer } from '../server-state.ts';

/** The nodes that take part in the promotion of a standby (the candidate), grouped by what happens to them. */
export interface PromotionParticipants {
  readonly actionRequest: ActionRequest;
  readonly database: DatabaseView;
  readonly candidate: string;
  /** The primaries that respond. The promotion stops them. */
  readonly oldPrimaries: readonly string[];
  /** The other standbys that respond. */
  readonly standbys: readonly string[];
  /** The old primaries and standbys that can reach the new primary, and will follow it. */
  readonly futureFollowers: readonly string[];
  /** The nodes on the other side of a partition. They are not changed. */
  readonly partitionedNodes: readonly string[];
  /**
   * The partitioned nodes with a standby that has lost its primary, like the candidate. They are compared with the
   * candidate, because one of them may be ahead of it.
   */
  readonly partitionedStandbys: readonly string[];
  /** The running nodes with data whose server does not respond. */
  readonly unresponsiveNodes: readonly string[];
  /** The unresponsive nodes on which a primary runs. That primary could resume, so the promotion kills it. */
  readonly hungPrimaries: readonly string[];
  /** The paused nodes with a primary. The promotion kills the whole node, because no command can run in it. */
  readonly pausedPrimaries: readonly string[];
  /** The primaries that lose their role, including those that are down. */
  readonly demotedPrimaries: readonly string[];
}

/**
 * Returns the first check of a promotion, which runs before anything is stopped.
 * 1. The guard compares the WAL of the candidate with that of each other replica. Without `force`, it fails if commits
 *    or unlogged tables would be lost.
 * 2. If a primary still works, the candidate must not be read-only.
 * 3. Each old primary that will follow the candidate must be able to log in to the candidate.
 */
export function checkCandidateStep(promotion: PromotionParticipants): Step {
  const { actionRequest, candidate, oldPrimaries, standbys, futureFollowers, unresponsiveNodes, partitionedStandbys } =
    promotion;
  const otherReplicas = [...oldPrimaries, ...standbys, ...partitionedStandbys, ...unresponsiveNodes];
  return procedureStep('compare', `Check that ${candidate} has every write`, async (operator) => {
    const { acceptedLosses, skippedReplicas } = await compareWithCandidate(operator, promotion, otherReplicas);
    if (oldPrimaries.length > 0) await refuseReadOnly(operator, actionRequest, candidate);
    for (const oldPrimary of oldPrimaries.filter((one) => futureFollowers.includes(one)))
      await checkReplicationLogin(operator, oldPrimary, locateServer(actionRequest, candidate));
    const comparedReplicas = otherReplicas.filter((other) => !skippedReplicas.includes(other));
    const summary = await describeCandidatePosition(operator, candidate, comparedReplicas);
    const skippedNote =
      skippedReplicas.length === 0 ? '' : ` Not compared, and not erased: ${formatList(skippedReplicas)}.`;
    return `${acceptedLosses ?? summary}${skippedNote}`;
  });
}

interface CandidateComparison {
  /** Describes the losses that the user has accepted with `force`. Null if nothing is lost. */
  readonly acceptedLosses: string | null;
  /** The unresponsive replicas that were not compared, see {@link isLeftBehind}. */
  readonly skippedReplicas: readonly string[];
}

/**
 * Runs the guard on the changes that the promotion makes: the data of each other replica (`source`) is replaced by that
 * of the candidate (`survivor`), and the old primaries are demoted, which empties their unlogged tables.
 */
async function compareWithCandidate(
  operator: Operator,
  promotion: PromotionParticipants,
  otherReplicas: readonly string[],
): Promise<CandidateComparison> {
  const { actionRequest, database, candidate, unresponsiveNodes, demotedPrimaries } = promotion;
  const changes = [
    ...otherReplicas.map((source): GuardedChange => ({ kind: 'replace', database, source, survivor: candidate })),
    ...demotedPrimaries.map((one): GuardedChange => ({ kind: 'demote', database, node: one })),
  ];
  // The guard calls `findMissingWrites` for each other replica, which fills these two collections.
  const walStateByNode = new Map<string, WalState | null>();
  const skippedReplicas: string[] = [];
  const findMissingWrites: ReplicaComparer['findMissingWrites'] = async (_operator, { source }) => {
    const replicaState = await readWalState(operator, database, source);
    walStateByNode.set(source, replicaState);
    // Without a target, this reads the candidate's state at once.
    const catchUpTarget = canCandidateCatchUp(promotion, source) ? replicaState : null;
    const candidateState = await awaitWalCatchUp(operator, candidate, catchUpTarget);
    const shouldSkip = unresponsiveNodes.includes(source) && isLeftBehind(replicaState, candidateState);
    if (!shouldSkip) return describeCommitLoss(operator, source, replicaState, candidateState);
    skippedReplicas.push(source);
    return null;
  };
  const acceptedLosses = await runGuard(operator, {
    changes,
    comparer: { ...postgresReplicaComparer, findMissingWrites },
    consent: getActionConsent('promote', actionRequest),
    advice: (changesThatLoseData) => {
      // A replica whose replacement loses data is ahead of the candidate.
      const replicasAhead = changesThatLoseData.flatMap((change) =>
        change.kind === 'replace' ? (walStateByNode.get(change.source) ?? []) : [],
      );
      return describeHowToKeepWrites(promotion, replicasAhead);
    },
  });
  return { acceptedLosses, skippedReplicas };
}

/**
 * Whether the replica on a node may be ahead of the candidate only for a moment, so that it is worth waiting. That is
 * true of a running primary, and of a standby while the candidate still receives WAL.
 */
function canCandidateCatchUp(
  { database, candidate, oldPrimaries, standbys }: PromotionParticipants,
  node: string,
): boolean {
  const isCandidateReceiving = oldPrimaries.length > 0 && findReplica(database, candidate)?.sync?.connected === true;
  return oldPrimaries.includes(node) || (isCandidateReceiving && standbys.includes(node));
}

/** Returns e.g. `node-2 is at 0/3000148, and lacks no commit of node-1 and node-3.` */
async function describeCandidatePosition(
  operator: Operator,
  candidate: string,
  comparedReplicas: readonly string[],
): Promise<string> {
  const { endPosition } = await queryWalState(operator, candidate);
  const comparedClause =
    comparedReplicas.length === 0 ? '' : `, and lacks no commit of ${formatList(comparedReplicas)}`;
  return `${candidate} is at ${formatWalPosition(endPosition)}${comparedClause}.`;
}

/**
 * Prevents a working primary from being stopped in favour of one that accepts no writes.
 * @throws LabError 'input/invalid' if the candidate is configured as read-only, unless `force` is set
 */
async function refuseReadOnly(operator: Operator, actionRequest: ActionRequest, candidate: string): Promise<void> {
  const setting = 'default_transaction_read_only';
  const query = `SELECT setting FROM pg_settings WHERE name = '${setting}' AND source = 'configuration file'`;
  const { force, howToForce } = getActionConsent('promote', actionRequest);
  if (force) return;
  const isReadOnly = (await operator.run(asPostgres(candidate, 'psql', '-XAtc', query))) === 'on';
  if (!isReadOnly) return;
  throw new LabError('input/invalid', `${candidate} has ${setting} = on, so it would refuse writes as the primary.`, {
    fix: `Turn it off there first. To promote it as it is: ${howToForce}`,
  });
}

/**
 * Whether a replica's WAL is unreadable (null), or on an older timeline than the candidate's, because an earlier
 * promotion has left it behind. If such a replica does not respond, it is neither compared nor erased.
 */
const isLeftBehind = (replicaState: WalState | null, candidateState: WalState): boolean =>
  replicaState === null || getCurrentTimeline(replicaState) < getCurrentTimeline(candidateState);

/** Describes how to keep the writes of the replicas that are ahead of the candidate, or returns null if none is. */
function describeHowToKeepWrites(
  { actionRequest, database, candidate, hungPrimaries }: PromotionParticipants,
  replicasAhead: readonly WalState[],
): string | null {
  const quoteAction = (action: string, targetNode: string) =>
    `${quoteRemedy(actionRequest.request.name, actionRemedy(action, targetNode))}.`;
  const getWalEnd = ({ endPosition }: WalState) => endPosition ?? 0n;
  // Prefer a primary, and then the replica with the most WAL.
  const [bestReplica] = replicasAhead.toSorted(
    (a, b) => Number(b.isPrimary) - Number(a.isPrimary) || Number(getWalEnd(b) - getWalEnd(a)),
  );
  if (bestReplica === undefined) return null;
  if (hungPrimaries.includes(bestReplica.node))
    return `Bring back the server of ${bestReplica.node}: ${quoteRemedy(actionRequest.request.name, { do: 'restart', nodes: [bestReplica.node] })}.`;
  if (!respondsWithRole(database, bestReplica.node))
    return `Bring back the server of ${bestReplica.node}: ${quoteAction('start-server', bestReplica.node)}`;
  return bestReplica.isPrimary
    ? `${bestReplica.node} stays the primary. Let ${candidate} replicate from it first.`
    : `Promote ${bestReplica.node} instead: ${quoteAction('promote', bestReplica.node)}`;
}

/**
 * Returns the step that repeats the comparison after the old primaries have stopped. They accepted writes until then,
 * so only now are their WAL positions final.
 */
export function recheckCandidateStep({
  actionRequest,
  database,
  candidate,
  oldPrimaries,
  hungPrimaries,
}: PromotionParticipants): Step {
  const stoppedPrimaries = [...oldPrimaries, ...hungPrimaries];
  const findMissingWrites: ReplicaComparer['findMissingWrites'] = async (operator, { source }) => {
    const replicaState = await readStoppedWalState(operator, source);
    const candidateState = await awaitWalCatchUp(operator, candidate, replicaState);
    const shouldSkip = hungPrimaries.includes(source) && isLeftBehind(replicaState, candidateState);
    return shouldSkip ? null : describeCommitLoss(operator, source, replicaState, candidateState);
  };
  return procedureStep('compare-again', `Check that ${candidate} has the last writes`, async (operator) => {
    const acceptedLosses = await runGuard(operator, {
      changes: stoppedPrimaries.map((source) => ({ kind: 'replace', database, source, survivor: candidate })),
      comparer: { findMissingWrites },
      consent: getActionConsent('promote', actionRequest),
      advice: `Let ${candidate} replicate from ${formatList(stoppedPrimaries)} first.`,
    });
    return (
      acceptedLosses ??
      `${candidate} has everything until the ${hungPrimaries.length === 0 ? 'shutdown' : 'end'} of ${formatList(stoppedPrimaries)}.`
    );
  });
}

/**
 * Returns the step after the promotion that rewinds each standby that has WAL beyond the fork, the point at which the
 * new primary's history diverges from the standby's.
 */
export function unblockFollowersStep({
  actionRequest,
  database,
  candidate: newPrimary,
  standbys,
  futureFollowers,
}: PromotionParticipants): Step {
  return procedureStep('unblock', `Check that ${formatList(futureFollowers)} can follow`, async (operator) => {
    const summaryLines: string[] = [];
    for (const follower of futureFollowers) {
      // A follower is a standby or an old primary. Only standbys are rewound in this step.
      if (!standbys.includes(follower)) continue;
      const replicaState = await queryWalState(operator, follower);
      const primaryState = await queryWalState(operator, newPrimary);
      const fork = computeFork(replicaState, primaryState);
      // If the standby has nothing that the new primary lacks, it can follow without a rewind.
      if (fork !== null && endsBeforeFork(replicaState, fork)) continue;
      await runGuard(operator, {
        changes: [{ kind: 'replace', database, source: follower, survivor: newPrimary }],
        comparer: { findMissingWrites: () => describeCommitLoss(operator, follower, replicaState, primaryState) },
        consent: getActionConsent('rejoin', { ...actionRequest, node: follower }),
        advice: `${newPrimary} is the primary now. Save them first.`,
      });
      const [server, primary] = [locateServer(actionRequest, follower), locateServer(actionRequest, newPrimary)];
      for (const command of [
        stopPostgresCommand(follower),
        ...restartAsStandbyCommands(server, primary, rewindCommand(server, primary)),
      ])
        await operator.run(command);
      summaryLines.push(`${follower} was ahead of ${newPrimary}, and was rewound.`);
    }
    return summaryLines.join(' ');
  });
}
