import type { Millis } from '../../../../shared/model/observed.ts';
import type { WritePause, WriteSpan } from '../../../../shared/model/writing.ts';
import { steadyWritesMs } from '../checks/writes-work.ts';

/** The maximum number of spans. Older ones are dropped. */
const maxSpans = 200;

/** Writes that are at least this far apart get separate spans. */
const maxGapInSpanMs = 3000;

/** Merges consecutive writes with the same outcome into spans of time, for the chart of Keep writing. */
export class WriteSpans {
  readonly #spans: WriteSpan[] = [];

  get all(): readonly WriteSpan[] {
    return [...this.#spans];
  }

  /** Adds a write, which must not be older than the last one in its lane. */
  add(lane: number, kind: WriteSpan['kind'], at: Millis): void {
    const index = this.#spans.findLastIndex((span) => span.lane === lane);
    const last = this.#spans[index];
    if (last?.kind === kind && at >= last.from && at - last.to < maxGapInSpanMs)
      this.#spans[index] = { ...last, to: Math.max(last.to, at) };
    else if (this.#spans.push({ lane, kind, from: at, to: at }) > maxSpans) this.#spans.shift();
  }
}

/**
 * Tracks the latest and the longest period without an acknowledged write. A pause continues if writes fail again within
 * {@link steadyWritesMs}.
 */
export class WritePauseTracker {
  last: WritePause | null = null;
  /** The duration of the longest completed pause, in milliseconds. */
  longest: number | null = null;
  #acknowledgedAt: Millis | null = null;

  recordFailed(sentAt: Millis): void {
    const { last } = this;
    if (last?.to === null) return;
    const from = this.#acknowledgedAt ?? sentAt;
    this.last = { from: last !== null && from - last.to < steadyWritesMs ? last.from : from, to: null };
  }

  recordAcknowledged(at: Millis): void {
    this.#acknowledgedAt = Math.max(at, this.#acknowledgedAt ?? at);
    if (this.last?.to !== null) return;
    this.last = { from: this.last.from, to: this.#acknowledgedAt };
    this.longest = Math.max(this.longest ?? 0, this.#acknowledgedAt - this.last.from);
  }

  /**
   * Call this when no write will be tried for a while. An ongoing pause is discarded, because its end would not be
   * observed.
   */
  interrupt(): void {
    this.#acknowledgedAt = null;
    if (this.last?.to === null) this.last = null;
  }
}
