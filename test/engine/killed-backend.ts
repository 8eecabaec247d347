import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { cli, testStateEnvironment } from './quorate.ts';
import { until } from './until.ts';

const run = promisify(execFile);

/** The result of running a command that was to be killed. */
export interface KillResult {
  /** Number of steps in the run; 0 if it reported none. */
  readonly steps: number;
  /** True if the command exited before it could be killed. */
  readonly over: boolean;
}

/**
 * Matches a step as the command line reports it, e.g. `✓ 3/6 Start 3 nodes  1.3 s`. The steps of a trial have no total.
 */
export const stepLine = /^\S (\d+)(?:\/(\d+))? (.*?)(?: {2}|$)/;

/**
 * Runs the command line and kills it with SIGKILL as soon as it has reported step number `after`, or the first step for
 * which `after` returns true. With 0, it is killed when `first` resolves.
 * @throws if the command fails before that, or leaves a process or a temporary file behind
 */
export async function runAndKill(
  after: number | ((title: string, step: number, steps: number) => boolean),
  first: Promise<unknown>,
  ...args: readonly string[]
): Promise<KillResult> {
  // All its child processes inherit this variable, and all its temporary files go into this folder.
  const mark = `QUORATE_TEST_MARK=${randomUUID()}`;
  const folder = await mkdtemp(join(tmpdir(), 'kill-'));
  const [key = '', value] = mark.split('=');
  const env = { ...process.env, ...testStateEnvironment, TMPDIR: folder, XDG_RUNTIME_DIR: folder, [key]: value };
  const child = spawn(process.execPath, [cli, ...args], { stdio: ['ignore', 'ignore', 'pipe'], env });
  const exited = once(child, 'exit') as Promise<[number | null, string | null]>;
  const printed: string[] = [];
  let steps = 0;
  const kill = () => void child.kill('SIGKILL');
  if (after === 0) void first.then(kill);
  createInterface({ input: child.stderr }).on('line', (line) => {
    printed.push(line);
    const [, at, of, title = ''] = stepLine.exec(line) ?? [];
    if (at === undefined) return;
    steps = Number(of);
    if (typeof after === 'number' ? after > 0 && Number(at) >= after : after(title, Number(at), steps)) kill();
  });
  const [code, signal] = await exited;
  if (signal !== 'SIGKILL' && code !== 0)
    throw new Error(`quorate ${args.join(' ')} failed by itself (${code}):\n${printed.join('\n')}`);
  let leftoverProcesses: readonly string[] = [];
  await until(
    async () => ((leftoverProcesses = await listMarkedProcesses(mark)).length === 0 ? true : null),
    () => leftoverProcesses,
  );
  const files = await readdir(folder);
  await rm(folder, { recursive: true });
  if (files.length > 0) throw new Error(`quorate ${args.join(' ')} left files: ${files.join(', ')}`);
  return { steps, over: signal !== 'SIGKILL' };
}

/** Lists the processes on this machine that have the variable `mark` in their environment, as `PID command line`. */
async function listMarkedProcesses(mark: string): Promise<readonly string[]> {
  const read = (pid: string, file: string) => readFile(join('/proc', pid, file), 'utf8').catch(() => '');
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
  const found = await Promise.all(
    pids.map(async (pid) =>
      (await read(pid, 'environ')).split('\0').includes(mark)
        ? [`${pid} ${(await read(pid, 'cmdline')).replaceAll('\0', ' ')}`]
        : [],
    ),
  );
  return found.flat();
}

/**
 * A script that prints the names of a node's processes that were started from outside, so that their parent is not in
 * the node. It skips the node's init process and itself.
 */
const externalProcessScript = String.raw`for status in /proc/[0-9]*/status; do
  while read -r key value; do
    case $key in Name:) name=$value ;; Pid:) pid=$value ;; PPid:) [ "$value" = 0 ] && [ "$pid" != 1 ] && [ "$pid" != $$ ] && echo "$name" ;; esac
  done < "$status" 2>/dev/null
done; true`;

/** Names of the processes in a container that were started from outside, one per line. */
const listExternalProcesses = async (container: string) =>
  (await run('docker', ['exec', container, 'sh', '-c', externalProcessScript])).stdout;

/** Waits until no process that a backend started is running in a container. @throws with the names of those that are */
export async function expectNoExternalProcesses(container: string): Promise<void> {
  let processNames = '';
  await until(
    async () => ((processNames = await listExternalProcesses(container)) === '' ? true : null),
    () => `${container}: ${processNames}`,
    30_000,
  );
}

/** Waits until a backend has started a process in each of these containers. */
export async function waitForExternalProcesses(containers: readonly string[]): Promise<void> {
  for (const container of containers)
    await until(
      async () => ((await listExternalProcesses(container)) === '' ? null : true),
      () => `nobody in ${container}`,
      30_000,
    );
}
