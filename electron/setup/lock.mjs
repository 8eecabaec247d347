import { withProcessLock } from '../lib/state/process-lock.mjs';
import { SetupError } from './say.mjs';

/**
 * Does work on a folder that only one process may do at a time, e.g. `npm ci` or a build. Other processes wait.
 * @template T
 * @param {string} folder absolute
 * @param {() => Promise<T>} work must check whether another process has done it in the meantime
 * @param {number} limit ms to wait for each other process
 * @returns {Promise<T>}
 * @throws SetupError at the limit
 */
export function withLock(folder, work, limit = 600_000) {
  const message = `Another process has been setting up ${folder} for ${limit / 1000} s.`;
  return withProcessLock(folder, work, {
    limit,
    tooLong: () => new SetupError(message, 'Stop it, then run this again.'),
  });
}
