import type { LogLine } from '../../../../shared/model/logs.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { getLineKind, getLineTraits, type LineTraits } from './line-kind.ts';

/** The most kinds that are kept of one node. Those that have not occurred for the longest time are dropped first. */
export const maxKindsPerNode = 1000;
/** The most occurrences of one kind whose times are kept. */
const maxTimes = 32;
/** Occurrences this close together count as one moment, so that a flood does not push out all earlier times. */
const sameMomentMs = 250;
const minFloodLines = 200;

/** The occurrences of one kind of line in one log of a node. */
export interface KindTally extends LineTraits {
  /** The name of the log and the line's kind. It is the same on every node. */
  readonly key: string;
  readonly latestLine: LogLine;
  readonly count: number;
  /** How many of the latest occurrences have followed each other without a pause. */
  readonly burstCount: number;
  readonly firstAt: Millis;
  /** The latest moments at which it occurred, oldest first. */
  readonly times: readonly Millis[];
}

/** Returns the key of a line's {@link KindTally}. */
export const getKindKey = ({ file, text }: Pick<LogLine, 'file' | 'text'>): string => `${file} ${getLineKind(text)}`;

/** Whether a failure comes so fast that no healthy lab logs it like that, and one read only spans a moment of it. */
export const isFlood = ({ isFailure, burstCount }: KindTally): boolean => isFailure && burstCount >= minFloodLines;

/** Counts the lines of one node by their kinds, in bounded memory. */
export class KindTallies {
  readonly #tallyByKey = new Map<string, KindTally>();

  list(): readonly KindTally[] {
    return [...this.#tallyByKey.values()];
  }

  has(key: string): boolean {
    return this.#tallyByKey.has(key);
  }

  /** Counts lines. Those of each log must come in their order. */
  add(lines: readonly LogLine[]): void {
    const changedKeys = new Set<string>();
    for (const line of lines) {
      const isStackFrame = line.untimed === true && /^\s/.test(line.text);
      if (isStackFrame || line.level === 'debug' || line.isRoutine) continue;
      const key = getKindKey(line);
      const earlier = this.#tallyByKey.get(key) ?? { ...getLineTraits(line), count: 0, firstAt: line.at, times: [] };
      const isNewMoment = line.at - (earlier.times.at(-1) ?? -Infinity) >= sameMomentMs;
      const times = isNewMoment ? [...earlier.times.slice(1 - maxTimes), line.at] : earlier.times;
      const continuesBurst = 'latestLine' in earlier && line.at - earlier.latestLine.at < sameMomentMs;
      const burstCount = continuesBurst ? earlier.burstCount + 1 : 1;
      this.#tallyByKey.set(key, { ...earlier, key, burstCount, latestLine: line, count: earlier.count + 1, times });
      changedKeys.add(key);
    }
    if (this.#tallyByKey.size > maxKindsPerNode) {
      const newestFirst = this.list().toSorted((a, b) => b.latestLine.at - a.latestLine.at);
      for (const { key } of newestFirst.slice(maxKindsPerNode)) this.#tallyByKey.delete(key);
    }
    for (const key of changedKeys) this.#detach(key);
  }

  /** Replaces a tally by a copy, because V8 keeps the whole text of a read alive for as long as a slice of it is. */
  #detach(key: string): void {
    const tally = this.#tallyByKey.get(key);
    if (tally === undefined) return;
    const copy = structuredClone(tally);
    this.#tallyByKey.delete(key);
    this.#tallyByKey.set(copy.key, copy);
  }
}
