import { LabError } from '../../../../shared/errors.ts';
import type { ReplicaKind } from '../../../../shared/model/replica.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { runGuard } from '../../../core/recipes/guard/guard.ts';
import { getActionConsent } from '../../../core/recipes/losses.ts';
import { describeCommitLoss } from '../replicas/compare.ts';
import { postgresReplicaComparer } from '../replicas/replica-comparer.ts';
import type { WalState } from '../replicas/history.ts';
import { queryWalState, type LiveWalState } from '../replicas/read-wal-state.ts';
import { hasOnlyTestWrites } from '../replicas/test-writes.ts';
import { findRewindObstacle } from './replace-data.ts';
import { hasOnlyTestRows } from '../../../core/recipes/guard/test-rows.ts';
import { computeDataDigest, hasOnlyAnalyzed, mayHaveWrittenSinceFork } from '../user-data.ts';
import { type Rejoin, quoteCopyCommand } from './rejoin-context.ts';

/** What a {@link LossCheck} has found, as input for the guard. */
interface LossFindings {
  /** Describes the node's extra commits, or is null if it has none. */
  readonly extraCommitsText: string | null;
  /** Whether the guard also looks for unlogged tables, which a primary loses when it is demoted. */
  readonly checksUnloggedTables: boolean;
  /** Whether the command that a refusal suggests must copy everything. */
  readonly needsFullCopy: boolean;
  /** Whether the safe return has left the server running as a standby, which a refusal mentions. */
  readonly hasReturnedAsStandby: boolean;
}

/**
 * Checks that a rejoin loses no data, unless the user forces it. *Extra commits* are those that the node has and the
 * primary lacks. They are *harmless* if they change no user data, e.g. those of test clients. One rejoin can run the
 * check several times, and later checks build on the earlier ones. Each returns the result text of its step.
 */
export class LossCheck {
  /** Why `pg_rewind` could not repair the node, as far as the check before the stop has found. */
  rewindObstacle: string | null = null;
  /**
   * The description of the extra commits that were found harmless. It includes their number, so it stops matching after
   * any further commit.
   */
  #harmlessCommitsText: string | null = null;
  /** The state of the node's write-ahead log (WAL) when the node last had nothing to lose. */
  #lastSafeState: WalState | null = null;

  constructor(private readonly rejoin: Rejoin) {}

  /**
   * Checks the node before the rejoin stops its server. Also fails if only `pg_rewind` may repair it, but could not.
   * @param replicaState null if the node's data cannot be read
   * @param currentKind the state of the node's replica at the time of this check
   */
  async runBeforeStop(
    operator: Operator,
    replicaState: WalState | null,
    currentKind: ReplicaKind | undefined,
  ): Promise<string> {
    const { node, primary, safeReturn, isUnresponsive, usesBaseBackup } = this.rejoin;
    const primaryState = await queryWalState(operator, primary);
    const extraCommitsText = await describeCommitLoss(operator, node, replicaState, primaryState);
    if (extraCommitsText !== null && (await this.#areExtraCommitsHarmless(operator, replicaState, primaryState)))
      this.#harmlessCommitsText = extraCommitsText;
    if (this.#hasNothingToLose(extraCommitsText)) this.#lastSafeState = replicaState;
    const rewindObstacle = usesBaseBackup ? null : await findRewindObstacle(operator, replicaState, primaryState);
    // The role of an unresponsive server is unknown, unless a safe return has settled it.
    const mayStillBePrimary = currentKind === 'active' || (isUnresponsive && safeReturn === null);
    const resultText = await this.#runGuard(operator, {
      extraCommitsText,
      checksUnloggedTables: mayStillBePrimary,
      needsFullCopy: usesBaseBackup || rewindObstacle !== null,
      hasReturnedAsStandby: safeReturn !== null && currentKind === 'standby',
    });
    this.rewindObstacle = rewindObstacle;
    if (rewindObstacle !== null && !this.rejoin.mayCopyInstead)
      throw new LabError('input/invalid', `pg_rewind cannot repair ${node}: ${rewindObstacle}.`, {
        fix: quoteCopyCommand(this.rejoin),
      });
    return resultText;
  }

  /** Checks the node again after its server has stopped, for the commits that it made since the previous check. */
  async runAfterStop(operator: Operator, replicaState: WalState | null): Promise<string> {
    const { node, primary, usesBaseBackup } = this.rejoin;
    const primaryState = await queryWalState(operator, primary);
    const extraCommitsText = await describeCommitLoss(operator, node, replicaState, primaryState);
    if (this.#hasNothingToLose(extraCommitsText)) this.#lastSafeState = replicaState;
    // Autovacuum may have committed an ANALYZE since the previous check, which is harmless too.
    else if (await hasOnlyAnalyzed(operator, this.#lastSafeState, replicaState))
      this.#harmlessCommitsText = extraCommitsText;
    return this.#runGuard(operator, {
      extraCommitsText,
      checksUnloggedTables: false,
      needsFullCopy: usesBaseBackup,
      hasReturnedAsStandby: false,
    });
  }

  #hasNothingToLose(extraCommitsText: string | null): boolean {
    return extraCommitsText === null || extraCommitsText === this.#harmlessCommitsText;
  }

  /**
   * Whether the node's log only has writes of test clients since its history forked from the primary's. If it has more,
   * it must have changed no user table, and both must have the same data apart from the rows of test clients. That
   * takes queries, so it is false for a stopped server.
   */
  async #areExtraCommitsHarmless(
    operator: Operator,
    replicaState: WalState | null,
    primaryState: LiveWalState,
  ): Promise<boolean> {
    const { node, primary, kindAfterReturn } = this.rejoin;
    if (kindAfterReturn === 'stopped') return false;
    const pair = { source: node, survivor: primary };
    if (await hasOnlyTestWrites(operator, pair)) return true;
    if (await mayHaveWrittenSinceFork(operator, replicaState, primaryState)) return false;
    return (await hasOnlyTestRows(computeDataDigest, operator, pair, /* digestBeforeFault */ null)) === true;
  }

  /** Runs the guard, which throws if data would be lost without `force`. Returns the result text of the step. */
  async #runGuard(operator: Operator, findings: LossFindings): Promise<string> {
    const { actionRequest, database, node, primary, isUnresponsive } = this.rejoin;
    const { extraCommitsText, checksUnloggedTables, needsFullCopy, hasReturnedAsStandby } = findings;
    const demotion = { kind: 'demote', database, node } as const;
    const readOnlyNote = hasReturnedAsStandby ? `${node} runs again, and can only be read. ` : '';
    const acceptedLosses = await runGuard(operator, {
      changes: [
        { kind: 'replace', database, source: node, survivor: primary },
        ...(checksUnloggedTables ? [demotion] : []),
      ],
      comparer: {
        ...postgresReplicaComparer,
        // The commits have been compared already, so the guard only gets the result.
        findMissingWrites: () => Promise.resolve(this.#hasNothingToLose(extraCommitsText) ? null : extraCommitsText),
      },
      consent: getActionConsent('rejoin', actionRequest, needsFullCopy ? { how: 'copy' } : {}),
      // A refusal advises a dump, unless it concerns unlogged tables on a server that `pg_dump` cannot reach.
      advice: (losingChanges) =>
        isUnresponsive && losingChanges.includes(demotion)
          ? null
          : `${readOnlyNote}Save them first, e.g. with \`pg_dump\` on ${node}.`,
    });
    const whatPrimaryHas =
      extraCommitsText === null ? `every commit of ${node}` : `all data of ${node}, apart from rows of test clients`;
    return acceptedLosses ?? `${primary} has ${whatPrimaryHas}.`;
  }
}
