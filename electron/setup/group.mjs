import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';

/** How long a program has to clean up after SIGINT. Playwright closes browsers and removes labs in that time. */
const cleanupTimeoutMs = 30_000;
/** Windows has no process groups. */
const hasProcessGroups = process.platform !== 'win32';
/** @type {Set<import('node:child_process').ChildProcess>} */
const runningChildren = new Set();
let isStopping = false;

/**
 * Runs a program in its own process group, so that {@link stopAll} can terminate it with all its children.
 * @param {readonly string[]} argv the program and its arguments
 * @param {{ cwd?: string; env?: NodeJS.ProcessEnv; keep?: boolean; yields?: boolean }} options `keep`: return its
 *   output instead of showing it. `yields`: give it the lowest priority
 * @returns {Promise<{ failure: string | null; output: string }>} `failure`: how it exited, e.g. `exit code 2`,
 *   `SIGKILL`, `stopped`; null if it succeeded. Rejects if it cannot be started
 */
export async function runGroup(
  [program, ...args],
  { keep: capturesOutput = false, yields: hasLowestPriority = false, ...options },
) {
  const stdio = capturesOutput ? ['ignore', 'pipe', 'pipe'] : ['ignore', 'inherit', 'inherit'];
  const child = spawn(program, args, { ...options, stdio, detached: hasProcessGroups });
  if (hasLowestPriority && child.pid !== undefined) lowerPriority(child.pid);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', (data) => (output += data));
  runningChildren.add(child);
  try {
    return await new Promise((resolve, reject) => {
      child.on('error', reject);
      child.on('close', (code, signal) => {
        const exitCodeFailure = code === 0 ? null : `exit code ${code}`;
        const failure = isStopping ? 'stopped' : (signal ?? exitCodeFailure);
        resolve({ failure, output });
      });
    });
  } finally {
    runningChildren.delete(child);
  }
}

/** Gives a process group the lowest CPU priority. @param {number} pid the group's leader */
function lowerPriority(pid) {
  const lowest = constants.priority.PRIORITY_LOW;
  try {
    setPriority(pid, lowest);
    // Linux may divide CPU time between sessions first, and each group here is its own session (sched(7), "The
    // autogroup feature").
    writeFileSync(`/proc/${pid}/autogroup`, String(lowest));
  } catch (error) {
    // Other systems have no such file, and Linux lets a user write one only every 100 ms. The program then merely gets
    // more CPU time.
    if (!['ENOENT', 'EAGAIN', 'EACCES', 'EPERM', 'EROFS'].includes(error.code)) throw error;
  }
}

/**
 * Terminates all running programs. Resolves when none of their processes is left.
 * @param {number} graceMs the time between SIGTERM and SIGKILL for processes that a program has left behind
 */
export async function stopAll(graceMs = 5000) {
  isStopping = true;
  await Promise.all([...runningChildren].map((child) => stopProcessGroup(child, graceMs)));
}

/** Stops one program: SIGINT first, and then SIGTERM and SIGKILL for whatever is left of its process group. */
async function stopProcessGroup(child, graceMs) {
  // Signal only the program itself first, since it may need its children to clean up.
  child.kill('SIGINT');
  await waitUntil(() => child.exitCode !== null || child.signalCode !== null, cleanupTimeoutMs);
  // Signal 0 only tests whether the group still has processes.
  const isGone = () => !signalGroup(child, 0);
  for (const signal of ['SIGTERM', 'SIGKILL']) {
    signalGroup(child, signal);
    if (await waitUntil(isGone, graceMs)) return;
  }
}

/** Sends a signal to the process group. Returns false if it has no processes. */
function signalGroup({ pid }, signal) {
  try {
    return process.kill(hasProcessGroups ? -pid : pid, signal);
  } catch (error) {
    if (error.code === 'ESRCH') return false;
    throw error;
  }
}

/** Polls until the condition is true. Returns false on timeout. */
async function waitUntil(condition, timeoutMs) {
  const deadline = Date.now() + timeoutMs;
  while (!condition()) {
    if (Date.now() > deadline) return false;
    await delay(50);
  }
  return true;
}
