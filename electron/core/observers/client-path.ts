import { LabError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import { withFallback } from '../../lib/with-timeout.ts';

/** The intervals and delays of a {@link ClientPath}. */
export const pathTimesMs = {
  /** The usual interval between checks, e.g. of the server that accepts writes. */
  often: 5000,
  /** The interval for the other servers. */
  rarely: 20_000,
  /** The interval while the path fails. */
  failing: 2000,
  /** The delay until a second client tries too, so that a broken client is not taken for a broken server. */
  secondClient: 1000,
  /** A path that fails for a shorter time is not reported: a new leader or a moved address needs a moment. */
  confirm: 2500,
} as const;

/** The result of one client's attempt to connect. */
export interface PathResult {
  /** The node of the client. */
  readonly from: string;
  /** Null if the attempt succeeded. */
  readonly error: LabError | null;
}

export interface PathOptions {
  readonly frequency: 'often' | 'rarely';
  /** The nodes on which clients can run now, the preferred one first. */
  readonly clients: () => readonly string[];
  /**
   * The node of a second client, which repeats the attempt if there is only one client and the server refuses it. A
   * refusal shows that the network works, so this can be the server's own node.
   */
  readonly witness?: string | undefined;
  /** Tries to connect from a node. @throws LabError if that fails */
  readonly attempt: (from: string) => Promise<void>;
  readonly now: () => Millis;
  readonly onChange: () => void;
  /** Called when the path begins to fail, before the failure is confirmed and reported. */
  readonly onFirstFailure?: () => void;
}

/**
 * A path: the periodic check that clients can connect to one server. A client is named by the node that it runs on.
 * Each check tries up to two clients, so that a broken client is not taken for a broken server. A success becomes the
 * `result` at once. A failure is first only pending, and becomes the `result` (is confirmed) when it has persisted for
 * `pathTimesMs.confirm`.
 */
export class ClientPath {
  /** The last confirmed result. Null until the path has worked, or has failed for long enough. */
  result: PathResult | null = null;
  #failingSince: Millis | null = null;
  #isChecking = false;
  #closed = false;
  #stopTimer: () => void;

  constructor(private readonly options: PathOptions) {
    this.#stopTimer = nodeTimers.after(0, () => void this.#check());
  }

  /** Whether a failure may be reported soon: there is no result yet, or a failure is not confirmed yet. */
  get isPending(): boolean {
    return this.result === null || (this.#failingSince !== null && this.result.error === null);
  }

  /** Checks a working path at once instead of waiting for the interval. */
  checkNow(): void {
    if (this.#closed || this.#isChecking || this.#failingSince !== null) return;
    this.#stopTimer();
    void this.#check();
  }

  close(): void {
    this.#closed = true;
    this.#stopTimer();
  }

  /** Runs one check, updates `result`, schedules the next check, and calls the callbacks. */
  async #check(): Promise<void> {
    const { now, frequency, onChange, onFirstFailure } = this.options;
    const startedAt = now();
    this.#isChecking = true;
    const latestResult = await this.#tryClients();
    this.#isChecking = false;
    if (this.#closed) return;
    const summaryBefore = this.#summary();
    const wasWorking = this.#failingSince === null;
    const hasFailed = latestResult !== null && latestResult.error !== null;
    this.#failingSince = hasFailed ? (this.#failingSince ?? startedAt) : null;
    const isConfirmed = this.#failingSince === null || now() - this.#failingSince >= pathTimesMs.confirm;
    if (isConfirmed) this.result = latestResult;
    const regularIntervalMs = this.#failingSince === null ? pathTimesMs[frequency] : pathTimesMs.failing;
    // While the result is pending, check again after the shortest delay.
    const delayMs = this.isPending ? pathTimesMs.secondClient : regularIntervalMs;
    this.#stopTimer = nodeTimers.after(delayMs, () => void this.#check());
    if (wasWorking && this.#failingSince !== null) onFirstFailure?.();
    if (this.#summary() !== summaryBefore) onChange();
  }

  /** Returns the state that callers can see as a string, to detect changes. */
  #summary(): string {
    return JSON.stringify([this.isPending, this.result?.from, this.result?.error?.message]);
  }

  /**
   * Tries the client that worked last, and a second one if the first fails or is slow. Returns the first success, or
   * else the first client's failure. Null if no client can run.
   */
  async #tryClients(): Promise<PathResult | null> {
    const clients = this.options.clients();
    const lastWorkingClient = this.result?.error === null ? this.result.from : null;
    const [firstClient, secondClient] = clients.toSorted(
      (a, b) => Number(b === lastWorkingClient) - Number(a === lastWorkingClient),
    );
    if (firstClient === undefined) return null;
    const firstAttempt = this.#tryFrom(firstClient);
    if (secondClient === undefined) return this.#confirmRefusal(await firstAttempt);
    // The first client gets a head start. `earlyResult` is null if its attempt has not finished by then.
    const earlyResult = await withFallback(firstAttempt, pathTimesMs.secondClient, null, { ref: false });
    if (earlyResult?.error === null || this.#closed) return earlyResult;
    const secondAttempt = this.#tryFrom(secondClient);
    const fasterResult = await Promise.race([firstAttempt, secondAttempt]);
    if (fasterResult.error === null) return fasterResult;
    const bothResults = await Promise.all([firstAttempt, secondAttempt]);
    return bothResults.find(({ error }) => error === null) ?? bothResults[0];
  }

  /**
   * If the server has refused an attempt, repeats the attempt from the `witness` node, to tell a bad login from a
   * server that refuses everyone. Returns the witness's result if the witness gets through, and otherwise `result`.
   */
  async #confirmRefusal(result: PathResult): Promise<PathResult> {
    const { witness = result.from } = this.options;
    const wasRefused = result.error?.code === 'source/unreadable';
    if (!wasRefused || witness === result.from) return result;
    const witnessResult = await this.#tryFrom(witness);
    return witnessResult.error === null ? witnessResult : result;
  }

  async #tryFrom(from: string): Promise<PathResult> {
    try {
      await this.options.attempt(from);
      return { from, error: null };
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return { from, error };
    }
  }
}
