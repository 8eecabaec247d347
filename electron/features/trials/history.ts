import type { WriteResult } from '../../../shared/model/experiment.ts';
import type { Millis } from '../../../shared/model/observed.ts';

/** Milliseconds between two writes of a client, unless its links or its requests are slow. */
export const usualPace = 200;

/** One write of a client. Each is a row of its own, so that lost ones can be named. */
export interface Write {
  readonly n: number;
  readonly sentAt: Millis;
  /** Null while there is no result. */
  readonly endedAt: Millis | null;
  /**
   * `refused`: no server has taken it. `unknown`: there was no response in time, so a server can still commit it. Null
   * until then.
   */
  readonly result: WriteResult | null;
  /** Why it was not acknowledged. */
  readonly why: string | null;
}

/** A write that a server has acknowledged. */
export type Acknowledged = Write & { readonly endedAt: Millis };

/** The writes of one client, in the order in which they were sent. All checks of all trials read this. */
export class History {
  readonly #writes: Write[] = [];
  #forgotten = 0;

  /** @param pace milliseconds that the client leaves between two writes */
  constructor(public pace: number = usualPace) {}

  get writes(): readonly Write[] {
    return this.#writes;
  }

  /** How many writes were sent, including those that are forgotten. */
  get sent(): number {
    return this.#forgotten + this.#writes.length;
  }

  /** The writes that have no result yet. */
  get waiting(): readonly Write[] {
    return this.#writes.filter(({ result }) => result === null);
  }

  /** The writes that were refused, or got no response. */
  get failed(): readonly Write[] {
    return this.#writes.filter(({ result }) => result === 'refused' || result === 'unknown');
  }

  /** Why the last failed write failed. Null if none has. */
  get why(): string | null {
    return this.failed.at(-1)?.why ?? null;
  }

  /** Milliseconds that a write takes at best, of late. */
  get roundTrip(): number {
    const last = this.acknowledged().slice(-3);
    return last.length === 0 ? 0 : Math.min(...last.map(({ sentAt, endedAt }) => endedAt - sentAt));
  }

  /** @param since only those that were sent from then on */
  acknowledged(since: Millis = Number.NEGATIVE_INFINITY): readonly Acknowledged[] {
    return this.#writes.filter(
      (write): write is Acknowledged => write.result === 'acknowledged' && write.sentAt >= since,
    );
  }

  /** Adds a write that is being sent. @returns a function that records its result */
  send(n: number, sentAt: Millis): (result: WriteResult, endedAt: Millis, why?: string) => void {
    const at = this.sent;
    this.#writes.push({ n, sentAt, endedAt: null, result: null, why: null });
    return (result, endedAt, why) => {
      if (at >= this.#forgotten) this.#writes[at - this.#forgotten] = { n, sentAt, endedAt, result, why: why ?? null };
    };
  }

  /** Forgets the first writes, for a client that never ends. @param count how many since the beginning */
  forgetUpTo(count: number): void {
    this.#forgotten += this.#writes.splice(0, Math.max(0, count - this.#forgotten)).length;
  }
}
