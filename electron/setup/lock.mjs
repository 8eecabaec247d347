import { withProcessLock } from '../lib/state/process-lock.mjs';
import { SetupError } from './say.mjs';

/**
 * Runs `work`, e.g. `npm ci` or a build, while it holds a lock on a folder. Other processes wait for the lock.
 * @template T
 * @param {string} folder an absolute path
 * @param {() => Promise<T>} work must first check whether another process has already done the same work
 * @param {number} timeoutMs how long to wait for any one process that holds the lock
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
