import { minShownGapMs, type ObservationGap } from '../../../../shared/model/gap.ts';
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

/** In a pause with more gaps, the newest ones are joined. */
const maxGapsPerPause = 50;

/**
 * Tracks the latest and the longest pause, which is a period without an acknowledged write. If writes fail again within
 * {@link steadyWritesMs} after a pause, that pause is reopened.
 * A *gap* is the time between two observed writes in which others could not be observed. It neither begins nor ends a
 * pause, and a pause keeps the gaps that it spans.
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
  /** The total duration of the gaps that have ended. */
  unobservedMs = 0;
  #lastAcknowledgedAt: Millis | null = null;
  #lastResultAt: Millis | null = null;
  #unobservedAt: Millis = -Infinity;

  /** When the present gap began, or null if there is none. */
  get unobservedSince(): Millis | null {
    return this.#unobservedAt - (this.#lastResultAt ?? Infinity) >= minShownGapMs ? this.#lastResultAt : null;
  }

  /** The latest pause, which does not go on growing once a write has been acknowledged. */
  get shownPause(): WritePause | null {
    const pause = this.latestPause;
    const at = this.heldBackAcknowledgementAt;
    if (pause?.to !== null) return pause;
    const to = at !== null && at > pause.from ? at : null;
    const from = this.unobservedSince;
    return { ...(from === null || from > (to ?? Infinity) ? pause : withGap(pause, { from, to })), to };
  }

  get #isPauseOngoing(): boolean {
    return this.latestPause !== null && this.latestPause.to === null;
  }

  /** Begins a pause at the last acknowledged write, unless one is ongoing. */
  recordFailed(sentAt: Millis, endedAt = sentAt): void {
    // Writes may have worked until the end of a gap.
    if (this.#endGap(sentAt, endedAt)) this.#lastAcknowledgedAt = null;
    if (this.#isPauseOngoing) return;
    const { latestPause } = this;
    const from = this.#lastAcknowledgedAt ?? sentAt;
    const reopensLastPause = latestPause !== null && latestPause.to !== null && from - latestPause.to < steadyWritesMs;
    if (latestPause !== null && !reopensLastPause)
      this.earlierPauses = [...this.earlierPauses, latestPause].slice(-maxEarlierPauses);
    this.latestPause = { ...(reopensLastPause ? latestPause : { from }), to: null };
  }

  /** Begins a pause for a client whose first write is held up, if writes have worked before. */
  recordStall(): void {
    if (this.#lastAcknowledgedAt !== null && this.unobservedSince === null) this.recordFailed(this.#lastAcknowledgedAt);
  }

  /** Records that no write could be observed at this time. */
  recordUnobserved(at: Millis): void {
    this.#unobservedAt = Math.max(at, this.#unobservedAt);
  }

  /** Ends the ongoing pause, if there is one. */
  recordAcknowledged(at: Millis): void {
    this.#endGap(at, at);
    this.#lastAcknowledgedAt = Math.max(at, this.#lastAcknowledgedAt ?? at);
    if (this.latestPause === null || !this.#isPauseOngoing) return;
    this.latestPause = { ...this.latestPause, to: this.#lastAcknowledgedAt };
    this.longestPauseMs = Math.max(this.longestPauseMs ?? 0, measureOutage(this.latestPause, at));
  }

  /**
   * Call this when the cluster will be another one by the next write, or stands still until then. An ongoing pause is
   * discarded, because it has no end that could be measured.
   */
  discardOngoingPause(): void {
    this.#lastAcknowledgedAt = this.#lastResultAt = null;
    if (this.#isPauseOngoing) this.latestPause = null;
  }

  /** Takes the times of an observed write. @returns whether that has ended a gap */
  #endGap(sentAt: Millis, endedAt: Millis): boolean {
    const from = this.unobservedSince;
    this.#lastResultAt = Math.max(endedAt, this.#lastResultAt ?? endedAt);
    // A result that was held back can be from before the gap.
    if (from === null || sentAt - from < minShownGapMs) return false;
    this.unobservedMs += sentAt - from;
    if (this.latestPause?.to === null) this.latestPause = withGap(this.latestPause, { from, to: sentAt });
    return true;
  }
}

function withGap(pause: WritePause, { from, to }: ObservationGap): WritePause {
  const { gaps = [] } = pause;
  return { ...pause, gaps: [...gaps.slice(0, maxGapsPerPause), { from: gaps[maxGapsPerPause]?.from ?? from, to }] };
}
