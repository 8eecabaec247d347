import { toWireError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { getLaterTime, type LogBatch, type LogLine, type LogNote } from '../../../../shared/model/logs.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { parseLogLines, type LogFile, type LogTimeAndLevel } from '../../recipes/log-file.ts';
import { listLogsOfRunningNode, copyLogsOfStoppedNode, type NodeLogFile } from './node-files.ts';

/**
 * The lines that were added to a node's logs since the last poll, unsorted, and notes for the user, e.g. on read
 * errors.
 */
export type NewLogLines = Omit<LogBatch, 'first' | 'files'>;

/** How far a file has been read. */
interface Position {
  readonly containerId: string;
  readonly inode: string | null;
  /** The byte offset of the first unread line. */
  readonly offset: number;
  readonly changedAt: Millis;
  readonly lastLine: LogTimeAndLevel | null;
}

/**
 * Polls the log files of one node, and returns each line once, even if the node is stopped, replaced or restored in
 * between. While a file stays the same, reading resumes at the stored byte offset. A file that was rotated or is in
 * another container is read anew, and the lines that were already returned are recognised by their time.
 */
export class NodeLogReader {
  readonly #positions = new Map<string, Position>();
  /**
   * The last successful read of a stopped or paused node. The files of such a node do not change, so they are read only
   * once for each stop.
   */
  #lastStoppedRead: { readonly stopKey: string; readonly notes: readonly LogNote[] } | null = null;
  /** When the node's deploy ended, as of the last poll. Zero if that is not known. */
  deployedAt: Millis = 0;

  /** @param maxBytesPerFile the most that one poll reads of each file, from its end */
  constructor(
    private readonly engine: Pick<Engine, 'exec' | 'copyTailFrom'>,
    private readonly logs: readonly LogFile[],
    private readonly maxBytesPerFile: number,
  ) {}

  /**
   * Returns the new lines. It never throws: a file that cannot be read becomes a note, and is tried again at the next
   * poll.
   * @param changedSince leaves the files that have not changed since then, or since the deploy, to a later poll
   */
  async poll(node: FoundNode, signal: AbortSignal, changedSince?: Millis): Promise<NewLogLines> {
    const isRunning = node.state === 'running';
    const stopKey = `${node.id} ${node.state} ${node.since}`;
    if (!isRunning && this.#lastStoppedRead?.stopKey === stopKey)
      return { lines: [], notes: this.#lastStoppedRead.notes, completeFrom: null };
    const lines: (readonly LogLine[])[] = [];
    const notes: LogNote[] = [];
    // If the size limit made this poll skip lines, the time from which no line is missing.
    let completeFrom: Millis | null = null;
    const addFailureNote = (subject: string, thrown: unknown) => {
      const text = `Cannot read ${subject} of ${node.node}: ${toWireError(thrown).message}`;
      notes.push({ node: node.node, text, failed: true });
    };
    try {
      const files = await (isRunning
        ? listLogsOfRunningNode(this.engine, node, this.logs, signal)
        : copyLogsOfStoppedNode(this.engine, node, this.logs, this.maxBytesPerFile));
      if (files.length === 0) notes.push({ node: node.node, text: `${node.node} has no log files.`, failed: false });
      this.deployedAt = files[0]?.deployedAt ?? 0;
      const isDue = ({ changedAt }: NodeLogFile) =>
        changedSince === undefined || changedAt >= Math.max(changedSince, this.deployedAt);
      const fileResults = await Promise.all(
        files
          .filter(isDue)
          .map((file) =>
            this.#readNewLines(node, file).catch((thrown: unknown) => addFailureNote(file.log.path, thrown)),
          ),
      );
      for (const fileResult of fileResults) {
        lines.push(fileResult?.lines ?? []);
        if (fileResult?.hasGap === true) completeFrom = getLaterTime(completeFrom, fileResult.lines[0]?.at ?? null);
      }
    } catch (thrown) {
      addFailureNote('the logs', thrown);
    }
    const hasFailed = notes.some((note) => note.failed);
    this.#lastStoppedRead = isRunning || hasFailed ? null : { stopKey, notes };
    return { lines: lines.flat(), notes, completeFrom };
  }

  /** Returns when a log had last changed at its last read. Null if it was not read. */
  getChangeTime(logName: string): Millis | null {
    return this.#positions.get(logName)?.changedAt ?? null;
  }

  /** Reads the new lines of one file. @returns the lines, and whether the size limit left a gap before them */
  async #readNewLines({ id: containerId, node }: FoundNode, { log, inode, size, changedAt, read }: NodeLogFile) {
    const position = this.#positions.get(log.name);
    const isResuming = position !== undefined && isSameFile(position, containerId, inode, size);
    const resumeOffset = isResuming ? position.offset : 0;
    if (isResuming && resumeOffset === size) return { lines: [], hasGap: false };

    const startOffset = Math.max(resumeOffset, size - this.maxBytesPerFile);
    const hasSkippedBytes = startOffset > resumeOffset;
    const { completeLines, heldBackLine } = trimPartialLines(await read(startOffset), hasSkippedBytes);
    const parsedLines = parseLogLines(completeLines, log, {
      node,
      previousLine: isResuming ? position.lastLine : null,
      modifiedAt: changedAt,
    });

    // A file that is read anew may have been restored or copied with its node. It then begins with lines that were
    // already returned, so skip them by their time.
    const lastSeenAt = isResuming ? -Infinity : (position?.lastLine?.at ?? -Infinity);
    const lines = parsedLines.filter(({ at }) => at > lastSeenAt);
    this.#positions.set(log.name, {
      containerId,
      inode: inode ?? (isResuming ? position.inode : null),
      offset: size - Buffer.byteLength(heldBackLine),
      changedAt,
      lastLine: lines.at(-1) ?? position?.lastLine ?? null,
    });
    // If any of these lines was seen before, the skipped bytes were too, and there is no gap.
    const areAllLinesNew = lines.length === parsedLines.length;
    return { lines, hasGap: hasSkippedBytes && areAllLinesNew };
  }
}

/**
 * Whether a file is still the one that was read up to `position`: it has the same container and inode, and is not
 * shorter than that. An unknown inode (null) matches any inode.
 */
function isSameFile(position: Position, containerId: string, inode: string | null, size: number): boolean {
  const isSameInode = inode === null || position.inode === null || position.inode === inode;
  return position.containerId === containerId && isSameInode && position.offset <= size;
}

/**
 * Removes the partial lines from both ends of a text. A partial first line is dropped. An unterminated last line is
 * still being written, so it is held back for the next poll.
 */
function trimPartialLines(
  text: string,
  startsMidLine: boolean,
): { readonly completeLines: string; readonly heldBackLine: string } {
  const firstLineStart = startsMidLine ? text.indexOf('\n') + 1 : 0;
  const lastLineStart = text.lastIndexOf('\n') + 1;
  // With invalid UTF-8 (decoded as U+FFFD), the line's length in bytes is unknown, so it cannot be held back.
  const heldBackLine = text.includes('\ufffd', lastLineStart) ? '' : text.slice(lastLineStart);
  return { completeLines: text.slice(firstLineStart, text.length - heldBackLine.length), heldBackLine };
}
