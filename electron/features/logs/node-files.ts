import { LabError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { Engine } from '../../engines/engine.ts';
import type { FoundNode } from '../../engines/found.ts';
import type { LogFile } from '../../core/recipes/log-file.ts';

/** A log as a node has it now. */
export interface NodeFile {
  readonly log: LogFile;
  /** Changes when the log is rotated. Null if the engine does not tell it. */
  readonly inode: string | null;
  readonly size: number;
  readonly changedAt: Millis;
  /** Its text from this byte up to `size`. */
  readonly read: (start: number) => Promise<string>;
}

type Reader = Pick<Engine, 'exec' | 'copyEndFrom'>;

/** Milliseconds for a command that only reads a file. */
const timeout = 10_000;

/**
 * Lists the logs that a running node has, with one process.
 * @throws LabError 'node/not-running' | 'command/failed' | 'engine/*'
 */
export async function filesOfRunning(
  engine: Reader,
  { id, timeoutFactor = 1 }: FoundNode,
  logs: readonly LogFile[],
  signal: AbortSignal,
): Promise<readonly NodeFile[]> {
  const run = async (...command: readonly string[]) => {
    const result = await engine.exec(id, command, { timeout: timeout * timeoutFactor, signal });
    if (result.timedOut)
      throw new LabError('command/failed', `No response within ${(timeout * timeoutFactor) / 1000} s.`);
    return result;
  };
  const listed = await run('stat', '--format=%i %s %.3Y %u %g %n', '--', ...logs.map(({ path }) => path));
  // A node does not have every log of its recipe.
  const errors = listed.stderr.split('\n').filter((line) => line !== '' && !line.includes('No such file'));
  if (errors.length > 0) throw new LabError('command/failed', errors.join(' '));
  return listed.stdout.split('\n').flatMap((line) => {
    const [inode = '', size, seconds, user, group, path] = line.split(' ');
    const log = logs.find((one) => one.path === path);
    if (log === undefined) return [];
    const read = async (start: number) => {
      const range = [`skip=${start}`, `count=${Number(size) - start}`, 'iflag=skip_bytes,count_bytes'];
      const dd = ['dd', `if=${path}`, ...range, 'bs=64K', 'status=none'];
      let result = await run(...dd);
      // Root in most nodes cannot read the files of other users, but can become one of them.
      if (result.exitCode !== 0 && user !== '0')
        result = await run('setpriv', `--reuid=${user}`, `--regid=${group}`, '--clear-groups', ...dd);
      if (result.exitCode !== 0) throw new LabError('command/failed', result.stderr.trim());
      return result.stdout;
    };
    return [{ log, inode, size: Number(size), changedAt: Math.round(Number(seconds) * 1000), read }];
  });
}

/**
 * Copies the last `most` bytes of each log out of a node that is stopped or paused.
 * @throws LabError 'engine/*' if its engine cannot
 */
export async function filesOfStopped(
  engine: Reader,
  { id, since }: FoundNode,
  logs: readonly LogFile[],
  most: number,
): Promise<readonly NodeFile[]> {
  const files: NodeFile[] = [];
  for (const log of logs) {
    const end = await engine.copyEndFrom(id, log.path, most);
    if (end === null) continue;
    const { size, bytes } = end;
    const read = (start: number) =>
      Promise.resolve(new TextDecoder().decode(bytes.subarray(bytes.length - (size - start))));
    files.push({ log, inode: null, size, changedAt: since ?? Date.now(), read });
  }
  return files;
}
