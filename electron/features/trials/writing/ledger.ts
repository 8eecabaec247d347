import type { Millis } from '../../../../shared/model/observed.ts';
import type { Risk, WriteSpan } from '../../../../shared/model/writing.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';
import { Pauses, Spans } from './spans.ts';

/** In ms. A write is watched for at least this long. */
const watchedFor = 30_000;

/** The most writes that are watched. At the usual pace, they are those of ten minutes. */
export const mostWatched = 3000;

/** The counts of one client, or of all. */
export interface Score {
  acknowledged: number;
  failed: number;
  lost: number;
}

export const newScore = (): Score => ({ acknowledged: 0, failed: 0, lost: 0 });

/** An acknowledged write whose row is still needed. */
export interface Watched {
  readonly series: string;
  readonly n: number;
  /** When it was acknowledged. */
  readonly at: Millis;
  readonly lane: number;
  /** That of its client. */
  readonly score: Score;
  /**
   * Writes of the same stream went from one client to one server, so a copy that has one of them has the earlier ones.
   */
  readonly stream: string;
  /** The nodes whose copies are known to have it. */
  readonly on: Set<string>;
  /** Whether the last list of rows had it. Null until it was looked for. */
  isListed: boolean | null;
  isAtRisk: boolean;
}

/** What became of the writes of Keep writing. It only keeps those that can still be lost, and counts the others. */
export class Ledger {
  readonly total = newScore();
  readonly pauses = new Pauses();
  unchecked = 0;
  #watched: Watched[] = [];
  readonly #sent = new Spans();
  readonly #lost = new Spans();

  constructor(private readonly most: number = mostWatched) {}

  /** Oldest first. */
  get watched(): readonly Watched[] {
    return this.#watched;
  }

  get isFull(): boolean {
    return this.#watched.length >= this.most;
  }

  get risks(): readonly Risk[] {
    const groups = new Map<string, Risk>();
    for (const { on } of this.#watched.filter(({ isAtRisk }) => isAtRisk)) {
      const nodes = [...on].toSorted(compareNames);
      groups.set(nodes.join(), { nodes, count: (groups.get(nodes.join())?.count ?? 0) + 1 });
    }
    return [...groups.values()].toSorted((a, b) => b.count - a.count);
  }

  get spans(): readonly WriteSpan[] {
    const atRisk = new Spans();
    for (const { isAtRisk, lane, at } of this.#watched) if (isAtRisk) atRisk.add(lane, 'at-risk', at);
    return [...this.#sent.all, ...atRisk.all, ...this.#lost.all];
  }

  acknowledged(write: Omit<Watched, 'isListed' | 'isAtRisk'>): void {
    for (const score of [this.total, write.score]) score.acknowledged += 1;
    this.#watched.push({ ...write, isListed: null, isAtRisk: false });
    this.#sent.add(write.lane, 'acknowledged', write.at);
  }

  failed(own: Score, lane: number, sentAt: Millis): void {
    for (const score of [this.total, own]) score.failed += 1;
    this.#sent.add(lane, 'failed', sentAt);
  }

  /** A write that was lost once stays lost, even if a returning copy has it. */
  lose(writes: readonly Watched[]): void {
    for (const { score, lane, at } of writes) {
      for (const one of [this.total, score]) one.lost += 1;
      this.#lost.add(lane, 'lost', at);
    }
    this.#forget(writes);
  }

  /** Stops watching old writes that all these copies have. To make room, also those that are not at risk. */
  settle(copies: readonly string[], now: Millis): void {
    const old = this.#watched.filter(({ at, isListed, isAtRisk }) => now - at >= watchedFor && isListed && !isAtRisk);
    const surplus = this.#watched.length - 0.9 * this.most;
    this.#forget(old.filter(({ on }, index) => index < surplus || copies.every((node) => on.has(node))));
  }

  /** Stops watching all writes, because their rows are about to be removed or replaced. */
  close(): void {
    this.unchecked += this.#watched.filter(({ isListed }) => isListed !== true).length;
    this.#watched = [];
  }

  #forget(writes: readonly Watched[]): void {
    const gone = new Set(writes);
    if (gone.size > 0) this.#watched = this.#watched.filter((write) => !gone.has(write));
  }
}
