import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';

/**
 * Milliseconds that a program has to clean up after it was asked to end. Playwright closes browsers and removes labs.
 */
const cleanupTimeout = 30_000;
/** Windows has no process groups. */
const hasGroups = process.platform !== 'win32';
/** @type {Set<import('node:child_process').ChildProcess>} */
const running = new Set();
let isStopping = false;

/**
 * Runs a program in its own process group, so that {@link stopAll} can end it with all its children.
 * @param {readonly string[]} words program and arguments
 * @param {{ cwd?: string; env?: NodeJS.ProcessEnv; keep?: boolean; yields?: boolean }} options `keep`: return its
 *   output instead of showing it. `yields`: give it the lowest priority
 * @returns {Promise<{ failure: string | null; output: string }>} `failure`: how it ended, e.g. `exit code 2`,
 *   `SIGKILL`, `stopped`; null if it succeeded. Rejects if it cannot be started
 */
export async function runGroup([program, ...args], { keep = false, yields = false, ...options }) {
  const stdio = keep ? ['ignore', 'pipe', 'pipe'] : ['ignore', 'inherit', 'inherit'];
  const child = spawn(program, args, { ...options, stdio, detached: hasGroups });
  if (yields && child.pid !== undefined) lowerPriority(child.pid);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', (data) => (output += data));
  running.add(child);
  try {
    return await new Promise((resolve, reject) => {
      child.on('error', reject);
      child.on('close', (code, signal) => {
        const failure = isStopping ? 'stopped' : (signal ?? (code === 0 ? null : `exit code ${code}`));
        resolve({ failure, output });
      });
    });
  } finally {
    running.delete(child);
  }
}

/** @param {number} pid of the first process of a group */
function lowerPriority(pid) {
  const lowest = constants.priority.PRIORITY_LOW;
  try {
    setPriority(pid, lowest);
    // Linux can share the processors between sessions first, and each group here is one (sched(7), "The autogroup
    // feature").
    writeFileSync(`/proc/${pid}/autogroup`, String(lowest));
  } catch (error) {
    // Other systems have no such file, and Linux lets a user write one only every 100 ms. The program then just ends
    // sooner.
    if (!['ENOENT', 'EAGAIN', 'EACCES', 'EPERM', 'EROFS'].includes(error.code)) throw error;
  }
}

/**
 * Ends all running programs. Resolves when none of their processes is left.
 * @param {number} grace ms between SIGTERM and SIGKILL for processes that a program has left behind
 */
export async function stopAll(grace = 5000) {
  isStopping = true;
  await Promise.all([...running].map((child) => stop(child, grace)));
}

async function stop(child, grace) {
  // The program itself first, since it may need its children to clean up.
  child.kill('SIGINT');
  await until(() => child.exitCode !== null || child.signalCode !== null, cleanupTimeout);
  const isGone = () => !signalGroup(child, 0);
  for (const signal of ['SIGTERM', 'SIGKILL']) {
    signalGroup(child, signal);
    if (await until(isGone, grace)) return;
  }
}

/** Sends a signal to the process group. Returns false if it has no processes. */
function signalGroup({ pid }, signal) {
  try {
    return process.kill(hasGroups ? -pid : pid, signal);
  } catch (error) {
    if (error.code === 'ESRCH') return false;
    throw error;
  }
}

async function until(holds, limit) {
  for (const end = Date.now() + limit; !holds(); await delay(50)) if (Date.now() > end) return false;
  return true;
}
