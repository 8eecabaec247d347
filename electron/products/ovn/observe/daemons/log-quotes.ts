import type { LogLine } from '../../../../../shared/model/logs.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import type { ObservedLab, ObserverPart } from '../../../../core/observers/observed-lab.ts';
import { readLastLogLines, quoteLogLine } from '../../../../core/recipes/causes.ts';
import { Poller } from '../../../../lib/poller.ts';
import { ovsLogFile } from '../../logs.ts';

/** The interval between two reads of a log. */
const pollIntervalMs = 5000;
/** Only lines from this last period of a log count, so that an old error does not explain a new problem. */
const recentWindowMs = 30_000;

/**
 * Finds a line in the log of a node. Returns null if none matches, or the log has not been read yet.
 * @param patterns in order of preference
 */
export type FindQuote = (node: string, path: string, patterns: readonly RegExp[]) => Quote | null;

/** Reads no log. Only the message of a warning that is not confirmed yet is shown. */
export const findNoQuote: FindQuote = () => null;

interface LogTail {
  /** The last lines of the log, or null until the first read has finished. */
  lines: readonly LogLine[] | null;
  readonly poller: Poller;
}

/**
 * Polls the tails of the logs from which warnings quote lines. A log is only read for as long as a warning searches it.
 */
export class LogQuotes implements ObserverPart {
  #tails = new Map<string, LogTail>();
  #isClosed = false;

  constructor(private readonly lab: Pick<ObservedLab, 'pace' | 'nodes' | 'getSockets' | 'reportChange'>) {}

  get waiting(): boolean {
    return [...this.#tails.values()].some(({ lines }) => lines === null);
  }

  /**
   * Calls `buildWarnings` with a function that searches logs. Afterwards, stops polling every log that it did not
   * search.
   */
  evaluateWarnings<T>(buildWarnings: (find: FindQuote) => T): T {
    const usedTails = new Map<string, LogTail>();
    const result = buildWarnings((node, path, patterns) => {
      const nodeId = this.lab.nodes.findByName(node)?.id;
      if (nodeId === undefined || this.#isClosed) return null;
      const key = `${nodeId} ${path}`;
      const tail = usedTails.get(key) ?? this.#tails.get(key) ?? this.#startPolling(nodeId, node, path);
      usedTails.set(key, tail);
      return findBestLogLine(tail.lines ?? [], patterns);
    });
    for (const [key, tail] of this.#tails) if (!usedTails.has(key)) tail.poller.close();
    this.#tails = usedTails;
    return result;
  }

  close(): void {
    this.#isClosed = true;
    // An evaluation that searches no log stops all polling.
    this.evaluateWarnings(() => null);
  }

  #startPolling(nodeId: string, node: string, path: string): LogTail {
    const poll = async (signal: AbortSignal) => {
      const lines = (await readLastLogLines(this.lab.getSockets(nodeId), node, ovsLogFile(path))) ?? [];
      const hasChanged = tail.lines === null || tail.lines.at(-1)?.text !== lines.at(-1)?.text;
      tail.lines = lines;
      if (hasChanged && !signal.aborted) this.lab.reportChange();
      return pollIntervalMs;
    };
    const poller = new Poller(poll, undefined, this.lab.pace);
    const tail: LogTail = { lines: null, poller };
    poller.request();
    return tail;
  }
}

/** Returns the last recent line that matches the most preferred pattern, or null if none does. */
export function findBestLogLine(lines: readonly LogLine[], patterns: readonly RegExp[]): Quote | null {
  // Statistics are still logged long after an error, and so do not end the period.
  const lastLoggedAt = lines.findLast(({ isRoutine }) => isRoutine !== true)?.at ?? 0;
  const candidateLines = lines.filter(
    ({ at, text }, index) =>
      lastLoggedAt - at <= recentWindowMs && !isResolvedConnectionFailure(text, lines.slice(index)),
  );
  const [line] = patterns.flatMap((pattern) => candidateLines.findLast(({ text }) => pattern.test(text)) ?? []);
  return line === undefined ? null : quoteLogLine(line);
}

/** Whether a line is about a failed attempt to connect, and a later attempt has succeeded. */
function isResolvedConnectionFailure(line: string, laterLines: readonly LogLine[]): boolean {
  const remote = /\|reconnect\|\w+\|(\S+): connection attempt /.exec(line)?.[1];
  return remote !== undefined && laterLines.some(({ text }) => text.endsWith(`|${remote}: connected`));
}
