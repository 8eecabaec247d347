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
  pace: 500,
  /** The time, in addition to the recipe's `failover`, in which a trouble has to be shown. */
  notice: 60_000,
  /** How long a lab has to stay healthy for a trouble to count as harmless. */
  harmless: 15_000,
} as const;

/** A trouble that has been staged in a lab, with the nodes that play its roles (`roleAssignment`) and a test client. */
export interface TroubleInLab {
  readonly trouble: Trouble;
  readonly roleAssignment: RoleAssignment;
  readonly client: CanaryClient;
}

/** Returns the headline and the warnings as lines, for the details of a check. */
export const formatShownState = ({ lab }: CanaryClient): readonly string[] => [
  `The verdict is ${quoteHeadline(lab)}.`,
  ...formatWarningLines(lab.view),
];

/**
 * Writes until the lab shows its staged trouble. It then checks the warnings, compares the headline's colour with those
 * writes, and checks that the last write has reached the replicas.
 * @returns the checks, and the writes that were acknowledged once the trouble was shown
 */
export async function judgeTroubleState({ note, onJudgedMoment }: CaseContext, staged: TroubleInLab) {
  const { client } = staged;
  const { lab, failoverMs } = client;
  note('waiting for the warning');
  client.lastFailure = [];
  const writes = new ConcurrentWrites(client);
  const watcher = new TroubleWatcher(staged, writes);
  try {
    const timeoutMs = failoverMs + durationsMs.notice * lab.timeoutFactor + (staged.trouble.stableMs ?? 0);
    await lab.waitUntil(timeoutMs, () => {
      writes.sendIfDue(durationsMs.pace);
      return watcher.isConclusive();
    });
    if (watcher.moment !== null) onJudgedMoment(watcher.moment);
  } finally {
    await writes.stop();
  }
  const details = formatShownState(client);
  const checks = watcher.checks().map((check) => ({ ...check, details: [...details, ...(check.details ?? [])] }));
  // If the trouble was never shown, no write counts.
  const acknowledged = writes.history.listAcknowledged(watcher.shownAt ?? Infinity).map(({ n }) => n);
  const lastWrite = acknowledged.at(-1);
  if (lastWrite === undefined || !canWrite(lab.view, []).can) return { checks, acknowledged };
  const nodesMissingWrite = await client.findNodesMissingWrite(lastWrite);
  const failure = nodesMissingWrite.length === 0 ? null : describeNodesMissingWrite(nodesMissingWrite);
  return {
    checks: [...checks, buildCheck('has', 'each copy that counts gets the writes', failure, details)],
    acknowledged,
  };
}

/** Repeatedly judges what a lab shows about a trouble, against what its clients experience. */
class TroubleWatcher {
  /**
   * The time since which the lab has shown what the trouble expects, with a stable headline. Null while it does not.
   */
  shownAt: number | null = null;
  /**
   * The time since which the view has been correct and the headline unchanged. It is earlier than {@link shownAt},
   * which is only set once the headline has stayed the same for a while.
   */
  #correctSinceAt: number | null = null;
  /** What the last call of {@link isConclusive} has judged. */
  moment: JudgedMoment | null = null;
  readonly #startedAt = Date.now();
  #checks: readonly CaseCheck[] = [];

  constructor(
    private readonly staged: TroubleInLab,
    private readonly writes: ConcurrentWrites,
  ) {}

  /** Returns the checks of the last call of {@link isConclusive}. */
  checks(): readonly CaseCheck[] {
    return this.#checks;
  }

  /**
   * Judges the current view, and returns whether waiting longer would not change the result. It makes three kinds of
   * check: that the view shows what the trouble expects, that the trouble's `invariants` (claims that must hold at
   * every moment) hold, and that the headline's colour agrees with the writes.
   */
  isConclusive(): boolean {
    const { trouble, roleAssignment, client } = this.staged;
    const { stableMs = 0, invariants = [], expect = null } = trouble;
    const { lab, failoverMs, recipe, lastFailure } = client;
    const { view } = lab;
    const now = Date.now();
    const viewChecks = judgeTroubleView(view, recipe, trouble, roleAssignment);
    const invariantChecks = judgeClaims(view, invariants, roleAssignment);
    const isViewCorrect = getWorstCheckResult(viewChecks) === 'passed';
    // `stableMs` is how long the trouble must stay shown, so a view that becomes wrong again fails at once.
    const hasFlickered = !isViewCorrect && this.shownAt !== null && stableMs > 0;
    this.shownAt = isViewCorrect && lab.isSteady ? (this.shownAt ?? now) : null;
    this.#correctSinceAt = isViewCorrect ? Math.max(this.#correctSinceAt ?? now, lab.changedAt) : null;
    // Judge the writes since the view became correct. Until the trouble is shown, judge the most recent ones.
    const shownSince = this.shownAt === null ? null : this.#correctSinceAt;
    const since = shownSince ?? now - 2 * outageMs;
    const writes = { history: this.writes.history, since, now, lastFailure };
    const colourCheck = judgeWrites(view, writes, lab.timeoutFactor);
    this.#checks = [...viewChecks, ...invariantChecks, colourCheck];
    this.moment = { is: 'staged', view, writes };
    if (hasFlickered || getWorstCheckResult(invariantChecks) === 'failed') return true;
    const elapsedMs = now - this.#startedAt;
    // A lab that looks healthy may not have noticed the trouble yet.
    if (lab.verdict.healthy && elapsedMs < durationsMs.harmless * lab.timeoutFactor) return false;
    // Keep waiting if the trouble expects no particular headline, since a failover may still end the outage.
    if (!canWrite(view, []).can && expect === null && elapsedMs < failoverMs) return false;
    return this.shownAt !== null && now - this.shownAt >= stableMs && colourCheck.result !== 'failed';
  }
}
