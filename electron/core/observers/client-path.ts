import { LabError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import { withFallback } from '../../lib/with-timeout.ts';

/** All in milliseconds. */
export const pathTimes = {
  /** Between two checks, e.g. of the server that takes the writes. */
  often: 5000,
  /** The same for the other servers. */
  rarely: 20_000,
  /** Between two checks while the path fails. */
  failing: 2000,
  /** Until a second client tries too, so that a broken client is not taken for a broken server. */
  secondClient: 1000,
  /** A path that fails for a shorter time is not reported: a new leader or a moved address needs a moment. */
  confirm: 2500,
} as const;

/** How one client fared. */
export interface PathResult {
  /** The node of the client. */
  readonly from: string;
  /** Null if it worked. */
  readonly error: LabError | null;
}

export interface PathOptions {
  readonly pace: 'often' | 'rarely';
  /** The nodes on which clients can run now, the preferred one first. */
  readonly clients: () => readonly string[];
  /**
   * The client that tries if the only one is refused. A refusal shows that the network works, so it can be on the
   * server's own node.
   */
  readonly witness?: string | undefined;
  /** @throws LabError if it does not work */
  readonly attempt: (from: string) => Promise<void>;
  readonly now: () => Millis;
  readonly onChange: () => void;
  /** Called when it begins to fail, before that is reported. */
  readonly onDoubt?: () => void;
}

/** The way from clients to one server in one role, checked again and again. */
export class ClientPath {
  /** Null until it has worked, or has failed for long enough. */
  result: PathResult | null = null;
  #failingSince: Millis | null = null;
  #isChecking = false;
  #closed = false;
  #stopTimer: () => void;

  constructor(private readonly options: PathOptions) {
    this.#stopTimer = nodeTimers.after(0, () => void this.#check());
  }

  /** The result may be about to change for the worse. */
  get isOpen(): boolean {
    return this.result === null || (this.#failingSince !== null && this.result.error === null);
  }

  /** Checks a path that works before its turn. */
  checkNow(): void {
    if (this.#closed || this.#isChecking || this.#failingSince !== null) return;
    this.#stopTimer();
    void this.#check();
  }

  close(): void {
    this.#closed = true;
    this.#stopTimer();
  }

  async #check(): Promise<void> {
    const { now, pace, onChange, onDoubt } = this.options;
    const startedAt = now();
    this.#isChecking = true;
    const seen = await this.#tryClients();
    this.#isChecking = false;
    if (this.#closed) return;
    const before = this.#summary();
    const hasWorked = this.#failingSince === null;
    this.#failingSince = seen === null || seen.error === null ? null : (this.#failingSince ?? startedAt);
    if (this.#failingSince === null || now() - this.#failingSince >= pathTimes.confirm) this.result = seen;
    const pause = this.isOpen
      ? pathTimes.secondClient
      : this.#failingSince !== null
        ? pathTimes.failing
        : pathTimes[pace];
    this.#stopTimer = nodeTimers.after(pause, () => void this.#check());
    if (hasWorked && this.#failingSince !== null) onDoubt?.();
    if (this.#summary() !== before) onChange();
  }

  #summary(): string {
    return JSON.stringify([this.isOpen, this.result?.from, this.result?.error?.message]);
  }

  /** The first success, or else the first client's failure. Null if no client can run. */
  async #tryClients(): Promise<PathResult | null> {
    const clients = this.options.clients();
    const worked = this.result?.error === null ? this.result.from : null;
    const [one, other] = clients.toSorted((a, b) => Number(b === worked) - Number(a === worked));
    if (one === undefined) return null;
    const first = this.#tryFrom(one);
    if (other === undefined) return this.#witnessed(await first);
    const early = await withFallback(first, pathTimes.secondClient, null, { ref: false });
    if (early?.error === null || this.#closed) return early;
    const second = this.#tryFrom(other);
    const sooner = await Promise.race([first, second]);
    if (sooner.error === null) return sooner;
    const both = await Promise.all([first, second]);
    return both.find(({ error }) => error === null) ?? both[0];
  }

  async #witnessed(result: PathResult): Promise<PathResult> {
    const { witness = result.from } = this.options;
    if (result.error?.code !== 'source/unreadable' || witness === result.from) return result;
    const second = await this.#tryFrom(witness);
    return second.error === null ? second : result;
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
