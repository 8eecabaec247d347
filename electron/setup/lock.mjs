import { withProcessLock } from '../lib/state/process-lock.mjs';
import { SetupError } from './say.mjs';

/**
 * Runs work on a folder under a lock that excludes other processes, e.g. `npm ci` or a build. Other processes wait.
 * @template T
 * @param {string} folder an absolute path
 * @param {() => Promise<T>} work must check whether another process has done it in the meantime
 * @param {number} timeoutMs how long to wait for each other process
 * @returns {Promise<T>}
 * @throws SetupError on timeout
 */
export function withLock(folder, work, timeoutMs = 600_000) {
  const message = `Another process has been setting up ${folder} for ${timeoutMs / 1000} s.`;
  return withProcessLock(folder, work, {
    limit: timeoutMs,
    tooLong: () => new SetupError(message, 'Stop it, then run this again.'),
  });
}
