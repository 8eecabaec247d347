import { toWireError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { laterOf, type LogBatch, type LogLine, type LogNote } from '../../../shared/model/logs.ts';
import type { Engine } from '../../engines/engine.ts';
import type { FoundNode } from '../../engines/found.ts';
import { readLines, type LogFile, type LogMark } from '../../core/recipes/log-file.ts';
import { filesOfRunning, filesOfStopped, type NodeFile } from './node-files.ts';

/** What is new in the logs of a node. Its lines are not sorted. */
export type NewLines = Omit<LogBatch, 'first' | 'files'>;

/** How far a file was read. */
interface Position {
  readonly container: string;
  readonly inode: string | null;
  /** Bytes, at the start of a line. */
  readonly offset: number;
  readonly last: LogMark | null;
}

/**
 * Reads the logs of one node again and again, and returns each line once, also if the node is stopped, replaced or
 * restored in between.
 */
export class NodeLogs {
  readonly #positions = new Map<string, Position>();
  /** The files of a node that does not run do not change, so they are read once. */
  #still: { readonly state: string; readonly notes: readonly LogNote[] } | null = null;

  /** @param mostBytes of each file in one look, from its end */
  constructor(
    private readonly engine: Pick<Engine, 'exec' | 'copyEndFrom'>,
    private readonly logs: readonly LogFile[],
    private readonly mostBytes: number,
  ) {}

  /** Never throws: what cannot be read is a note, and is tried again at the next look. */
  async look(node: FoundNode, signal: AbortSignal): Promise<NewLines> {
    const state = node.state === 'running' ? null : `${node.id} ${node.state} ${node.since}`;
    if (state !== null && state === this.#still?.state)
      return { lines: [], notes: this.#still.notes, completeFrom: null };
    const lines: (readonly LogLine[])[] = [];
    const notes: LogNote[] = [];
    let completeFrom: Millis | null = null;
    const failed = (what: string, thrown: unknown) => {
      const text = `Cannot read ${what} of ${node.node}: ${toWireError(thrown).message}`;
      notes.push({ node: node.node, text, failed: true });
    };
    try {
      const files = await (state === null
        ? filesOfRunning(this.engine, node, this.logs, signal)
        : filesOfStopped(this.engine, node, this.logs, this.mostBytes));
      if (files.length === 0) notes.push({ node: node.node, text: `${node.node} has no log files.`, failed: false });
      for (const file of files) {
        const read = await this.#read(node, file).catch((thrown: unknown) => failed(file.log.path, thrown));
        lines.push(read?.lines ?? []);
        if (read?.isCut === true) completeFrom = laterOf(completeFrom, read.lines[0]?.at ?? null);
      }
    } catch (thrown) {
      failed('the logs', thrown);
    }
    this.#still = state === null || notes.some((note) => note.failed) ? null : { state, notes };
    return { lines: lines.flat(), notes, completeFrom };
  }

  async #read({ id, node }: FoundNode, { log, inode, size, changedAt, read }: NodeFile) {
    const known = this.#positions.get(log.name);
    const isSame = known?.container === id && (known.inode ?? inode) === (inode ?? known.inode) && known.offset <= size;
    const wanted = isSame ? known.offset : 0;
    if (isSame && wanted === size) return { lines: [], isCut: false };
    const start = Math.max(wanted, size - this.mostBytes);
    const text = await read(start);
    // A line that is still being written is read again.
    const end = text.lastIndexOf('\n') + 1;
    const rest = text.includes('\ufffd', end) ? '' : text.slice(end);
    const whole = text.slice(start > wanted ? text.indexOf('\n') + 1 : 0, text.length - rest.length);
    const all = readLines(whole, log, { node, before: isSame ? known.last : null, changedAt });
    // A file that was restored or copied with its node begins with lines that were read already.
    const seen = isSame ? -Infinity : (known?.last?.at ?? -Infinity);
    const lines = all.filter(({ at }) => at > seen);
    const last = lines.at(-1) ?? known?.last ?? null;
    const offset = size - Buffer.byteLength(rest);
    this.#positions.set(log.name, { container: id, inode: inode ?? (isSame ? known.inode : null), offset, last });
    return { lines, isCut: start > wanted && lines.length === all.length };
  }
}
