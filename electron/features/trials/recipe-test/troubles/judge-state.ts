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
      return watcher.isConclusive();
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

/** Repeatedly judges what a lab shows about a trouble, against what its clients experience. */
class TroubleWatcher {
  /**
   * When the trouble was first found to be shown with a headline that had been steady for a while. Null while that is
   * not so.
   */
  shownSteadilyAt: number | null = null;
  /** When the view became correct, or the headline last changed, whichever is later. Null while the view is wrong. */
  #correctSinceAt: number | null = null;
  /** What the last call of {@link isConclusive} has judged. */
  lastJudgedMoment: JudgedMoment | null = null;
  readonly #startedAt = Date.now();
  #checks: readonly CaseCheck[] = [];

  constructor(
    private readonly staged: TroubleInLab,
    private readonly writes: ConcurrentWrites,
  ) {}

  /** Returns the checks of the last call of {@link isConclusive}. */
  getChecks(): readonly CaseCheck[] {
    return this.#checks;
  }

  /**
   * Judges the current view, and returns whether waiting longer would not change the result. It checks that:
   * - the view shows what the trouble expects;
   * - the trouble's invariants hold;
   * - the headline's colour agrees with the writes.
   */
  isConclusive(): boolean {
    const { trouble, roleAssignment, client } = this.staged;
    const { stableMs = 0, invariants = [], expect: expectedHeadline = null } = trouble;
    const { lab, failoverTimeoutMs, recipe, lastFailureOutput } = client;
    const { view } = lab;
    const now = Date.now();
    const viewChecks = judgeTroubleView(view, recipe, trouble, roleAssignment);
    const invariantChecks = judgeClaims(view, invariants, roleAssignment);
    const isViewCorrect = getWorstCheckResult(viewChecks) === 'passed';
    // A trouble with `stableMs` must stay shown for that long, so a view that becomes wrong again fails at once.
    const hasFlickered = !isViewCorrect && this.shownSteadilyAt !== null && stableMs > 0;
    this.shownSteadilyAt = isViewCorrect && lab.isHeadlineStable ? (this.shownSteadilyAt ?? now) : null;
    this.#correctSinceAt = isViewCorrect ? Math.max(this.#correctSinceAt ?? now, lab.lastChangeAt) : null;
    // Once the trouble is shown steadily, judge all writes since the view became correct. Until then, judge the most
    // recent ones.
    const recentWritesStartAt = now - 2 * outageMs;
    const since = this.shownSteadilyAt === null ? recentWritesStartAt : (this.#correctSinceAt ?? recentWritesStartAt);
    const writes = { history: this.writes.history, since, now, lastFailure: lastFailureOutput };
    const colourCheck = judgeWrites(view, writes, lab.timeoutFactor);
    this.#checks = [...viewChecks, ...invariantChecks, colourCheck];
    this.lastJudgedMoment = { kind: 'staged', view, writes };
    if (hasFlickered || getWorstCheckResult(invariantChecks) === 'failed') return true;
    const elapsedMs = now - this.#startedAt;
    // A lab that looks healthy may not have noticed the trouble yet.
    if (lab.headline.healthy && elapsedMs < durationsMs.minHealthyObservation * lab.timeoutFactor) return false;
    // If clients cannot write and the trouble expects no particular headline, keep waiting, since a failover may still
    // end the outage.
    if (!viewAllowsWrites(view) && expectedHeadline === null && elapsedMs < failoverTimeoutMs) return false;
    return this.shownSteadilyAt !== null && now - this.shownSteadilyAt >= stableMs && colourCheck.result !== 'failed';
  }
}
