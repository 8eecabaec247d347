import { canWrite } from '../../../../shared/verdict/can-write.ts';
import type { Trouble } from '../../../recipes/troubles/trouble.ts';
import { writesWork } from '../../checks/writes-work.ts';
import { checkOf, type Trying } from '../case.ts';
import type { Check } from '../report.ts';
import type { CanaryClient } from '../writing/canary-client.ts';
import { expectedWords, isExpected } from '../writing/expected.ts';
import { headlineWords } from '../writing/faults.ts';
import { lackWords } from '../writing/judge.ts';
import { Writes } from '../writing/writes.ts';
import type { Cast } from './cast.ts';
import { isSaid, saysWords, warningLines, wrongQuote } from './judge-warnings.ts';

/** In ms. */
const times = {
  /** Between two writes. */
  pace: 500,
  /** Beyond `failover`, until a trouble has to be shown. */
  notice: 60_000,
  /** For which a lab has to stay healthy, if it may. */
  harmless: 15_000,
  /** Without an acknowledged write, after which writes count as stopped. */
  outage: 6000,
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
export async function judgeState({ note }: Trying, staged: Staged) {
  const { client } = staged;
  const { lab, failover } = client;
  note('waiting for the warning');
  client.lastFailure = [];
  const writes = new Writes(client);
  const state = new State(staged, writes);
  try {
    await lab.until(failover + times.notice * lab.factor, () => {
      writes.keepUp(times.pace);
      return state.isClear();
    });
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
  /** Since when the lab shows what its trouble says, with the same headline. */
  shownAt: number | null = null;
  readonly #began = Date.now();
  readonly #about: readonly string[];
  #checks: readonly Check[] = [];

  constructor(
    private readonly staged: Staged,
    private readonly writes: Writes,
  ) {
    const about = staged.trouble.says?.about;
    this.#about = about === undefined ? [] : staged.cast.nodes(about);
  }

  /** Those of the last call of {@link isClear}. */
  checks(): readonly Check[] {
    return this.#checks;
  }

  /** Whether waiting longer would change nothing. */
  isClear(): boolean {
    const { trouble, client } = this.staged;
    const { lab, failover } = client;
    const shown = [this.#warning(), ...this.#headline()];
    const isShown = lab.isSteady && shown.every(({ result }) => result === 'passed');
    this.shownAt = isShown ? (this.shownAt ?? Date.now()) : null;
    const colour = this.#colour();
    this.#checks = [...shown, colour];
    const lasted = Date.now() - this.#began;
    if (lab.verdict.healthy && lasted < times.harmless * lab.factor) return false;
    // A failover may still end an outage that the trouble does not promise.
    if (!canWrite(lab.view, []).can && (trouble.expect ?? null) === null && lasted < failover) return false;
    return isShown && colour.result !== 'failed';
  }

  #warning(): Check {
    const { trouble, client } = this.staged;
    const { view, verdict } = client.lab;
    const { says, mayHeal } = trouble;
    const what = 'law 4: read the warnings';
    if (says === null || (mayHeal === true && verdict.healthy && verdict.mark === 'ok'))
      return checkOf(what, 'the lab is healthy', verdict.healthy ? null : 'it is not');
    const wrong = isSaid(view, says, this.#about) ? wrongQuote(view) : 'no warning says that';
    return checkOf(what, saysWords(says, this.#about), wrong);
  }

  #headline(): readonly Check[] {
    const { trouble, client } = this.staged;
    const { expect = null } = trouble;
    if (expect === null) return [];
    const wrong = isExpected(client, expect) ? null : `"${client.lab.verdict.text}"`;
    return [checkOf('read the verdict', expectedWords(expect), wrong)];
  }

  #colour(): Check {
    const { lab, lastFailure } = this.staged.client;
    const { history } = this.writes;
    const [since, now] = [this.shownAt ?? Date.now() - 2 * times.outage, Date.now()];
    const said = canWrite(lab.view, []);
    const work = writesWork(history, since, now);
    if (said.can) return checkOf('law 2: write', 'writes work', work ? null : 'they fail', lastFailure);
    const what = 'law 3: write';
    if (said.cause === 'split')
      return checkOf(what, 'split', history.acknowledged(since).length > 0 ? null : 'no write works', lastFailure);
    const limit = times.outage * lab.factor;
    const recent = history.writes.filter(({ sentAt }) => sentAt >= Math.max(since, now - limit));
    const acknowledged = history.acknowledged(Math.max(since, now - limit)).length;
    const isPartly = lab.view.databases.some(({ outage }) => outage?.partly === true);
    const fail = now - since >= limit && (isPartly ? acknowledged < recent.length : acknowledged === 0);
    if (lab.verdict.mark === 'danger') return checkOf(what, 'writes fail', fail ? null : 'they work');
    // No server says anything, so the outage is not certain.
    const result = fail && said.cause === 'unknown' ? 'warning' : 'failed';
    return { what, claimed: `"${lab.verdict.text}"`, happened: fail ? 'writes fail' : 'writes work', result };
  }
}
