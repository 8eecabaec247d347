import type { LogLine } from '../../../../../shared/model/logs.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import type { ObservedLab, Part } from '../../../../core/observers/observed-lab.ts';
import { lastLines, quoteOf } from '../../../../core/recipes/causes.ts';
import { ovsLogAt } from '../../logs.ts';

/** Milliseconds between two readings of a log. */
const pace = 5000;
/**
 * Milliseconds. An error counts if it is this near to the end of the log, so that an old one does not explain a new
 * problem.
 */
const episode = 30_000;

/**
 * Finds a line in the log of a node. Null if there is none, or the log has not been read yet.
 * @param patterns the best first
 */
export type FindQuote = (node: string, path: string, patterns: readonly RegExp[]) => Quote | null;

interface Reading {
  /** Null before the first reading has ended. */
  lines: readonly LogLine[] | null;
  stop: () => void;
}

/** The ends of the logs that warnings quote. A log is only read for as long as a warning asks for it. */
export class LogQuotes implements Part {
  #readings = new Map<string, Reading>();
  #closed = false;

  constructor(private readonly lab: Pick<ObservedLab, 'nodes' | 'sockets' | 'changed'>) {}

  get waiting(): boolean {
    return [...this.#readings.values()].some(({ lines }) => lines === null);
  }

  /** The logs that `build` does not ask for are not read any more. */
  round<T>(build: (find: FindQuote) => T): T {
    const used = new Map<string, Reading>();
    const result = build((node, path, patterns) => {
      const id = this.lab.nodes.named(node)?.id;
      if (id === undefined || this.#closed) return null;
      const key = `${id} ${path}`;
      const reading = used.get(key) ?? this.#readings.get(key) ?? this.#open(id, node, path);
      used.set(key, reading);
      return bestLine(reading.lines ?? [], patterns);
    });
    for (const [key, reading] of this.#readings) if (!used.has(key)) reading.stop();
    this.#readings = used;
    return result;
  }

  close(): void {
    this.#closed = true;
    this.round(() => null);
  }

  #open(id: string, node: string, path: string): Reading {
    let isStopped = false;
    let stopTimer = () => {};
    const reading: Reading = {
      lines: null,
      stop: () => {
        isStopped = true;
        stopTimer();
      },
    };
    const read = async () => {
      const lines = (await lastLines(this.lab.sockets(id), node, ovsLogAt(path))) ?? [];
      if (isStopped) return;
      const isNews = reading.lines === null || reading.lines.at(-1)?.text !== lines.at(-1)?.text;
      reading.lines = lines;
      stopTimer = nodeTimers.after(pace, () => void read());
      if (isNews) this.lab.changed();
    };
    void read();
    return reading;
  }
}

/** The last line that matches the best pattern, near the end of the log. */
export function bestLine(lines: readonly LogLine[], patterns: readonly RegExp[]): Quote | null {
  // These are logged by themselves, long after an error.
  const end = lines.findLast(({ text }) => !text.includes('|memory|'))?.at ?? 0;
  const recent = lines.filter(({ at, text }, index) => end - at <= episode && !isOver(text, lines.slice(index)));
  const [line] = patterns.flatMap((pattern) => recent.findLast(({ text }) => pattern.test(text)) ?? []);
  return line === undefined ? null : quoteOf(line);
}

/** Whether a line is about a failed attempt to connect, and a later attempt has worked. */
function isOver(line: string, later: readonly LogLine[]): boolean {
  const remote = /\|reconnect\|\w+\|(\S+): connection attempt /.exec(line)?.[1];
  return remote !== undefined && later.some(({ text }) => text.endsWith(`|${remote}: connected`));
}
