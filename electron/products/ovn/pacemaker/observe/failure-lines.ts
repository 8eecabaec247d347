import { LabError } from '../../../../../shared/errors.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import type { ObservedLab, Part } from '../../../../core/observers/observed-lab.ts';
import { quoteOf } from '../../../../core/recipes/causes.ts';
import { readLines } from '../../../../core/recipes/log-file.ts';
import { pacemakerLog } from '../logs.ts';
import { resourceOf, type Failure } from './crm-mon.ts';

/** Milliseconds for the search in a log. */
const searchLimit = 10_000;

/**
 * The line in Pacemaker's log for each failed action. The log is searched once for each: the recovery writes so much
 * that the line is soon far from its end. The agent's own output is no cause, because OVN's agent also prints errors
 * when it succeeds.
 */
export class FailureLines implements Part {
  /** Undefined while it is searched, null if there is none. */
  #lines = new Map<string, Quote | null | undefined>();
  readonly #closing = new AbortController();

  constructor(private readonly lab: Pick<ObservedLab, 'engine' | 'nodes' | 'now' | 'changed'>) {}

  get waiting(): boolean {
    return [...this.#lines.values()].includes(undefined);
  }

  /** @param failures all that Pacemaker lists now */
  see(failures: readonly Failure[]): void {
    const known = this.#lines;
    this.#lines = new Map(failures.map((failure) => [keyOf(failure), known.get(keyOf(failure))]));
    for (const failure of failures.filter((one) => !known.has(keyOf(one)))) void this.#search(failure);
  }

  /** Null if it is not known. */
  readonly of = (failure: Failure): Quote | null => this.#lines.get(keyOf(failure)) ?? null;

  close(): void {
    this.#closing.abort();
  }

  async #search(failure: Failure): Promise<void> {
    const line = failureLine(failure, await this.#results(failure), this.lab.now());
    if (!this.#lines.has(keyOf(failure))) return;
    this.#lines.set(keyOf(failure), line);
    this.lab.changed();
  }

  /** Empty if the node cannot be asked. The warning then quotes what `crm_mon` says. */
  async #results(failure: Failure): Promise<string> {
    const id = this.lab.nodes.named(failure.node)?.id;
    if (id === undefined) return '';
    const words = ['grep', '-F', `operation for ${resourceOf(failure)} on ${failure.node}: `, pacemakerLog.path];
    try {
      return (await this.lab.engine.exec(id, words, { timeout: searchLimit, signal: this.#closing.signal })).stdout;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return '';
    }
  }
}

const keyOf = ({ node, key, call, at }: Failure): string => `${node} ${key} ${call} ${at}`;

/**
 * The last of these lines that is about a failure. The controller of Pacemaker 2.1 logs `Result of monitor operation
 * for ovndb_servers on node-2: not running | … call=22 key=ovndb_servers_monitor_15000 rc=7`. A recurring action has
 * the same call each time.
 */
export function failureLine({ node, key, call }: Failure, results: string, now: number): Quote | null {
  const line = readLines(results, pacemakerLog, { node, before: null, changedAt: now }).findLast(
    ({ text }) => text.includes(`call=${call} key=${key}`) && !/: (?:ok|promoted|Cancelled) \|/.test(text),
  );
  return line === undefined ? null : quoteOf(line);
}
