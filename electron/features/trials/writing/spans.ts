import type { Millis } from '../../../../shared/model/observed.ts';
import { measureOutage, type WritePause, type WriteSpan } from '../../../../shared/model/writing.ts';
import { steadyWritesMs } from '../checks/writes-work.ts';

/** The maximum number of spans. Older ones are dropped. */
const maxSpans = 200;

/** Writes that are at least this far apart get separate spans. */
const maxGapInSpanMs = 3000;

/**
 * Merges consecutive writes with the same outcome into spans of time, for the chart of Keep writing. The chart has one
 * row (lane) for each side of a partition, and a single one without a partition.
 */
export class WriteSpans {
  readonly #spans: WriteSpan[] = [];

  get all(): readonly WriteSpan[] {
    return [...this.#spans];
  }

  /** Adds a write, which must not be older than the last one in its lane. */
  add(lane: number, outcome: WriteSpan['kind'], at: Millis): void {
    const index = this.#spans.findLastIndex((span) => span.lane === lane);
    const lastSpan = this.#spans[index];
    const continuesLastSpan = lastSpan?.kind === outcome && at >= lastSpan.from && at - lastSpan.to < maxGapInSpanMs;
    if (continuesLastSpan) {
      this.#spans[index] = { ...lastSpan, to: Math.max(lastSpan.to, at) };
      return;
    }
    this.#spans.push({ lane, kind: outcome, from: at, to: at });
    if (this.#spans.length > maxSpans) this.#spans.shift();
  }
}

const maxEarlierPauses = 20;

/**
 * Tracks the latest and the longest pause, which is a period without an acknowledged write. If writes fail again within
 * {@link steadyWritesMs} after a pause, that pause is reopened.
 */
export class WritePauseTracker {
  /** The latest pause, or null if there was none. Its `to` is null while it is ongoing. */
  latestPause: WritePause | null = null;
  /** The pauses before the latest, oldest first. Only the newest few are kept. */
  earlierPauses: readonly WritePause[] = [];
  /** The duration of the longest completed pause. */
  longestPauseMs: number | null = null;
  /** When a write was acknowledged that is not recorded yet, because earlier writes still have no result. */
  heldBackAcknowledgementAt: Millis | null = null;
  #lastAcknowledgedAt: Millis | null = null;

  /** The latest pause, which does not go on growing once a write has been acknowledged. */
  get shownPause(): WritePause | null {
    const pause = this.latestPause;
    const at = this.heldBackAcknowledgementAt;
    return pause?.to === null && at !== null && at > pause.from ? { from: pause.from, to: at } : pause;
  }

  get #isPauseOngoing(): boolean {
    return this.latestPause !== null && this.latestPause.to === null;
  }

  /** Begins a pause at the last acknowledged write, unless one is ongoing. */
  recordFailed(sentAt: Millis): void {
    if (this.#isPauseOngoing) return;
    const { latestPause } = this;
    const from = this.#lastAcknowledgedAt ?? sentAt;
    const reopensLastPause = latestPause !== null && latestPause.to !== null && from - latestPause.to < steadyWritesMs;
    if (latestPause !== null && !reopensLastPause)
      this.earlierPauses = [...this.earlierPauses, latestPause].slice(-maxEarlierPauses);
    this.latestPause = { from: reopensLastPause ? latestPause.from : from, to: null };
  }

  /** Begins a pause for a client whose first write is held up, if writes have worked before. */
  recordStall(): void {
    if (this.#lastAcknowledgedAt !== null) this.recordFailed(this.#lastAcknowledgedAt);
  }

  /** Ends the ongoing pause, if there is one. */
  recordAcknowledged(at: Millis): void {
    this.#lastAcknowledgedAt = Math.max(at, this.#lastAcknowledgedAt ?? at);
    if (this.latestPause === null || !this.#isPauseOngoing) return;
    this.latestPause = { from: this.latestPause.from, to: this.#lastAcknowledgedAt };
    this.longestPauseMs = Math.max(this.longestPauseMs ?? 0, measureOutage(this.latestPause, at));
  }

  /**
   * Call this when no write will be tried for a while. An ongoing pause is discarded, because its end would not be
   * observed.
   */
  discardOngoingPause(): void {
    this.#lastAcknowledgedAt = null;
    if (this.#isPauseOngoing) this.latestPause = null;
  }
}
