import { LabError } from '../../../../../shared/errors.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import type { ObservedLab, ObserverPart } from '../../../../core/observers/observed-lab.ts';
import { quoteLogLine } from '../../../../core/recipes/causes.ts';
import { parseLogLines } from '../../../../core/recipes/log-file.ts';
import { pacemakerLog } from '../logs.ts';
import { getFailedResourceId, type FailedResourceAction } from './crm-mon.ts';

/** The timeout of a search in a log. */
const searchTimeoutMs = 10_000;

/**
 * Finds the line in Pacemaker's log for each failed resource action, for warnings to quote. The whole log is searched
 * once per failure, because the recovery writes so much that the line is soon far from the end. The agent's own output
 * is not used as a cause, because OVN's agent also prints errors when it succeeds.
 */
export class FailureLines implements ObserverPart {
  /** The log line of each failure: undefined while the search runs, null if there is none. */
  #lines = new Map<string, Quote | null | undefined>();
  readonly #closing = new AbortController();

  constructor(private readonly lab: Pick<ObservedLab, 'engine' | 'nodes' | 'now' | 'reportChange'>) {}

  get waiting(): boolean {
    return [...this.#lines.values()].includes(undefined);
  }

  /**
   * Starts a search for each new failure, and forgets those that are gone.
   * @param failures all that Pacemaker currently lists
   */
  setFailures(failures: readonly FailedResourceAction[]): void {
    const previousLines = this.#lines;
    this.#lines = new Map(
      failures.map((failure) => [getFailureKey(failure), previousLines.get(getFailureKey(failure))]),
    );
    for (const failure of failures.filter((one) => !previousLines.has(getFailureKey(one)))) void this.#search(failure);
  }

  /** Returns the log line of a failure, or null if it is not known. */
  readonly findLine = (failure: FailedResourceAction): Quote | null => this.#lines.get(getFailureKey(failure)) ?? null;

  close(): void {
    this.#closing.abort();
  }

  async #search(failure: FailedResourceAction): Promise<void> {
    const line = findFailureLogLine(failure, await this.#grepResults(failure), this.lab.now());
    if (!this.#lines.has(getFailureKey(failure))) return;
    this.#lines.set(getFailureKey(failure), line);
    this.lab.reportChange();
  }

  /**
   * Returns the log lines with results of the failed resource's operations. Returns an empty string if the node cannot
   * be queried; the warning then quotes what `crm_mon` reports.
   */
  async #grepResults(failure: FailedResourceAction): Promise<string> {
    const id = this.lab.nodes.findByName(failure.node)?.id;
    if (id === undefined) return '';
    const argv = [
      'grep',
      '-F',
      `operation for ${getFailedResourceId(failure)} on ${failure.node}: `,
      pacemakerLog.path,
    ];
    try {
      return (await this.lab.engine.exec(id, argv, { timeout: searchTimeoutMs, signal: this.#closing.signal })).stdout;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return '';
    }
  }
}

const getFailureKey = ({ node, key, call, at }: FailedResourceAction): string => `${node} ${key} ${call} ${at}`;

/**
 * Finds the last of these log lines that reports this failure. The controller of Pacemaker 2.1 logs `Result of monitor
 * operation for ovndb_servers on node-2: not running | … call=22 key=ovndb_servers_monitor_15000 rc=7`. Successful
 * results are skipped, because a recurring action has the same call number each time.
 */
export function findFailureLogLine(
  { node, key, call }: FailedResourceAction,
  results: string,
  now: number,
): Quote | null {
  const line = parseLogLines(results, pacemakerLog, { node, before: null, changedAt: now }).findLast(
    ({ text }) => text.includes(`call=${call} key=${key}`) && !/: (?:ok|promoted|Cancelled) \|/.test(text),
  );
  return line === undefined ? null : quoteLogLine(line);
}
