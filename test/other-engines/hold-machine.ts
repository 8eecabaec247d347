import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { hasProgram, thisHost } from '../../electron/lib/host.ts';
import type { QuorateResult } from '../engine/quorate.ts';
import { engineCacheFolder, EngineUnavailableError } from './debian-tree.ts';

/** The options of {@link HeldMachine.run}. */
export interface RunOptions {
  readonly input?: string;
  /** The variables that the command gets, in addition to `PATH`. */
  readonly environment?: Readonly<Record<string, string>>;
}

/**
 * A machine that consists of unpacked packages, namespaces and cgroups. It is off at first, and exists until `release`
 * is called or this process exits.
 */
export interface HeldMachine {
  /** The machine's slot: a locked folder with its data and its log, which it sees as `/engine`. */
  readonly slot: string;
  readonly socketPath: string;
  /** The ID of the process whose child is the machine's first process. It changes with each boot. */
  readonly pid: number;
  /** Has `hold.sh` carry out a command, and waits until it is done. */
  send(command: 'boot' | 'power-off' | 'sleep' | 'wake', pids?: readonly number[]): Promise<void>;
  /** Waits until something in the machine has started. @throws with the end of the log if it does not */
  waitUntil(hasStarted: () => boolean | Promise<boolean>, timeoutMs: number): Promise<void>;
  /** Runs a command in the machine as root, for up to four minutes. Does not throw if the exit code is not 0. */
  run(command: readonly string[], options?: RunOptions): Promise<QuorateResult>;
  /** Powers the machine off, and resolves when all its processes have exited. */
  release(): Promise<void>;
}

/** The exit code of `hold.sh` if another process holds the slot. */
const slotTakenExitCode = 75;

/** @throws EngineUnavailableError if this computer lacks something that a {@link HeldMachine} needs */
export async function assertCanHoldMachine({ needsUserNamespace = false } = {}): Promise<void> {
  const host = thisHost();
  if (host.platform !== 'linux') throw new EngineUnavailableError('it needs Linux');
  if (host.uid !== 0) throw new EngineUnavailableError('only root can give it namespaces and cgroups of its own');
  for (const program of ['apt-get', 'dpkg-deb', 'unshare', 'nsenter', 'setpriv', 'flock', 'findmnt', 'pivot_root'])
    if (!(await hasProgram(host, program))) throw new EngineUnavailableError(`${program} is not installed`);
  const namespaces = [...(needsUserNamespace ? ['--user'] : []), '--cgroup', '--mount', '--net', '--pid'];
  await promisify(execFile)('unshare', [...namespaces, '--fork', 'true']).catch((cause: { stderr: string }) => {
    throw new EngineUnavailableError(`this machine allows no namespaces: ${cause.stderr.trim()}`, { cause });
  });
}

/**
 * Takes the first free slot for a machine.
 * @param name what the machine runs, by a name that `serve.sh` knows
 * @param tree the folder with its unpacked packages
 */
export async function holdMachine(name: string, tree: string): Promise<HeldMachine> {
  for (let number = 1; ; number++) {
    const held = await holdSlot(join(engineCacheFolder, `${name}-${number}`), name, tree);
    if (held !== null) return held;
  }
}

/** Returns null if another process holds the slot. */
async function holdSlot(slot: string, name: string, tree: string): Promise<HeldMachine | null> {
  // The script gets its own process group, so that it can still clean up if ours is killed.
  const child = spawn('sh', [join(import.meta.dirname, 'hold.sh'), slot, tree, name], { detached: true });
  child.stdin.on('error', () => undefined);
  const ended = Promise.all([text(child.stderr), once(child, 'exit')]).then(([printed]) => printed.trim());
  const responses = createInterface(child.stdout)[Symbol.asyncIterator]();
  if ((await responses.next()).done === true) {
    const printed = await ended;
    if (child.exitCode === slotTakenExitCode) return null;
    throw new Error(`${name} could not use ${slot}: ${printed}`);
  }

  const socketPath = join(slot, 'run', 'socket');
  const readPid = () => Number(readFileSync(join(slot, 'pid'), 'utf8'));
  return {
    slot,
    socketPath,
    get pid() {
      return readPid();
    },
    async send(command, pids = []) {
      child.stdin.write(`${[command, ...pids].join(' ')}\n`);
      if ((await responses.next()).done === true) throw new Error(`${name} failed at "${command}": ${await ended}`);
    },
    async waitUntil(hasStarted, timeoutMs) {
      const deadlineAt = Date.now() + timeoutMs;
      while (!(await hasStarted())) {
        if ((await hasExited(readPid())) || Date.now() > deadlineAt) {
          const log = await readFile(join(slot, 'log'), 'utf8');
          throw new Error(`${name} did not start. The end of its log:\n${log.slice(-2000)}`);
        }
        await setTimeout(50);
      }
    },
    run: (command, options) => runInMachine(readPid(), command, options),
    async release() {
      child.stdin.end();
      const printed = await ended;
      if (child.exitCode !== 0) throw new Error(`${name} did not end cleanly: ${printed}`);
    },
  };
}

async function runInMachine(
  pid: number,
  command: readonly string[],
  { input, environment }: RunOptions = {},
): Promise<QuorateResult> {
  const firstProcess = (await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8')).trim();
  const namespaces = ['--target', firstProcess, '--ipc', '--mount', '--net', '--uts', '--pid'];
  const child = spawn('nsenter', [...namespaces, '--', 'timeout', '--verbose', '--signal=KILL', '240', ...command], {
    env: { PATH: '/usr/sbin:/usr/bin:/bin', ...environment },
  });
  // A command need not read its input.
  child.stdin.on('error', () => undefined).end(input);
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (child.exitCode === null) throw new Error(`${command.join(' ')} was killed:\n${stderr}`);
  return { exitCode: child.exitCode, stdout, stderr };
}

/** Whether a process is gone or a zombie, which it stays for as long as `hold.sh` waits for a command. */
async function hasExited(pid: number): Promise<boolean> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => null);
  return status === null || /^State:\s+Z/m.test(status);
}
