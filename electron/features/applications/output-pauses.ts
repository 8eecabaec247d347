import { minSilenceMs, type ApplicationStall } from '../../../shared/model/application.ts';
import type { FaultSpan } from '../../../shared/model/experiment.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { OutputStream } from './output-recorder.ts';

interface Span {
  readonly from: Millis;
  readonly to: Millis;
}

/** A pause of all output, or with `firstErrorAt` of stdout only. */
interface Pause extends Span {
  readonly firstErrorAt: Millis | null;
}

/** Tracks the pauses in an application's output, from the time at which it is ready. */
export class OutputPauses {
  #lastOutputAt: Millis;
  #lastStdoutAt: Millis;
  #firstErrorAt: Millis | null = null;
  #longestSilence: Span | null = null;
  /** The notable pauses that have ended. */
  readonly #pauses: Pause[] = [];

  constructor(readyAt: Millis) {
    this.#lastOutputAt = this.#lastStdoutAt = readyAt;
  }

  add(stream: OutputStream, at: Millis): void {
    this.#longestSilence = this.findLongestSilence(at);
    this.#addIfNotable({ from: this.#lastOutputAt, to: at, firstErrorAt: null });
    this.#lastOutputAt = at;
    if (stream === 'stderr') this.#firstErrorAt ??= at;
    else {
      if (this.#firstErrorAt !== null)
        this.#addIfNotable({ from: this.#lastStdoutAt, to: at, firstErrorAt: this.#firstErrorAt });
      [this.#lastStdoutAt, this.#firstErrorAt] = [at, null];
    }
  }

  /** Returns the longest period without output until `now`. */
  findLongestSilence(now: Millis): Span {
    const longest = this.#longestSilence;
    const isLongestNow = longest === null || now - this.#lastOutputAt > longest.to - longest.from;
    return isLongestNow ? { from: this.#lastOutputAt, to: now } : longest;
  }

  /** Lists the pauses that have outlasted one of these faults. All times are absolute. */
  listStalls(faults: readonly FaultSpan[]): readonly ApplicationStall[] {
    // Errors end a silence, but are no progress. So a pause of stdout, which is recorded later, takes precedence.
    const pauseByFault = faults.map((fault) => this.#pauses.findLast((pause) => hasOutlasted(pause, fault)));
    return [...new Set(pauseByFault.filter((pause) => pause !== undefined))].map((pause) => ({
      from: pause.from,
      to: pause.to,
      faults: faults.filter((_, index) => pauseByFault[index] === pause).map(({ title }) => title),
      hasErrors: pause.firstErrorAt !== null,
    }));
  }

  #addIfNotable(pause: Pause): void {
    if (pause.to - pause.from > minSilenceMs) this.#pauses.push(pause);
  }
}

function hasOutlasted({ from, to, firstErrorAt }: Pause, { from: begunAt, inPlace, ending }: FaultSpan): boolean {
  if (ending === undefined || to < ending) return false;
  // An application that used stderr before the fault may log its progress there.
  if (firstErrorAt !== null && (firstErrorAt < begunAt || firstErrorAt > ending)) return false;
  // A pause that begins just before the end of a fault is due to the repair.
  return from <= (inPlace ?? begunAt) || ending - from > minSilenceMs;
}
