import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { Trouble } from '../../../../core/recipes/troubles/trouble.ts';
import { checkOf, type Trying } from '../case.ts';
import { worstOf, type Check } from '../report.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { headlineWords } from '../writing/faults.ts';
import { lackWords } from '../writing/judge.ts';
import { Writes } from '../../scripted/writes.ts';
import type { Cast } from '../../scripted/cast.ts';
import { warningLines } from '../../scripted/judge-warnings.ts';
import { judgeClaims, judgeView, judgeWrites, outageMs } from './laws.ts';
import type { Moment } from '../moment.ts';

const durationsMs = {
  /** The interval between two writes. */
  pace: 500,
  /** The time, in addition to the recipe's `failover`, in which a trouble has to be shown. */
  notice: 60_000,
  /** How long a lab has to stay healthy for a trouble to count as harmless. */
  harmless: 15_000,
} as const;

/** A trouble that has been staged in a lab, with the nodes that play its roles (`cast`) and a test client. */
export interface Staged {
  readonly trouble: Trouble;
  readonly cast: Cast;
  readonly client: CanaryClient;
}

/** Returns the headline and the warnings as lines, for the details of a check. */
export const shownLines = ({ lab }: CanaryClient): readonly string[] => [
  `The verdict is ${headlineWords(lab)}.`,
  ...warningLines(lab.view),
];

/**
 * Writes until the lab shows its staged trouble, then checks the warnings, and compares the headline's colour with
 * those writes.
 * @returns the checks, and the writes that were acknowledged once the trouble was shown
 */
export async function judgeState({ note, witness }: Trying, staged: Staged) {
  const { client } = staged;
  const { lab, failover } = client;
  note('waiting for the warning');
  client.lastFailure = [];
  const writes = new Writes(client);
  const state = new TroubleWatcher(staged, writes);
  try {
    await lab.until(failover + durationsMs.notice * lab.factor + (staged.trouble.stableMs ?? 0), () => {
      writes.keepUp(durationsMs.pace);
      return state.isClear();
    });
    if (state.moment !== null) witness(state.moment);
  } finally {
    await writes.stop();
  }
  const details = shownLines(client);
  const checks = state.checks().map((check) => ({ ...check, details: [...details, ...(check.details ?? [])] }));
  const acknowledged = writes.history.acknowledged(state.shownAt ?? Infinity).map(({ n }) => n);
  const lastWrite = acknowledged.at(-1);
  const nodesMissingWrite =
    lastWrite !== undefined && canWrite(lab.view, []).can ? await client.lacking(lastWrite) : null;
  if (nodesMissingWrite === null) return { checks, acknowledged };
  const failure = nodesMissingWrite.length === 0 ? null : lackWords(nodesMissingWrite);
  return {
    checks: [...checks, checkOf('has', 'each copy that counts gets the writes', failure, details)],
    acknowledged,
  };
}

/** Repeatedly judges what a lab shows about a trouble, against what its clients experience. */
class TroubleWatcher {
  /** The time since which the lab has shown what the trouble expects, with a stable headline. Null if it does not. */
  shownAt: number | null = null;
  /** Like {@link shownAt}, but including the time in which the headline became stable. */
  #correctSinceAt: number | null = null;
  /** What the last call of {@link isConclusive} has judged. */
  moment: Moment | null = null;
  readonly #startedAt = Date.now();
  #checks: readonly Check[] = [];

  constructor(
    private readonly staged: Staged,
    private readonly writes: Writes,
  ) {}

  /** Returns the checks of the last call of {@link isConclusive}. */
  checks(): readonly Check[] {
    return this.#checks;
  }

  /** Judges the current view, and returns whether waiting longer would not change the result. */
  isClear(): boolean {
    const { trouble, cast, client } = this.staged;
    const { stableMs = 0, invariants = [], expect = null } = trouble;
    const { lab, failover, recipe, lastFailure } = client;
    const { view } = lab;
    const now = Date.now();
    const viewChecks = judgeView(view, recipe, trouble, cast);
    const invariantChecks = judgeClaims(view, invariants, cast);
    const isRight = worstOf(viewChecks) === 'passed';
    const hasFlickered = !isRight && this.shownAt !== null && stableMs > 0;
    this.shownAt = isRight && lab.isSteady ? (this.shownAt ?? now) : null;
    this.#correctSinceAt = isRight ? Math.max(this.#correctSinceAt ?? now, lab.changedAt) : null;
    const since = (this.shownAt === null ? null : this.#correctSinceAt) ?? now - 2 * outageMs;
    const writes = { history: this.writes.history, since, now, lastFailure };
    const colourCheck = judgeWrites(view, writes, lab.factor);
    this.#checks = [...viewChecks, ...invariantChecks, colourCheck];
    this.moment = { is: 'staged', view, writes };
    if (hasFlickered || worstOf(invariantChecks) === 'failed') return true;
    const elapsedMs = now - this.#startedAt;
    if (lab.verdict.healthy && elapsedMs < durationsMs.harmless * lab.factor) return false;
    // Keep waiting if the trouble expects no particular headline, since a failover may still end the outage.
    if (!canWrite(view, []).can && expect === null && elapsedMs < failover) return false;
    return this.shownAt !== null && now - this.shownAt >= stableMs && colourCheck.result !== 'failed';
  }
}
