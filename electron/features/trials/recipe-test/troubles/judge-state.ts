import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { Trouble } from '../../../../core/recipes/troubles/trouble.ts';
import { buildCheck, type CaseContext } from '../case.ts';
import { getWorstCheckResult, type CaseCheck } from '../report.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { quoteHeadline } from '../writing/faults.ts';
import { describeNodesMissingWrite } from '../writing/judge-fault.ts';
import { ConcurrentWrites } from '../../scripted/concurrent-writes.ts';
import type { RoleAssignment } from '../../scripted/role-assignment.ts';
import { formatWarningLines } from '../../scripted/judge-warnings.ts';
import { judgeClaims, judgeTroubleView, judgeWrites, outageMs } from './laws.ts';
import type { JudgedMoment } from '../moment.ts';

const durationsMs = {
  /** The interval between two writes. */
  writeInterval: 500,
  /** The time that a lab has to show a trouble, in addition to its failover time. */
  timeToShow: 60_000,
  /** How long a lab has to stay healthy for a trouble to count as harmless. */
  minHealthyObservation: 15_000,
} as const;

/** Whether the view says that clients can write, without the loss of any further node. */
const viewAllowsWrites = (view: Parameters<typeof canWrite>[0]) => canWrite(view, []).canWrite;

/** A trouble that has been staged in a lab, with the nodes that play its roles and a test client. */
export interface TroubleInLab {
  readonly trouble: Trouble;
  readonly roleAssignment: RoleAssignment;
  readonly client: CanaryClient;
}

/** Returns the headline and the warnings as lines, for the details of a check. */
export const formatShownState = ({ lab }: CanaryClient): readonly string[] => [
  `The headline is ${quoteHeadline(lab)}.`,
  ...formatWarningLines(lab.view),
];

/**
 * Writes until the lab *shows* its staged trouble, i.e. its view has the expected warning and headline. It then
 * compares the headline's colour with those writes, and checks that the last write has reached the replicas.
 * @returns the checks, and the numbers of the writes that were acknowledged once the trouble was shown
 */
export async function judgeTroubleState({ reportProgress, onJudgedMoment }: CaseContext, staged: TroubleInLab) {
  const { client } = staged;
  const { lab, failoverTimeoutMs } = client;
  reportProgress('waiting for the warning');
  client.lastFailureOutput = [];
  const writes = new ConcurrentWrites(client);
  const watcher = new TroubleWatcher(staged, writes);
  try {
    const timeoutMs = failoverTimeoutMs + durationsMs.timeToShow * lab.timeoutFactor + (staged.trouble.stableMs ?? 0);
    await lab.waitUntil(timeoutMs, () => {
      writes.sendIfDue(durationsMs.writeInterval);
      const isFinal = watcher.judgeOnce();
      return isFinal;
    });
    if (watcher.lastJudgedMoment !== null) onJudgedMoment(watcher.lastJudgedMoment);
  } finally {
    await writes.stop();
  }
  const details = formatShownState(client);
  const checks = watcher.getChecks().map((check) => ({ ...check, details: [...details, ...(check.details ?? [])] }));
  // If the trouble was never shown, no write counts.
  const acknowledged = writes.history
    .listAcknowledged(watcher.shownSteadilyAt ?? Infinity)
    .map(({ n: writeNumber }) => writeNumber);
  const lastWrite = acknowledged.at(-1);
  if (lastWrite === undefined || !viewAllowsWrites(lab.view)) return { checks, acknowledged };
  const nodesMissingWrite = await client.findNodesMissingWrite(lastWrite);
  const failure = nodesMissingWrite.length === 0 ? null : describeNodesMissingWrite(nodesMissingWrite);
  return {
    // The check is named after the canary's script `has`, which looks for a write on one node.
    checks: [...checks, buildCheck('has', 'each copy that counts gets the writes', failure, details)],
    acknowledged,
  };
}

/**
 * Repeatedly judges what a lab shows about a trouble, against what its clients experience.
 * The trouble is *shown* while the view has the expected warning and headline. It is *shown steadily* once that
 * headline has also stayed the same for a while. For example, a warning appears at 10 s (`#shownAt`), and a few seconds
 * later the headline counts as stable (`shownSteadilyAt`). The writes since 10 s are then judged.
 */
class TroubleWatcher {
  /** Since when the trouble has been shown steadily. Null while it is not. */
  shownSteadilyAt: number | null = null;
  /** Since when the trouble has been shown with the present headline. Null while it is not shown. */
  #shownAt: number | null = null;
  /** The view and the writes that {@link judgeOnce} last judged, for the recording of the trouble. */
  lastJudgedMoment: JudgedMoment | null = null;
  readonly #startedAt = Date.now();
  #checks: readonly CaseCheck[] = [];

  constructor(
    private readonly staged: TroubleInLab,
    private readonly writes: ConcurrentWrites,
  ) {}

  /** Returns the checks of the last call of {@link judgeOnce}. */
  getChecks(): readonly CaseCheck[] {
    return this.#checks;
  }

  /**
   * Judges the current view, and stores the checks. It checks that:
   * - the view shows what the trouble expects;
   * - the trouble's invariants, which must hold all the time, do hold;
   * - the headline's colour agrees with the writes.
   * @returns whether the result is final, so that waiting longer would not change it
   */
  judgeOnce(): boolean {
    const { trouble, roleAssignment, client } = this.staged;
    const { stableMs = 0, invariants = [] } = trouble;
    const { lab, recipe, lastFailureOutput } = client;
    const { view } = lab;
    const now = Date.now();
    const viewChecks = judgeTroubleView(view, recipe, trouble, roleAssignment);
    const invariantChecks = judgeClaims(view, invariants, roleAssignment);
    const isShown = getWorstCheckResult(viewChecks) === 'passed';
    // A trouble with `stableMs` must stay shown for that long, so a view that becomes wrong again fails at once.
    const hasFlickered = !isShown && this.shownSteadilyAt !== null && stableMs > 0;
    this.shownSteadilyAt = isShown && lab.isHeadlineStable ? (this.shownSteadilyAt ?? now) : null;
    this.#shownAt = isShown ? Math.max(this.#shownAt ?? now, lab.lastChangeAt) : null;
    const since = this.#chooseWriteWindowStart(now);
    const writes = { history: this.writes.history, since, now, lastFailure: lastFailureOutput };
    const colourCheck = judgeWrites(view, writes, lab.timeoutFactor);
    this.#checks = [...viewChecks, ...invariantChecks, colourCheck];
    this.lastJudgedMoment = { kind: 'staged', view, writes };
    if (hasFlickered || getWorstCheckResult(invariantChecks) === 'failed') return true;
    if (this.#isTooEarlyToConclude(view, now)) return false;
    const isShownLongEnough = this.shownSteadilyAt !== null && now - this.shownSteadilyAt >= stableMs;
    return isShownLongEnough && colourCheck.result !== 'failed';
  }

  /**
   * Returns the time from which writes are compared with the headline. Once the trouble is shown steadily, all writes
   * under that headline count. Until then, only the most recent ones do.
   */
  #chooseWriteWindowStart(now: number): number {
    const recentWritesStartAt = now - 2 * outageMs;
    return this.shownSteadilyAt === null ? recentWritesStartAt : (this.#shownAt ?? recentWritesStartAt);
  }

  /** Whether the lab may still react to the trouble, even if all checks pass now. */
  #isTooEarlyToConclude(view: JudgedMoment['view'], now: number): boolean {
    const { expect: expectedHeadline = null } = this.staged.trouble;
    const { lab, failoverTimeoutMs } = this.staged.client;
    const elapsedMs = now - this.#startedAt;
    // A lab that looks healthy may not have noticed the trouble yet.
    if (lab.headline.healthy && elapsedMs < durationsMs.minHealthyObservation * lab.timeoutFactor) return true;
    // A failover may still end an outage. That only matters if the trouble expects no particular headline.
    return !viewAllowsWrites(view) && expectedHeadline === null && elapsedMs < failoverTimeoutMs;
  }
}
