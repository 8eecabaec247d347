import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, open } from 'node:fs/promises';
import { join } from 'node:path';
import { buildDetachedCommand } from '../lib/detached-command.ts';
import { packageRoot } from '../lib/package-root.ts';

/**
 * The background jobs on a lab that continue after the command or the app has exited. Each ends by itself, at the
 * latest when its lab is destroyed.
 */
export const jobNames = ['guard-timed-links', 'notice-challenge', 'guard-challenge-check'] as const;
/** The name of a background job. */
export type JobName = (typeof jobNames)[number];

/**
 * Starts a job in a detached process (`job.ts`).
 * @param stateFolder the folder of `jobs.log`, which receives the job's stderr
 * @throws Error if the process does not start
 */
export async function startJob(stateFolder: string, job: JobName, lab: string): Promise<void> {
  await mkdir(stateFolder, { recursive: true, mode: 0o700 });
  const log = await open(join(stateFolder, 'jobs.log'), 'a', 0o600);
  try {
    const [program = '', ...args] = buildDetachedCommand(join(packageRoot, 'dist', 'job.js'), process.env);
    const child = spawn(program, [...args, job, lab], {
      detached: true,
      windowsHide: true,
      stdio: ['ignore', 'ignore', log.fd],
      // In the desktop app the program is Electron, which must be told to run as Node.js.
      env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
    });
    child.unref();
    await once(child, 'spawn');
  } finally {
    await log.close();
  }
}
