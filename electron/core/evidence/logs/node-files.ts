import { randomUUID } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { buildNodeProgramCommand } from '../../../engines/commands/program.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import type { LogFile } from '../../recipes/log-file.ts';
import { baselineTimePath } from '../changes/baseline-file.ts';

/** The current state of one log file in a node. */
export interface NodeLogFile {
  readonly log: LogFile;
  /** The inode, which changes when the log is rotated. Null if the engine does not report it. */
  readonly inode: string | null;
  readonly size: number;
  readonly changedAt: Millis;
  /** When the node's baseline was recorded. Missing if it has none, or is not running. */
  readonly deployedAt?: Millis;
  /** Reads the file's text between two byte offsets. The end is `size` by default. */
  readonly read: (startOffset: number, endOffset?: number) => Promise<string>;
}

type LogEngine = Pick<Engine, 'exec' | 'copyTailFrom'>;

/** The timeout for a command that only reads a file. */
const readTimeoutMs = 10_000;

/**
 * Lists the log files that exist in a running node, with a single `stat` process. Reads that begin together share
 * another process.
 * @throws LabError 'node/not-running' | 'command/failed' | 'engine/*'
 */
export async function listLogsOfRunningNode(
  engine: LogEngine,
  { id, timeoutFactor = 1 }: FoundNode,
  logs: readonly LogFile[],
  signal: AbortSignal,
): Promise<readonly NodeLogFile[]> {
  const run = async (...command: readonly string[]) => {
    // The ranges limit the output.
    const options = { timeoutMs: readTimeoutMs * timeoutFactor, signal, isPoll: true, maxOutputCharacters: Infinity };
    const result = await engine.exec(id, command, options);
    if (result.timedOut)
      throw new LabError('command/failed', `No response within ${(readTimeoutMs * timeoutFactor) / 1000} s.`);
    return result;
  };
  // Prints one line per file: inode, size, modification time in seconds, and path.
  const paths = [...logs.map(({ path }) => path), baselineTimePath];
  const statResult = await run('stat', '--format=%i %s %.3Y %n', '--', ...paths);
  // Missing files are no error, because a node does not have every log of its recipe.
  const errors = statResult.stderr
    .split('\n')
    .filter((line) => line !== '' && !line.includes('No such file') && !line.includes(baselineTimePath));
  if (errors.length > 0) throw new LabError('command/failed', errors.join(' '));
  const rows = statResult.stdout.split('\n').map((line) => line.split(' '));
  const toMillis = (seconds: string | undefined) => Math.round(Number(seconds) * 1000);
  const baselineRow = rows.find((row) => row.at(-1) === baselineTimePath);
  const deployTime = baselineRow && { deployedAt: toMillis(baselineRow[2]) };
  const readRange = createRangeReader(run);
  return rows.flatMap(([inode = '', size, modifiedAtSeconds, path]) => {
    const log = logs.find((candidate) => candidate.path === path);
    if (log === undefined) return [];
    const read = (startOffset: number, endOffset = Number(size)) => readRange(log.path, startOffset, endOffset);
    return [{ log, inode, size: Number(size), changedAt: toMillis(modifiedAtSeconds), ...deployTime, read }];
  });
}

/** Returns a function that reads a part of a file. Calls in the same turn of the event loop share one command. */
function createRangeReader(run: (...command: readonly string[]) => ReturnType<LogEngine['exec']>) {
  let batch: { readonly ranges: string[][]; readonly parts: Promise<readonly string[]> } | null = null;
  const readAll = async (ranges: readonly string[][]) => {
    await Promise.resolve();
    batch = null;
    const separator = randomUUID();
    const { exitCode, stdout, stderr } = await run(
      ...buildNodeProgramCommand('read-ranges'),
      separator,
      ...ranges.flat(),
    );
    if (exitCode !== 0) throw new LabError('command/failed', stderr.trim());
    return stdout.split(separator);
  };
  return async (path: string, startOffset: number, endOffset: number): Promise<string> => {
    const ranges = batch?.ranges ?? [];
    batch ??= { ranges, parts: readAll(ranges) };
    const index = ranges.push([path, String(startOffset), String(endOffset)]) - 1;
    const part = (await batch.parts)[index] ?? '';
    if (!part.startsWith('+')) throw new LabError('command/failed', part.slice(1) || 'The output is incomplete.');
    return part.slice(1);
  };
}

/**
 * Copies the last `maxBytes` of each log out of a node that is stopped or paused.
 * @throws LabError 'engine/*' if its engine does not support that
 */
export async function copyLogsOfStoppedNode(
  engine: LogEngine,
  { id, since: stoppedAt }: FoundNode,
  logs: readonly LogFile[],
  maxBytes: number,
): Promise<readonly NodeLogFile[]> {
  const files: NodeLogFile[] = [];
  for (const log of logs) {
    const tail = await engine.copyTailFrom(id, log.path, maxBytes);
    if (tail === null) continue;
    // `size` is that of the whole file, whereas `bytes` holds only its end.
    const { fileSize, bytes } = tail;
    const tailOffset = fileSize - bytes.length;
    const read = (startOffset: number, endOffset = fileSize) =>
      Promise.resolve(new TextDecoder().decode(bytes.subarray(startOffset - tailOffset, endOffset - tailOffset)));
    files.push({ log, inode: null, size: fileSize, changedAt: stoppedAt ?? Date.now(), read });
  }
  return files;
}
