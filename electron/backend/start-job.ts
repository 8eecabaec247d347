import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, open } from 'node:fs/promises';
import { join } from 'node:path';
import { lastingCommand } from '../lib/lasting-command.ts';
import { packageRoot } from '../lib/package-root.ts';

/**
 * Work on a lab that goes on when the command or the app has ended. Each ends by itself, at the latest with its lab.
 */
export const jobNames = ['guard-timed-links', 'notice-challenge'] as const;
export type JobName = (typeof jobNames)[number];

/**
 * Runs a job in a process of its own (`job.ts`).
 * @param state the folder for its errors
 * @throws Error if the process does not start
 */
export async function startJob(state: string, job: JobName, lab: string): Promise<void> {
  await mkdir(state, { recursive: true, mode: 0o700 });
  const log = await open(join(state, 'jobs.log'), 'a', 0o600);
  try {
    const [program = '', ...words] = lastingCommand(join(packageRoot, 'dist', 'job.js'), process.env);
    const child = spawn(program, [...words, job, lab], {
      detached: true,
      windowsHide: true,
      stdio: ['ignore', 'ignore', log.fd],
      // In the desktop app, this program is Electron's.
      env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
    });
    child.unref();
    await once(child, 'spawn');
  } finally {
    await log.close();
  }
}
