import { spawn } from 'node:child_process';
import { mkdir, open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { LabError } from '../../../shared/errors.ts';
import { packageRoot } from '../../lib/package-root.ts';
import { isSocketListening } from '../../lib/socket-listening.ts';
import { buildDetachedCommand } from '../../lib/detached-command.ts';
import { DockerApi } from '../docker/api.ts';
import { getBootKitFolder, ownerSocketName, type VmFolders } from './folders.ts';
import { isOwnerOutdated, readOwnerVersion, type OwnerVersion } from './owner-program.ts';

/** How long the owner process may take to start listening. It first reconnects to running machines. */
const startTimeoutMs = 30_000;
/** How long a second owner process waits for the lock, since the first may be starting or exiting. */
const lockTimeoutSeconds = startTimeoutMs / 1000;

const ownerScript = join(packageRoot, 'dist', 'vm-owner.js');

/**
 * Starts the owner process, the daemon that runs all virtual machines, unless a current version of it is running. The
 * daemon outlives its caller. `flock` ensures that only one runs, and the kernel releases that lock even if the daemon
 * is killed.
 * @returns the path of its socket
 * @throws LabError 'engine/unreachable' with the daemon's log, if it does not start
 */
export async function ensureOwner(folders: VmFolders): Promise<string> {
  const socketPath = join(folders.state, ownerSocketName);
  const installedVersion = await readOwnerVersion(ownerScript, getBootKitFolder(folders));
  if (await isSocketListening(socketPath)) {
    const wasStopped = await stopIfOutdated(socketPath, installedVersion);
    if (!wasStopped) return socketPath;
  }
  await mkdir(folders.state, { recursive: true, mode: 0o700 });
  const statePath = (name: string) => join(folders.state, name);
  const log = await open(statePath('owner.log'), 'w', 0o600);
  const command = [
    ...buildDetachedCommand(ownerScript, process.env),
    folders.state,
    folders.cache,
    String(installedVersion.builtAt),
    installedVersion.build,
  ];
  const child = spawn('flock', ['--no-fork', '--timeout', String(lockTimeoutSeconds), statePath('lock'), ...command], {
    detached: true,
    stdio: ['ignore', log.fd, log.fd],
    // In the desktop app the executable is Electron, which must be told to run as Node.js.
    env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
  });
  await log.close();
  let hasExited = false;
  child.once('error', () => (hasExited = true)).once('exit', () => (hasExited = true));
  child.unref();
  const deadlineAt = Date.now() + startTimeoutMs;
  while (!(await isSocketListening(socketPath))) {
    if (hasExited || Date.now() > deadlineAt) {
      const detail = (await readFile(statePath('owner.log'), 'utf8')).trim();
      throw new LabError('engine/unreachable', 'The process for virtual machines does not start.', { detail });
    }
    await setTimeout(20);
  }
  return socketPath;
}

/**
 * Stops the running owner process if it is from an older build, as after an update. The machines keep running while it
 * is replaced.
 * @returns whether it was stopped
 */
async function stopIfOutdated(socketPath: string, installedVersion: OwnerVersion): Promise<boolean> {
  const api = new DockerApi({ socketPath });
  try {
    const info = await api.json<{ readonly BuiltAt: number; readonly Build?: string }>({
      method: 'GET',
      path: '/info',
      purpose: 'read its version',
    });
    if (!isOwnerOutdated({ build: info.Build ?? '', builtAt: info.BuiltAt }, installedVersion)) return false;
    await api.json({ method: 'POST', path: '/quit', purpose: 'end the old process for virtual machines' });
    return true;
  } finally {
    api.close();
  }
}
