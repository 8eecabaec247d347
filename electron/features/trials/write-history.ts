import type { WriteResult } from '../../../shared/model/experiment.ts';
import type { Millis } from '../../../shared/model/observed.ts';

/** The time between two writes of a client, unless its links or its requests are slow. */
export const defaultWriteIntervalMs = 200;

/** One write of a test client. Each write inserts its own row, so that lost writes can be identified. */
export interface ClientWrite {
  /** The write's number, which its row contains. */
  readonly n: number;
  readonly sentAt: Millis;
  /** When the result arrived. Null while the write is pending. */
  readonly endedAt: Millis | null;
  /**
   * The outcome, or null while the write is pending. `refused`: no server has accepted it. `unknown`: there was no
   * response in time, so a server can still commit it.
   */
  readonly result: WriteResult | null;
  /** The reason why the write was not acknowledged, or null. */
  readonly failureReason: string | null;
}

/** A write that a server has acknowledged. */
export type AcknowledgedWrite = ClientWrite & { readonly endedAt: Millis };

/**
 * The writes of one test client, in the order in which they were sent. Trials compute downtime and lost writes from
 * this history.
 */
export class WriteHistory {
  readonly #writes: ClientWrite[] = [];
  #forgottenCount = 0;

  constructor(public pace: number = defaultWriteIntervalMs) {}

  get writes(): readonly ClientWrite[] {
    return this.#writes;
  }

  /** The number of writes sent, including those dropped by {@link forgetUpTo}. */
  get sentCount(): number {
    return this.#forgottenCount + this.#writes.length;
  }

  /** The writes that have no result yet. */
  get pendingWrites(): readonly ClientWrite[] {
    return this.#writes.filter(({ result }) => result === null);
  }

  /** The writes that were refused, or got no response. */
  get failedWrites(): readonly ClientWrite[] {
    return this.#writes.filter(({ result }) => result === 'refused' || result === 'unknown');
  }

  /** The error message of the last failed write, or null if none has failed. */
  get lastError(): string | null {
    return this.failedWrites.at(-1)?.failureReason ?? null;
  }

  /** The shortest latency among the last three acknowledged writes, in milliseconds. 0 if there are none. */
  get roundTrip(): number {
    const recent = this.listAcknowledged().slice(-3);
    return recent.length === 0 ? 0 : Math.min(...recent.map(({ sentAt, endedAt }) => endedAt - sentAt));
  }

  /** Returns the acknowledged writes. @param since leaves out writes that were sent before this time */
  listAcknowledged(since: Millis = Number.NEGATIVE_INFINITY): readonly AcknowledgedWrite[] {
    return this.#writes.filter(
      (write): write is AcknowledgedWrite => write.result === 'acknowledged' && write.sentAt >= since,
    );
  }

  /** Returns a copy with only the writes that had their result by this time. */
  copyUntil(at: Millis): WriteHistory {
    const copy = new WriteHistory(this.pace);
    for (const write of this.#writes) if (write.endedAt !== null && write.endedAt <= at) copy.#writes.push(write);
    return copy;
  }

  /** Adds a write that is being sent. @returns a function that records its result */
  recordSend(n: number, sentAt: Millis): (result: WriteResult, endedAt: Millis, why?: string) => void {
    const absoluteIndex = this.sentCount;
    this.#writes.push({ n, sentAt, endedAt: null, result: null, failureReason: null });
    return (result, endedAt, why) => {
      // The write may have been dropped by `forgetUpTo` in the meantime.
      if (absoluteIndex >= this.#forgottenCount)
        this.#writes[absoluteIndex - this.#forgottenCount] = { n, sentAt, endedAt, result, failureReason: why ?? null };
    };
  }

  /**
   * Drops the oldest writes, to bound the memory of a client that runs indefinitely.
   * @param totalCount how many writes are to be gone afterwards, including those dropped earlier
   */
  forgetUpTo(totalCount: number): void {
    this.#forgottenCount += this.#writes.splice(0, Math.max(0, totalCount - this.#forgottenCount)).length;
  }
}
