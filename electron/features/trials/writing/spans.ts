import type { Millis } from '../../../../shared/model/observed.ts';
import type { WritePause, WriteSpan } from '../../../../shared/model/writing.ts';
import { steadyTime } from '../checks/writes-work.ts';

/** The older ones are forgotten. */
const mostSpans = 200;

/** In ms. Writes that are further apart get a span each. */
const apart = 3000;

/** Writes as spans of time. */
export class Spans {
  readonly #spans: WriteSpan[] = [];

  get all(): readonly WriteSpan[] {
    return [...this.#spans];
  }

  /** Adds a write that is not older than the last one of its lane. */
  add(lane: number, kind: WriteSpan['kind'], at: Millis): void {
    const index = this.#spans.findLastIndex((span) => span.lane === lane);
    const last = this.#spans[index];
    if (last?.kind === kind && at >= last.from && at - last.to < apart)
      this.#spans[index] = { ...last, to: Math.max(last.to, at) };
    else if (this.#spans.push({ lane, kind, from: at, to: at }) > mostSpans) this.#spans.shift();
  }
}

/** The times without an acknowledged write. A pause continues if writes fail again within {@link steadyTime}. */
export class Pauses {
  last: WritePause | null = null;
  /** In ms. */
  longest: number | null = null;
  #acknowledgedAt: Millis | null = null;

  failed(sentAt: Millis): void {
    const { last } = this;
    if (last?.to === null) return;
    const from = this.#acknowledgedAt ?? sentAt;
    this.last = { from: last !== null && from - last.to < steadyTime ? last.from : from, to: null };
  }

  acknowledged(at: Millis): void {
    this.#acknowledgedAt = Math.max(at, this.#acknowledgedAt ?? at);
    if (this.last?.to !== null) return;
    this.last = { from: this.last.from, to: this.#acknowledgedAt };
    this.longest = Math.max(this.longest ?? 0, this.#acknowledgedAt - this.last.from);
  }

  /** No write is tried for a while, so nobody sees the end of a pause that lasts. */
  interrupt(): void {
    this.#acknowledgedAt = null;
    if (this.last?.to === null) this.last = null;
  }
}
