import { LabError } from '../../../../../shared/errors.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import type { ObservedLab, Part } from '../../../../core/observers/observed-lab.ts';
import type { CrmMon } from '../observe/crm-mon.ts';
import type { Answer, Ask } from './ask.ts';
import { forecastOf, type Forecast } from './forecast.ts';
import { keepAnswers, keptAnswers } from './answer-store.ts';

/** Milliseconds. A simulation costs a node 0.1 s of processor time, and a healthy lab of three needs four. */
export const forecastTimes = {
  /** For which the cluster has to stay the same. A failover is a series of changes, and must not be slowed down. */
  quiet: 1000,
  /** After the first of many changes, it is simulated anyway. */
  latest: 10_000,
  /** Until a simulation that failed is tried again. */
  retry: 5000,
  /** Between two forecasts if a rule has dates. */
  dated: 60_000,
  /** Time limit for one tool. */
  tool: 30_000,
} as const;

/** The state of a cluster as one node reports it. */
export interface ClusterState {
  readonly node: string;
  readonly mon: CrmMon;
}

/**
 * Keeps a forecast for the present state of a cluster. It only simulates when the configuration or the state has
 * changed.
 */
export class Forecaster implements Part {
  /** It can be for a state that has just ended. Null before the first one, and if the last attempt failed. */
  forecast: Forecast | null = null;
  /** Why the last attempt failed. */
  failure: Quote | null = null;
  #wanted: ClusterState | null = null;
  /** The digest of the state that the last attempt was for. */
  #done: string | null = null;
  #changedAt: number | null = null;
  #isUnderWay = false;
  #stopTimer: () => void = () => {};
  readonly #closing = new AbortController();

  constructor(
    private readonly lab: Pick<ObservedLab, 'engine' | 'nodes' | 'sockets' | 'now' | 'changed'>,
    private readonly resource: string,
  ) {}

  get settled(): boolean {
    return this.#wanted === null || this.#done !== null;
  }

  get waiting(): boolean {
    return this.#wanted !== null && this.#wanted.mon.digest !== this.#done;
  }

  /** @param state null if it is not known, or if the resource does not exist */
  see(state: ClusterState | null): void {
    const before = this.#wanted;
    this.#wanted = state;
    if (state?.mon.digest !== before?.mon.digest) this.#schedule();
  }

  close(): void {
    this.#closing.abort();
    this.#stopTimer();
  }

  #schedule(): void {
    this.#stopTimer();
    if (this.#isUnderWay || this.#wanted === null) return;
    const now = this.lab.now();
    this.#changedAt ??= now;
    const left = this.#changedAt + forecastTimes.latest - now;
    this.#after(this.#done === null ? 0 : Math.max(0, Math.min(forecastTimes.quiet, left)));
  }

  #after(ms: number): void {
    if (!this.#closing.signal.aborted) this.#stopTimer = nodeTimers.after(ms, () => void this.#attempt());
  }

  async #attempt(): Promise<void> {
    const state = this.#wanted;
    if (state === null) return;
    this.#isUnderWay = true;
    this.#changedAt = null;
    try {
      [this.forecast, this.failure] = [await this.#simulate(state), null];
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // If the cluster has changed meanwhile, the node may be gone. The next attempt shows it.
      if (this.#wanted?.mon.digest === state.mon.digest && this.lab.nodes.stateOf(state.node) === 'running')
        [this.forecast, this.failure] = [null, { node: state.node, text: error.message }];
      return this.#ended(state, forecastTimes.retry);
    }
    this.#ended(state, this.forecast.dependsOnTime ? forecastTimes.dated : null);
  }

  /** @param again milliseconds until the same state is simulated again */
  #ended({ mon }: ClusterState, again: number | null): void {
    this.#isUnderWay = false;
    this.#done = mon.digest;
    if (this.waiting) this.#schedule();
    else if (again !== null) this.#after(again);
    if (!this.#closing.signal.aborted) this.lab.changed();
  }

  async #simulate({ node, mon }: ClusterState): Promise<Forecast> {
    const { engine, nodes, sockets } = this.lab;
    const idOf = (name: string) => nodes.named(name)?.id ?? name;
    const timeout = forecastTimes.tool * sockets(idOf(node)).timeoutFactor;
    const kept = await keptAnswers(sockets(idOf(node)), mon.digest, timeout);
    const answers = new Map(Object.entries(kept).map(([label, answer]) => [label, Promise.resolve(answer)]));
    const run: Ask = async ({ words, stdin, node: on = node }): Promise<Answer> => {
      const options = { timeout, signal: this.#closing.signal, ...(stdin === undefined ? {} : { stdin }) };
      const { timedOut, ...answer } = await engine.exec(idOf(on), words, options);
      if (timedOut) throw new LabError('source/silent', `${words[0]} did not end within ${timeout / 1000} s`);
      return answer;
    };
    const ask: Ask = (question) => {
      const answer = answers.get(question.label) ?? run(question);
      answers.set(question.label, answer);
      return answer;
    };
    const forecast = await forecastOf({ ask, node, mon, resource: this.resource });
    if (!forecast.dependsOnTime && answers.size > Object.keys(kept).length) {
      const all = await Promise.all([...answers].map(async ([label, answer]) => [label, await answer] as const));
      // With a change in between, they are not answers about that state.
      if (this.#wanted?.mon.digest === mon.digest)
        await keepAnswers(engine, idOf(node), mon.digest, Object.fromEntries(all));
    }
    return forecast;
  }
}
