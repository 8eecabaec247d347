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
  readonly following: readonly string[];
  /** The nodes on the other side of a partition. They are not changed. */
  readonly partitioned: readonly string[];
  /**
   * The partitioned nodes with a standby that has also lost its primary. They are only compared, because one of them
   * may be the better candidate.
   */
  readonly partitionedStandbys: readonly string[];
  /** The running nodes with data whose server does not respond. */
  readonly unresponsive: readonly string[];
  /** The unresponsive nodes on which a primary runs. It could resume, so it is killed. */
  readonly hung: readonly string[];
  /** The paused nodes with a primary. The whole node is killed, because no command can run in it. */
  readonly paused: readonly string[];
  /** The primaries that lose their role, including those that are down. */
  readonly demoted: readonly string[];
}

/**
 * Returns the first check of a promotion, which runs before anything is stopped. It compares the write-ahead log (WAL)
 * of the candidate with that of each other replica (a source). Without `force`, it fails if commits or unlogged tables
 * would be lost.
 */
export function checkCandidateStep(promotion: PromotionParticipants): Step {
  const {
    actionRequest,
    database,
    node,
    oldPrimaries,
    standbys,
    following,
    unresponsive,
    partitionedStandbys,
    demoted,
  } = promotion;
  const sources = [...oldPrimaries, ...standbys, ...partitionedStandbys, ...unresponsive];
  const changes = [
    ...sources.map((source): GuardedChange => ({ does: 'replace', database, source, survivor: node })),
    ...demoted.map((one): GuardedChange => ({ does: 'demote', database, node: one })),
  ];
  const isCandidateReceiving = oldPrimaries.length > 0 && findReplica(database, node)?.sync?.connected === true;
  return procedureStep('compare', `Check that ${node} has every write`, async (operator) => {
    const statesByNode = new Map<string, WalState | null>();
    const skipped: string[] = [];
    const findMissingWrites: ReplicaComparer['findMissingWrites'] = async (_operator, { source }) => {
      const replicaState = await readWalState(operator, database, source);
      statesByNode.set(source, replicaState);
      // The source's WAL may still be in transit if the source is a running primary, or a standby that is ahead for a
      // moment while clients write. Let the candidate catch up first then.
      const mayBeInTransit = oldPrimaries.includes(source) || (isCandidateReceiving && standbys.includes(source));
      const candidateState = await awaitWalCatchUp(operator, node, mayBeInTransit ? replicaState : null);
      const shouldSkip = unresponsive.includes(source) && isLeftBehind(replicaState, candidateState);
      if (!shouldSkip) return describeCommitLoss(operator, source, replicaState, candidateState);
      skipped.push(source);
      return null;
    };
    const acceptedLosses = await runGuard(operator, {
      changes,
      copies: { ...postgresReplicaComparer, findMissingWrites },
      consent: getActionConsent('promote', actionRequest),
      // The advice for a refusal, given the changes that would lose data.
      instead: (losing) =>
        describeAlternative(
          promotion,
          losing.flatMap((one) => (one.does === 'replace' ? (statesByNode.get(one.source) ?? []) : [])),
        ),
    });
    if (oldPrimaries.length > 0) await refuseReadOnly(operator, actionRequest, node);
    for (const other of oldPrimaries.filter((one) => following.includes(one)))
      await checkReplicationLogin(operator, other, node, getPostgresHost(actionRequest, node));
    const compared = sources.filter((other) => !skipped.includes(other));
    const { end } = await queryWalState(operator, node);
    const comparedClause = compared.length === 0 ? '' : `, and lacks no commit of ${formatList(compared)}`;
    const summary = `${node} is at ${formatWalPosition(end)}${comparedClause}.`;
    const skippedNote = skipped.length === 0 ? '' : ` Not compared, and not erased: ${formatList(skipped)}.`;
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
  { actionRequest, database, node, hung }: PromotionParticipants,
  ahead: readonly WalState[],
): string | null {
  const command = (action: string, on: string) =>
    `${quoteRemedy(actionRequest.request.name, actionRemedy(action, on))}.`;
  const getEnd = ({ end }: WalState) => end ?? 0n;
  // Prefer a primary, and then the replica with the most WAL.
  const [best] = ahead.toSorted((a, b) => Number(b.isPrimary) - Number(a.isPrimary) || Number(getEnd(b) - getEnd(a)));
  if (best === undefined) return null;
  if (hung.includes(best.node))
    return `Bring back the server of ${best.node}: ${quoteRemedy(actionRequest.request.name, { do: 'restart', nodes: [best.node] })}.`;
  if (!respondsWithRole(database, best.node))
    return `Bring back the server of ${best.node}: ${command('start-server', best.node)}`;
  return best.isPrimary
    ? `${best.node} stays the primary. Let ${node} replicate from it first.`
    : `Promote ${best.node} instead: ${command('promote', best.node)}`;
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
  hung,
}: PromotionParticipants): Step {
  const stoppedPrimaries = [...oldPrimaries, ...hung];
  const findMissingWrites: ReplicaComparer['findMissingWrites'] = async (operator, { source }) => {
    const replicaState = await readStoppedWalState(operator, source);
    const candidateState = await awaitWalCatchUp(operator, node, replicaState);
    return hung.includes(source) && isLeftBehind(replicaState, candidateState)
      ? null
      : describeCommitLoss(operator, source, replicaState, candidateState);
  };
  return procedureStep('compare-again', `Check that ${node} has the last writes`, async (operator) => {
    const acceptedLosses = await runGuard(operator, {
      changes: stoppedPrimaries.map((source) => ({ does: 'replace', database, source, survivor: node })),
      copies: { findMissingWrites },
      consent: getActionConsent('promote', actionRequest),
      instead: `Let ${node} replicate from ${formatList(stoppedPrimaries)} first.`,
    });
    return (
      acceptedLosses ??
      `${node} has everything until the ${hung.length === 0 ? 'shutdown' : 'end'} of ${formatList(stoppedPrimaries)}.`
    );
  });
}

/**
 * Returns the step after the promotion that removes what would keep the others from following: it creates missing
 * replication slots, and rewinds standbys that are ahead of the new primary.
 */
export function unblockFollowersStep({
  actionRequest,
  database,
  node,
  standbys,
  following,
}: PromotionParticipants): Step {
  return procedureStep('unblock', `Check that ${formatList(following)} can follow`, async (operator) => {
    const results: string[] = [];
    for (const other of following) {
      const slot = await ensureReplicationSlot(operator, other, node);
      if (slot !== null) results.push(`${other} has its slot ${slot}.`);
      if (!standbys.includes(other)) continue;
      const replicaState = await queryWalState(operator, other);
      const candidateState = await queryWalState(operator, node);
      const fork = computeFork(replicaState, candidateState);
      // The standby has nothing that the new primary lacks, so it can follow without a rewind.
      if (fork !== null && endsBeforeFork(replicaState, fork)) continue;
      await runGuard(operator, {
        changes: [{ does: 'replace', database, source: other, survivor: node }],
        copies: { findMissingWrites: () => describeCommitLoss(operator, other, replicaState, candidateState) },
        consent: getActionConsent('rejoin', { ...actionRequest, node: other }),
        instead: `${node} is the primary now. Save them first.`,
      });
      for (const command of [
        stopServer(other),
        rewindCommand(other, getPostgresHost(actionRequest, node)),
        startServer(other),
      ])
        await operator.run(command);
      results.push(`${other} was ahead of ${node}, and was rewound.`);
    }
    return results.join(' ');
  });
}
