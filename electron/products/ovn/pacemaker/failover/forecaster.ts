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
  /** The delay before a failed simulation is retried. */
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
 * quiet, and then makes an attempt: one complete set of simulations.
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
  /** The digest of the state that the last attempt was for. */
  #simulatedDigest: string | null = null;
  /** When the first change since the last attempt was seen, or null if there was none. */
  #firstChangeAt: number | null = null;
  #isSimulating = false;
  #cancelTimer: () => void = () => {};
  readonly #closing = new AbortController();

  constructor(
    private readonly lab: Pick<ObservedLab, 'engine' | 'nodes' | 'getSockets' | 'now' | 'reportChange'>,
    private readonly resource: string,
  ) {}

  /** Whether the first attempt has finished, or there is nothing to simulate. */
  get settled(): boolean {
    return this.#currentState === null || this.#simulatedDigest !== null;
  }

  /** Whether the current state has not been simulated yet. */
  get waiting(): boolean {
    return this.#currentState !== null && this.#currentState.crmMon.digest !== this.#simulatedDigest;
  }

  /**
   * Sets the state to forecast, and schedules a simulation if it has changed.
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

  /** Restarts the timer for the next attempt. The first attempt starts at once. */
  #schedule(): void {
    this.#cancelTimer();
    if (this.#isSimulating || this.#currentState === null) return;
    const now = this.lab.now();
    this.#firstChangeAt ??= now;
    const remainingMs = this.#firstChangeAt + forecastTimingMs.maxDelay - now;
    const isFirstSimulation = this.#simulatedDigest === null;
    this.#attemptAfter(isFirstSimulation ? 0 : Math.max(0, Math.min(forecastTimingMs.quietPeriod, remainingMs)));
  }

  #attemptAfter(delayMs: number): void {
    if (!this.#closing.signal.aborted) this.#cancelTimer = nodeTimers.after(delayMs, () => void this.#runAttempt());
  }

  /** Simulates the current state, and records the forecast or the failure. */
  async #runAttempt(): Promise<void> {
    const state = this.#currentState;
    if (state === null) return;
    this.#isSimulating = true;
    this.#firstChangeAt = null;
    try {
      this.forecast = await this.#simulate(state);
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
    this.#isSimulating = false;
    this.#simulatedDigest = crmMon.digest;
    if (this.waiting) this.#schedule();
    else if (repeatAfterMs !== null) this.#attemptAfter(repeatAfterMs);
    if (!this.#closing.signal.aborted) this.lab.reportChange();
  }

  /**
   * Makes the forecast for a state. The results of commands are cached in a file on the node, so that other Quorate
   * processes need not run them again. A forecast that depends on the time is not cached.
   */
  async #simulate({ node, crmMon }: PacemakerClusterState): Promise<FailoverForecast> {
    const { engine, nodes, getSockets } = this.lab;
    const getNodeId = (name: string) => nodes.findByName(name)?.id ?? name;
    const timeoutMs = forecastTimingMs.commandTimeout * getSockets(getNodeId(node)).timeoutFactor;
    const cachedResults = await readCachedQueryResults(getSockets(getNodeId(node)), crmMon.digest, timeoutMs);
    const results = new Map(Object.entries(cachedResults).map(([label, result]) => [label, Promise.resolve(result)]));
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
      const result = results.get(query.cacheKey) ?? runQueryOnNode(query);
      results.set(query.cacheKey, result);
      return result;
    };
    const forecast = await forecastFailovers({ runQuery: runCachedQuery, node, crmMon, resource: this.resource });
    const hasNewResults = results.size > Object.keys(cachedResults).length;
    if (!forecast.dependsOnTime && hasNewResults) {
      const resolvedResults = await Promise.all(
        [...results].map(async ([label, result]) => [label, await result] as const),
      );
      // The results are only cached if the cluster has not changed meanwhile, because otherwise they may belong to
      // another state.
      if (this.#currentState?.crmMon.digest === crmMon.digest)
        await writeCachedQueryResults(engine, getNodeId(node), crmMon.digest, Object.fromEntries(resolvedResults));
    }
    return forecast;
  }
}
