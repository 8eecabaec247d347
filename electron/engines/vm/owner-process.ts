import { spawn } from 'node:child_process';
import { mkdir, open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { LabError } from '../../../shared/errors.ts';
import { packageRoot } from '../../lib/package-root.ts';
import { accepts } from '../../lib/accepts.ts';
import { lastingCommand } from '../../lib/lasting-command.ts';
import { DockerApi } from '../docker/api.ts';
import { kitFolder, socketName, type VmFolders } from './folders.ts';
import { isOutdated, readVersion, type OwnerVersion } from './owner-program.ts';

/** Milliseconds until the owner must accept connections. Reconnecting to running machines comes first. */
const startTimeout = 30_000;
/** Seconds that a second starter waits: the first owner may be ending, or starting. */
const lockSeconds = startTimeout / 1000;

const program = join(packageRoot, 'dist', 'vm-owner.js');

/**
 * Starts the owner process of all virtual machines if it does not run, or runs an older program. It outlives this
 * process. `flock` lets only one run, and the kernel frees that lock even if the owner is killed.
 * @returns the path of its socket
 * @throws LabError 'engine/unreachable' with its output
 */
export async function ensureOwner(folders: VmFolders): Promise<string> {
  const socketPath = join(folders.state, socketName);
  const version = await readVersion(program, kitFolder(folders));
  if ((await accepts(socketPath)) && !(await endOlder(socketPath, version))) return socketPath;
  await mkdir(folders.state, { recursive: true, mode: 0o700 });
  const at = (name: string) => join(folders.state, name);
  const log = await open(at('owner.log'), 'w', 0o600);
  const command = [
    ...lastingCommand(program, process.env),
    folders.state,
    folders.cache,
    String(version.builtAt),
    version.build,
  ];
  const child = spawn('flock', ['--no-fork', '--timeout', String(lockSeconds), at('lock'), ...command], {
    detached: true,
    stdio: ['ignore', log.fd, log.fd],
    // In the desktop app, this program is Electron's.
    env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
  });
  await log.close();
  let hasEnded = false;
  child.once('error', () => (hasEnded = true)).once('exit', () => (hasEnded = true));
  child.unref();
  const until = Date.now() + startTimeout;
  while (!(await accepts(socketPath))) {
    if (hasEnded || Date.now() > until) {
      const detail = (await readFile(at('owner.log'), 'utf8')).trim();
      throw new LabError('engine/unreachable', 'The process for virtual machines does not start.', { detail });
    }
    await setTimeout(20);
  }
  return socketPath;
}

/**
 * After an update, the owner of an earlier version still runs. The machines keep running while it is replaced.
 * @returns whether it has ended
 */
async function endOlder(socketPath: string, own: OwnerVersion): Promise<boolean> {
  const api = new DockerApi({ socketPath });
  try {
    const info = await api.json<{ readonly BuiltAt: number; readonly Build?: string }>({
      method: 'GET',
      path: '/info',
      what: 'read its version',
    });
    if (!isOutdated({ build: info.Build ?? '', builtAt: info.BuiltAt }, own)) return false;
    await api.json({ method: 'POST', path: '/quit', what: 'end the old process for virtual machines' });
    return true;
  } finally {
    api.close();
  }
}
