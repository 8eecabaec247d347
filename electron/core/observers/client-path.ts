import { LabError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import { withFallback } from '../../lib/with-timeout.ts';
import type { Pace } from '../../lib/pace.ts';

/**
 * The intervals and delays of a {@link ClientPath}, which checks the *path* from clients to one server: whether they
 * can connect to it.
 */
export const pathTimesMs = {
  /** The interval between checks of an important server, e.g. the one that accepts writes. */
  often: 5000,
  /** The interval for the other servers. */
  rarely: 20_000,
  /** The interval while the path fails. */
  whileFailing: 2000,
  /** The delay until a second client tries too. */
  firstClientHeadStart: 1000,
  /** A path that fails for a shorter time is not reported: a new leader or a moved address needs a moment. */
  failureConfirmation: 2500,
} as const;

/** The result of one client's attempt to connect. */
export interface PathResult {
  readonly clientNode: string;
  /** Null if the attempt succeeded. */
  readonly error: LabError | null;
}

export interface PathOptions {
  readonly frequency: 'often' | 'rarely';
  /** The nodes on which clients can run now, the preferred one first. */
  readonly listClients: () => readonly string[];
  /** Whether nothing comes through from a client's node. Its attempt then has no result. By default, none is silent. */
  readonly isSilent?: (clientNode: string) => boolean;
  /**
   * The node from which the attempt is repeated if there is only one client and the server refuses it. A refusal shows
   * that the network works, so this can be the server's own node.
   */
  readonly fallbackClient?: string | undefined;
  /**
   * Tries to connect from a node.
   * @throws LabError 'source/unreadable' if the server refuses the client, and another LabError if it is not reached
   */
  readonly connectFrom: (clientNode: string) => Promise<void>;
  readonly now: () => Millis;
  readonly pace?: Pace;
  readonly onChange: () => void;
  /** Called when the path begins to fail, before the failure is confirmed and reported. */
  readonly onFirstFailure?: () => void;
}

/**
 * Periodically checks that clients can connect to one server. A client is named by the node that it runs on. Each check
 * tries up to two clients, so that a broken client is not taken for a broken server. A success becomes the `result` at
 * once. A failure only becomes the `result` once it is confirmed, by persisting for `pathTimesMs.failureConfirmation`.
 */
export class ClientPath {
  /**
   * The last confirmed result. Null until the path has worked or has failed for long enough, and while no client can
   * run.
   */
  result: PathResult | null = null;
  #failingSince: Millis | null = null;
  #isChecking = false;
  #isClosed = false;
  #stopTimer: () => void;

  constructor(private readonly options: PathOptions) {
    this.#stopTimer = nodeTimers.after(0, () => void this.#check());
  }

  /** Whether a failure may be reported soon: there is no result yet, or a failure is not confirmed yet. */
  get isPending(): boolean {
    return this.result === null || (this.#isFailing() && this.result.error === null);
  }

  /** Checks a working path at once instead of waiting for the interval. */
  checkNow(): void {
    if (this.#isClosed || this.#isChecking || this.#isFailing()) return;
    this.#stopTimer();
    void this.#check();
  }

  close(): void {
    this.#isClosed = true;
    this.#stopTimer();
  }

  /** Runs one check, updates `result`, schedules the next check, and calls the callbacks. */
  async #check(): Promise<void> {
    const { now, onChange, onFirstFailure } = this.options;
    const startedAt = now();
    this.#isChecking = true;
    const latestResult = await this.#tryClients();
    this.#isChecking = false;
    if (this.#isClosed) return;
    const stateBefore = this.#serialiseState();
    const wasFailing = this.#isFailing();
    this.#recordResult(latestResult, startedAt);
    // The confirmation of a failure does not wait for the pace.
    const timers = this.#isFailing() && this.isPending ? nodeTimers : (this.options.pace ?? nodeTimers);
    this.#stopTimer = timers.after(this.#getNextDelayMs(), () => void this.#check());
    if (!wasFailing && this.#isFailing()) onFirstFailure?.();
    if (this.#serialiseState() !== stateBefore) onChange();
  }

  /** Whether the last check has failed, even if the failure is not confirmed yet. */
  #isFailing(): boolean {
    return this.#failingSince !== null;
  }

  /** Makes the outcome of a check the `result`, unless it is a failure that has not lasted long enough. */
  #recordResult(latestResult: PathResult | null, startedAt: Millis): void {
    const hasFailed = latestResult !== null && latestResult.error !== null;
    if (!hasFailed) {
      this.#failingSince = null;
      this.result = latestResult;
      return;
    }
    const { now } = this.options;
    this.#failingSince ??= startedAt;
    const isConfirmed = now() - this.#failingSince >= pathTimesMs.failureConfirmation;
    if (isConfirmed) this.result = latestResult;
  }

  #getNextDelayMs(): number {
    // While the result is pending, check again soon. The head start is reused because it is the shortest delay.
    if (this.isPending) return pathTimesMs.firstClientHeadStart;
    return this.#isFailing() ? pathTimesMs.whileFailing : pathTimesMs[this.options.frequency];
  }

  /** Serialises the state that callers can see, to detect changes. */
  #serialiseState(): string {
    return JSON.stringify([this.isPending, this.result?.clientNode, this.result?.error?.message]);
  }

  /**
   * Tries the client that worked last, and a second one if the first fails or is slow. Returns the first success, or
   * else the first client's failure. Null if no client can run.
   */
  async #tryClients(): Promise<PathResult | null> {
    const clients = this.options.listClients();
    const lastWorkingClient = this.result?.error === null ? this.result.clientNode : null;
    const lastWorkingFirst = (a: string, b: string) =>
      Number(b === lastWorkingClient) - Number(a === lastWorkingClient);
    const [firstClient, secondClient] = clients.toSorted(lastWorkingFirst);
    if (firstClient === undefined) return null;
    const firstAttempt = this.#tryFrom(firstClient);
    if (secondClient === undefined) return this.#retryIfRefused(await firstAttempt);
    // The first client gets a head start. `earlyResult` is null if its attempt has not finished by then.
    const earlyResult = await withFallback(firstAttempt, pathTimesMs.firstClientHeadStart, null, { ref: false });
    const hasSucceededEarly = earlyResult?.error === null;
    if (hasSucceededEarly || this.#isClosed) return earlyResult;
    const secondAttempt = this.#tryFrom(secondClient);
    const fasterResult = await Promise.race([firstAttempt, secondAttempt]);
    if (fasterResult?.error === null) return fasterResult;
    const bothResults = await Promise.all([firstAttempt, secondAttempt]);
    return bothResults.find((result) => result?.error === null) ?? bothResults[0] ?? bothResults[1];
  }

  /**
   * If the server has refused an attempt, repeats it from the fallback client, to tell a bad login from a server that
   * refuses everyone. Returns the fallback client's result if it gets through, and otherwise `result`.
   */
  async #retryIfRefused(result: PathResult | null): Promise<PathResult | null> {
    if (result === null) return null;
    const { fallbackClient = result.clientNode } = this.options;
    const wasRefused = result.error?.code === 'source/unreadable';
    if (!wasRefused || fallbackClient === result.clientNode) return result;
    const fallbackResult = await this.#tryFrom(fallbackClient);
    return fallbackResult?.error === null ? fallbackResult : result;
  }

  /** Returns null as soon as the client's node is silent, since the attempt may then never end. */
  async #tryFrom(clientNode: string): Promise<PathResult | null> {
    const attempt = this.#connectFrom(clientNode);
    for (;;) {
      const result = await withFallback(attempt, pathTimesMs.firstClientHeadStart, null, { ref: false });
      if (result !== null || this.#isClosed || this.options.isSilent?.(clientNode) === true) return result;
    }
  }

  async #connectFrom(clientNode: string): Promise<PathResult> {
    try {
      await this.options.connectFrom(clientNode);
      return { clientNode, error: null };
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return { clientNode, error };
    }
  }
}
