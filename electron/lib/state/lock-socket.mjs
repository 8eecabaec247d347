// The two ends of the socket that serves as a lock in `process-lock.mjs`.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/** Whether a system error has one of these codes. @param {unknown} error @param {readonly string[]} codes */
export const hasErrorCode = (error, codes) =>
  error instanceof Error && 'code' in error && codes.includes(String(error.code));

/** Creates the holder's server. Waiters connect to it, and are woken when `close` ends their connections. */
export function createLockServer() {
  /** @type {Set<import('node:net').Socket>} */
  const waiterSockets = new Set();
  const server = createServer((socket) => {
    waiterSockets.add(socket.resume());
    socket.on('error', () => undefined).on('close', () => waiterSockets.delete(socket));
  });
  const close = () => {
    server.close();
    for (const socket of waiterSockets) socket.destroy();
  };
  return { server, close };
}

/**
 * Waits until the holder releases the lock. A socket file is `refused` if it has outlived its process.
 * @param {string} address
 * @param {number} timeoutMs
 */
export async function waitForRelease(address, timeoutMs) {
  const socket = connect(address);
  try {
    await once(socket.resume(), 'close', { signal: AbortSignal.timeout(timeoutMs) });
  } catch (error) {
    if (hasErrorCode(error, ['ABORT_ERR'])) return 'timeout';
    if (hasErrorCode(error, ['ECONNREFUSED'])) return 'refused';
  } finally {
    socket.destroy();
  }
  return 'released';
}
