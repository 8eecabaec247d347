// A lock between the processes of this machine, held by listening on a socket. On Linux, that is an abstract socket,
// whose name begins with a null byte and has no file. On Windows, it is a named pipe. On macOS, it is a file, which
// needs a guard (`socket-file-lock.mjs`). This file is JavaScript, because the set-up needs it before any build.
import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLockServer, hasErrorCode, waitForRelease } from './lock-socket.mjs';
import { takeGuard, takeSocketFile } from './socket-file-lock.mjs';

/**
 * Node 20 pads the name of an abstract socket to the 108 bytes of `sun_path` (unix(7)), and Node 22 and later do not.
 * Only a name of the full length is the same address in both.
 * @param {string} address
 */
const padAddress = (address) => address.padEnd(108, '\0');

/**
 * Whether this version of Node pads names; undefined until it is first needed.
 * @type {Promise<boolean> | undefined}
 */
let nodePadsNames;

/** Detects whether this version of Node treats a name and its padded form as the same address. */
async function detectPadding() {
  const address = `\0quorate-probe-${randomUUID()}`;
  const [first, second] = [createServer(), createServer()];
  try {
    await tryListen(first, padAddress(address));
    return !(await tryListen(second, address));
  } finally {
    first.close();
    second.close();
  }
}

/** @param {string} name */
const hashName = (name) => createHash('sha256').update(name).digest('hex').slice(0, 16);

const hasSocketFiles = () => process.platform !== 'linux' && process.platform !== 'win32';

/**
 * Returns the addresses of the sockets that together serve as a lock. The operating system releases them when the
 * process that listens there exits, even if it was killed.
 * @param {string} name
 */
async function getLockAddresses(name) {
  const socketName = `quorate-lock-${hashName(name)}`;
  if (process.platform === 'win32') return [`\\\\.\\pipe\\${socketName}`];
  if (hasSocketFiles()) return [join(tmpdir(), `${socketName}.sock`)];
  const address = `\0${socketName}`;
  nodePadsNames ??= detectPadding().catch((error) => {
    nodePadsNames = undefined;
    throw error;
  });
  // On a newer Node, also lock the unpadded name, because older versions of Quorate lock only that one. Node 20 cannot
  // reach that address.
  return (await nodePadsNames) ? [padAddress(address)] : [padAddress(address), address];
}

/**
 * Runs work that only one caller on this machine may do at a time. The others wait.
 * @template T
 * @param {string} name what is locked, e.g. an absolute path
 * @param {() => Promise<T>} work
 * @param {{ limit: number; tooLong: () => Error }} waiting the milliseconds to wait for each holder of the lock, and
 *   the error to throw on timeout
 * @returns {Promise<T>}
 */
export async function withProcessLock(name, work, { limit: timeoutMs, tooLong: createTimeoutError }) {
  const release = await takeProcessLock(name, timeoutMs);
  if (release === null) throw createTimeoutError();
  try {
    return await work();
  } finally {
    release();
  }
}

/**
 * Takes the lock of {@link withProcessLock}.
 * @param {string} name
 * @param {number} timeoutMs the milliseconds to wait for each holder of the lock
 * @returns {Promise<(() => void) | null>} a function that releases the lock; null on timeout
 */
export async function takeProcessLock(name, timeoutMs) {
  /** @type {(() => void)[]} */
  const releaseFunctions = [];
  const releaseAll = () => {
    for (const release of releaseFunctions) release();
  };
  const addresses = await getLockAddresses(name);
  const parts = hasSocketFiles()
    ? [() => takeGuard(hashName(name), timeoutMs), ...addresses.map((path) => () => takeSocketFile(path, timeoutMs))]
    : addresses.map((address) => () => takeAddress(address, timeoutMs));
  try {
    for (const takePart of parts) {
      const release = await takePart();
      if (release === null) return null;
      releaseFunctions.unshift(release);
    }
    return releaseAll;
  } finally {
    if (releaseFunctions.length < parts.length) releaseAll();
  }
}

/**
 * Like {@link takeProcessLock}, for an abstract socket or a named pipe.
 * @param {string} address
 * @param {number} timeoutMs
 */
async function takeAddress(address, timeoutMs) {
  const { server, close } = createLockServer();
  while (!(await tryListen(server, address))) if ((await waitForRelease(address, timeoutMs)) === 'timeout') return null;
  return close;
}

/** Whether any caller holds this lock. The check delays none of them. @param {string} name */
export async function isProcessLocked(name) {
  const addresses = await getLockAddresses(name);
  return (await Promise.all(addresses.map(isListening))).includes(true);
}

/** @param {string} address */
function isListening(address) {
  const socket = connect(address);
  return /** @type {Promise<boolean>} */ (
    new Promise((resolve) => socket.on('connect', () => resolve(true)).on('error', () => resolve(false)))
  ).finally(() => socket.destroy());
}

/**
 * Tries to listen on an address. Returns false if it is in use.
 * @param {import('node:net').Server} server
 * @param {string} address
 */
async function tryListen(server, address) {
  try {
    await once(server.listen(address), 'listening');
    return true;
  } catch (error) {
    if (hasErrorCode(error, ['EADDRINUSE'])) return false;
    throw error;
  }
}
