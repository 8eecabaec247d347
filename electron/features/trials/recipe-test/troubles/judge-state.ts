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

/** In ms. */
const times = {
  /** Between two writes. */
  pace: 500,
  /** Beyond `failover`, until a trouble has to be shown. */
  notice: 60_000,
  /** For which a lab has to stay healthy, if it may. */
  harmless: 15_000,
} as const;

/** A lab in a trouble. */
export interface Staged {
  readonly trouble: Trouble;
  readonly cast: Cast;
  readonly client: CanaryClient;
}

/** The headline and the warnings, for the details of a check. */
export const shownLines = ({ lab }: CanaryClient): readonly string[] => [
  `The verdict is ${headlineWords(lab)}.`,
  ...warningLines(lab.view),
];

/**
 * Writes until the lab shows its trouble, and judges the warnings and the colour by those writes.
 * @returns the checks, and the writes that were acknowledged once the trouble was shown
 */
export async function judgeState({ note, witness }: Trying, staged: Staged) {
  const { client } = staged;
  const { lab, failover } = client;
  note('waiting for the warning');
  client.lastFailure = [];
  const writes = new Writes(client);
  const state = new State(staged, writes);
  try {
    await lab.until(failover + times.notice * lab.factor + (staged.trouble.stableMs ?? 0), () => {
      writes.keepUp(times.pace);
      return state.isClear();
    });
    if (state.moment !== null) witness(state.moment);
  } finally {
    await writes.stop();
  }
  const details = shownLines(client);
  const checks = state.checks().map((check) => ({ ...check, details: [...details, ...(check.details ?? [])] }));
  const acknowledged = writes.history.acknowledged(state.shownAt ?? Infinity).map(({ n }) => n);
  const last = acknowledged.at(-1);
  const lacking = last !== undefined && canWrite(lab.view, []).can ? await client.lacking(last) : null;
  if (lacking === null) return { checks, acknowledged };
  const wrong = lacking.length === 0 ? null : lackWords(lacking);
  return { checks: [...checks, checkOf('has', 'each copy that counts gets the writes', wrong, details)], acknowledged };
}

/** Follows what a lab shows, and what its clients get. */
class State {
  /** Since when the lab shows what its trouble says, with a steady headline. */
  shownAt: number | null = null;
  /** Since when it shows that, including the time in which the headline became steady. */
  #rightSince: number | null = null;
  /** What the last call of {@link isClear} has judged. */
  moment: Moment | null = null;
  readonly #began = Date.now();
  #checks: readonly Check[] = [];

  constructor(
    private readonly staged: Staged,
    private readonly writes: Writes,
  ) {}

  /** Those of the last call of {@link isClear}. */
  checks(): readonly Check[] {
    return this.#checks;
  }

  /** Whether waiting longer would change nothing. */
  isClear(): boolean {
    const { trouble, cast, client } = this.staged;
    const { stableMs = 0, invariants = [], expect = null } = trouble;
    const { lab, failover, recipe, lastFailure } = client;
    const { view } = lab;
    const now = Date.now();
    const shown = judgeView(view, recipe, trouble, cast);
    const always = judgeClaims(view, invariants, cast);
    const isRight = worstOf(shown) === 'passed';
    const hasFlickered = !isRight && this.shownAt !== null && stableMs > 0;
    this.shownAt = isRight && lab.isSteady ? (this.shownAt ?? now) : null;
    this.#rightSince = isRight ? Math.max(this.#rightSince ?? now, lab.changedAt) : null;
    const since = (this.shownAt === null ? null : this.#rightSince) ?? now - 2 * outageMs;
    const writes = { history: this.writes.history, since, now, lastFailure };
    const colour = judgeWrites(view, writes, lab.factor);
    this.#checks = [...shown, ...always, colour];
    this.moment = { is: 'staged', view, writes };
    if (hasFlickered || worstOf(always) === 'failed') return true;
    const lasted = now - this.#began;
    if (lab.verdict.healthy && lasted < times.harmless * lab.factor) return false;
    // A failover may still end an outage that the trouble does not promise.
    if (!canWrite(view, []).can && expect === null && lasted < failover) return false;
    return this.shownAt !== null && now - this.shownAt >= stableMs && colour.result !== 'failed';
  }
}
