import { LabError } from '../../../../../shared/errors.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import type { ObservedLab, ObserverPart } from '../../../../core/observers/observed-lab.ts';
import type { CrmMon } from '../observe/crm-mon.ts';
import type { ClusterQueryResult, ClusterQueryRunner } from './cluster-query.ts';
import { forecastFailovers, type FailoverForecast } from './forecast.ts';
import { writeCachedQueryResults, readCachedQueryResults } from './query-cache.ts';

/**
 * The timing of failover simulations. Each costs a node 0.1 s of processor time, and a forecast for a healthy lab of
 * three nodes needs four simulations.
 */
export const forecastTimingMs = {
  /**
   * How long the cluster must stay unchanged before it is simulated. A failover is a series of changes, and must not be
   * slowed down.
   */
  quietPeriod: 1000,
  /** The longest delay after the first of many changes. Then the cluster is simulated even if it is still changing. */
  maxDelay: 10_000,
  /** The delay before a failed attempt is repeated. */
  retryDelay: 5000,
  /** The interval between two forecasts if one of Pacemaker's rules depends on the date or time. */
  timeDependentInterval: 60_000,
  commandTimeout: 30_000,
} as const;

/** The state of a Pacemaker cluster, as `crm_mon` reports it on one node. */
export interface PacemakerClusterState {
  readonly node: string;
  readonly crmMon: CrmMon;
}

/**
 * Maintains a forecast of what Pacemaker would do after node failures, for the current state of a cluster. A state is
 * identified by its digest, a hash of what `crm_mon` reports. When the digest changes, this waits for the cluster to be
 * quiet, and then makes an *attempt*: it runs all simulations for one forecast. Only one attempt runs at a time. If the
 * state changes meanwhile, the end of that attempt schedules the next.
 */
export class FailoverForecaster implements ObserverPart {
  /**
   * The latest forecast, which may be for a state that has just ended. Null before the first one, and if the last
   * attempt failed.
   */
  forecast: FailoverForecast | null = null;
  /** Why the last attempt failed, or null if it succeeded. */
  forecastError: Quote | null = null;
  #currentState: PacemakerClusterState | null = null;
  /** The digest of the state that the last finished attempt was for, even if it failed. Null before the first. */
  #lastAttemptDigest: string | null = null;
  /** When the first change since the last attempt was seen, or null if there was none. */
  #firstChangeAt: number | null = null;
  #isAttemptRunning = false;
  #cancelTimer: () => void = () => {};
  readonly #closing = new AbortController();

  /** @param resource the Pacemaker resource that manages the databases */
  constructor(
    private readonly lab: Pick<ObservedLab, 'engine' | 'nodes' | 'getSockets' | 'now' | 'reportChange'>,
    private readonly resource: string,
  ) {}

  /** Whether the first attempt has finished, or there is nothing to simulate. */
  get settled(): boolean {
    return this.#currentState === null || this.#lastAttemptDigest !== null;
  }

  /** Whether no attempt has finished for the current state yet. */
  get waiting(): boolean {
    return this.#currentState !== null && this.#currentState.crmMon.digest !== this.#lastAttemptDigest;
  }

  /**
   * Sets the state to forecast, and schedules an attempt if it has changed.
   * @param state null if it is not known, or if the resource does not exist
   */
  setState(state: PacemakerClusterState | null): void {
    const previousState = this.#currentState;
    this.#currentState = state;
    if (state?.crmMon.digest !== previousState?.crmMon.digest) this.#schedule();
  }

  close(): void {
    this.#closing.abort();
    this.#cancelTimer();
  }

  /**
   * Restarts the timer for the next attempt. The first attempt starts at once. A later one waits for the quiet period,
   * but no longer than `maxDelay` after the first change.
   */
  #schedule(): void {
    this.#cancelTimer();
    if (this.#isAttemptRunning || this.#currentState === null) return;
    const now = this.lab.now();
    this.#firstChangeAt ??= now;
    const remainingMs = this.#firstChangeAt + forecastTimingMs.maxDelay - now;
    const isFirstAttempt = this.#lastAttemptDigest === null;
    this.#attemptAfter(isFirstAttempt ? 0 : Math.max(0, Math.min(forecastTimingMs.quietPeriod, remainingMs)));
  }

  #attemptAfter(delayMs: number): void {
    if (!this.#closing.signal.aborted) this.#cancelTimer = nodeTimers.after(delayMs, () => void this.#runAttempt());
  }

  /** Simulates the current state, and records the forecast or the failure. */
  async #runAttempt(): Promise<void> {
    const state = this.#currentState;
    if (state === null) return;
    this.#isAttemptRunning = true;
    this.#firstChangeAt = null;
    try {
      this.forecast = await this.#makeForecast(state);
      this.forecastError = null;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // Record the failure only if the state is unchanged and the node still runs. Otherwise the change may have caused
      // it.
      const isStateUnchanged = this.#currentState?.crmMon.digest === state.crmMon.digest;
      if (isStateUnchanged && this.lab.nodes.getState(state.node) === 'running') {
        this.forecast = null;
        this.forecastError = { node: state.node, text: error.message };
      }
      return this.#finishAttempt(state, forecastTimingMs.retryDelay);
    }
    this.#finishAttempt(state, this.forecast.dependsOnTime ? forecastTimingMs.timeDependentInterval : null);
  }

  /**
   * Records that an attempt has finished, and schedules the next.
   * @param repeatAfterMs the delay until the same state is simulated again, or null for never
   */
  #finishAttempt({ crmMon }: PacemakerClusterState, repeatAfterMs: number | null): void {
    this.#isAttemptRunning = false;
    this.#lastAttemptDigest = crmMon.digest;
    if (this.waiting) this.#schedule();
    else if (repeatAfterMs !== null) this.#attemptAfter(repeatAfterMs);
    if (!this.#closing.signal.aborted) this.lab.reportChange();
  }

  /**
   * Makes the forecast for a state. `forecastFailovers` does so with *queries*: commands such as `cibadmin` and
   * `crm_simulate`, whose results only change with the state. Each query runs once, and is then found by its
   * `cacheKey`. The results are also stored in a file on the node, under the state's digest, so that other Quorate
   * processes need not run them again. Those of a forecast that depends on the time are not stored.
   */
  async #makeForecast({ node, crmMon }: PacemakerClusterState): Promise<FailoverForecast> {
    const { engine, nodes, getSockets } = this.lab;
    const getNodeId = (name: string) => nodes.findByName(name)?.id ?? name;
    const timeoutMs = forecastTimingMs.commandTimeout * getSockets(getNodeId(node)).timeoutFactor;
    const storedResults = await readCachedQueryResults(getSockets(getNodeId(node)), crmMon.digest, timeoutMs);
    // The stored results, and later the new ones. They are promises, so that a running query is shared too.
    const resultsByCacheKey = new Map(
      Object.entries(storedResults).map(([cacheKey, result]) => [cacheKey, Promise.resolve(result)]),
    );
    const runQueryOnNode: ClusterQueryRunner = async ({
      argv,
      stdin,
      node: targetNode = node,
    }): Promise<ClusterQueryResult> => {
      const options = { timeoutMs, signal: this.#closing.signal, ...(stdin === undefined ? {} : { stdin }) };
      const { timedOut, ...result } = await engine.exec(getNodeId(targetNode), argv, options);
      if (timedOut) throw new LabError('source/silent', `${argv[0]} did not end within ${timeoutMs / 1000} s`);
      return result;
    };
    const runCachedQuery: ClusterQueryRunner = (query) => {
      const result = resultsByCacheKey.get(query.cacheKey) ?? runQueryOnNode(query);
      resultsByCacheKey.set(query.cacheKey, result);
      return result;
    };
    const forecast = await forecastFailovers({ runQuery: runCachedQuery, node, crmMon, resource: this.resource });
    const hasNewResults = resultsByCacheKey.size > Object.keys(storedResults).length;
    if (!forecast.dependsOnTime && hasNewResults) {
      const resolvedResults = await Promise.all(
        [...resultsByCacheKey].map(async ([cacheKey, result]) => [cacheKey, await result] as const),
      );
      // Only store the results if the cluster has not changed meanwhile, because otherwise they may belong to another
      // state.
      if (this.#currentState?.crmMon.digest === crmMon.digest)
        await writeCachedQueryResults(engine, getNodeId(node), crmMon.digest, Object.fromEntries(resolvedResults));
    }
    return forecast;
  }
}
