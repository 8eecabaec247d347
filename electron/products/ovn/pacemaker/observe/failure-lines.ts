import type { Quote } from '../../../../../shared/model/quote.ts';
import type { ObservedLab, ObserverPart } from '../../../../core/observers/observed-lab.ts';
import { quoteLogLine } from '../../../../core/recipes/causes.ts';
import { parseLogLines } from '../../../../core/recipes/log-file.ts';
import { tryRead } from '../../../../lib/try-read.ts';
import { pacemakerLog } from '../logs.ts';
import { getFailedResourceId, type FailedResourceAction } from './crm-mon.ts';

/** The timeout of a search in a log. */
const searchTimeoutMs = 10_000;

/** The line that reports a failure, null if none was found, or `searching` until the search has finished. */
type SearchResult = Quote | null | 'searching';

/**
 * Finds the line in Pacemaker's log for each failed resource action, for warnings to quote. The whole log is searched
 * once per failure, because the recovery writes so much that the line is soon far from the end. The resource agent's
 * output is not quoted, because OVN's resource agent also prints errors when it succeeds.
 */
export class FailureLines implements ObserverPart {
  /** The result for each current failure, by {@link getFailureKey}. */
  #linesByFailure = new Map<string, SearchResult>();
  readonly #abortOnClose = new AbortController();

  constructor(private readonly lab: Pick<ObservedLab, 'engine' | 'nodes' | 'now' | 'reportChange'>) {}

  /** Tells the observer that a warning may still get its quote. */
  get waiting(): boolean {
    return [...this.#linesByFailure.values()].includes('searching');
  }

  /**
   * Starts a search for each new failure, and forgets those that are gone.
   * @param failures all that Pacemaker currently lists
   */
  setFailures(failures: readonly FailedResourceAction[]): void {
    const previousLines = this.#linesByFailure;
    this.#linesByFailure = new Map();
    for (const key of failures.map(getFailureKey)) {
      const previousResult = previousLines.get(key);
      this.#linesByFailure.set(key, previousResult === undefined ? 'searching' : previousResult);
    }
    const newFailures = failures.filter((failure) => !previousLines.has(getFailureKey(failure)));
    for (const failure of newFailures) void this.#search(failure);
  }

  /** Returns the log line of a failure, or null if it is not known. */
  readonly findLine = (failure: FailedResourceAction): Quote | null => {
    const result = this.#linesByFailure.get(getFailureKey(failure)) ?? null;
    return result === 'searching' ? null : result;
  };

  close(): void {
    this.#abortOnClose.abort();
  }

  async #search(failure: FailedResourceAction): Promise<void> {
    const line = findFailureLogLine(failure, await this.#grepLog(failure), this.lab.now());
    const isStillListed = this.#linesByFailure.has(getFailureKey(failure));
    if (!isStillListed) return;
    this.#linesByFailure.set(getFailureKey(failure), line);
    this.lab.reportChange();
  }

  /**
   * Returns the log lines that report an operation of the failed resource on its node. Returns an empty string if the
   * node cannot be queried.
   */
  async #grepLog(failure: FailedResourceAction): Promise<string> {
    const containerId = this.lab.nodes.findByName(failure.node)?.id;
    if (containerId === undefined) return '';
    const argv = [
      'grep',
      '-F',
      `operation for ${getFailedResourceId(failure)} on ${failure.node}: `,
      pacemakerLog.path,
    ];
    const options = { timeoutMs: searchTimeoutMs, signal: this.#abortOnClose.signal };
    return (await tryRead(this.lab.engine.exec(containerId, argv, options)))?.stdout ?? '';
  }
}

const getFailureKey = ({ node, operationKey, callId, at }: FailedResourceAction): string =>
  `${node} ${operationKey} ${callId} ${at}`;

/**
 * Finds the last line of `logText` that reports this failure. Pacemaker 2.1 logs `Result of monitor operation for
 * ovndb_servers on node-2: not running | … call=22 key=ovndb_servers_monitor_15000 rc=7`. Lines with a successful
 * result are skipped, because a recurring action has the same call id each time.
 */
export function findFailureLogLine(
  { node, operationKey, callId }: FailedResourceAction,
  logText: string,
  now: number,
): Quote | null {
  const line = parseLogLines(logText, pacemakerLog, { node, previousLine: null, modifiedAt: now }).findLast(
    ({ text }) => text.includes(`call=${callId} key=${operationKey}`) && !/: (?:ok|promoted|Cancelled) \|/.test(text),
  );
  return line === undefined ? null : quoteLogLine(line);
}
