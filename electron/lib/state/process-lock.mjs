// A lock between the processes of this machine, held by listening on a socket. On Linux, that is an abstract socket,
// whose name begins with a null byte and has no file. This file is JavaScript, because the set-up script needs it
// before anything is built.
import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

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

/**
 * Returns the addresses of the sockets that together serve as a lock. The operating system releases them when the
 * process that listens there exits, even if it was killed.
 * @param {string} name
 */
async function getLockAddresses(name) {
  const socketName = `quorate-lock-${createHash('sha256').update(name).digest('hex').slice(0, 16)}`;
  if (process.platform === 'win32') return [`\\\\.\\pipe\\${socketName}`];
  if (process.platform !== 'linux') return [join(tmpdir(), `${socketName}.sock`)];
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
  try {
    for (const address of addresses) {
      const release = await takeAddress(address, timeoutMs);
      if (release === null) return null;
      releaseFunctions.unshift(release);
    }
    return releaseAll;
  } finally {
    if (releaseFunctions.length < addresses.length) releaseAll();
  }
}

/**
 * Like {@link takeProcessLock}, for one socket. Waiters connect to the holder's socket, and are woken when it closes
 * their connections.
 * @param {string} address
 * @param {number} timeoutMs
 */
async function takeAddress(address, timeoutMs) {
  /** @type {Set<import('node:net').Socket>} */
  const waiterSockets = new Set();
  const server = createServer((socket) => {
    waiterSockets.add(socket.resume());
    socket.on('error', () => undefined).on('close', () => waiterSockets.delete(socket));
  });
  while (!(await tryListen(server, address))) {
    const wasReleased = await waitForRelease(address, timeoutMs);
    if (!wasReleased) return null;
  }
  return () => {
    server.close();
    for (const socket of waiterSockets) socket.destroy();
  };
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

/** @param {unknown} error */
const getErrorCode = (error) => (error instanceof Error && 'code' in error ? error.code : undefined);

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
    if (getErrorCode(error) === 'EADDRINUSE') return false;
    throw error;
  }
}

/**
 * Waits until the holder releases the lock. Returns false on timeout.
 * @param {string} address
 * @param {number} timeoutMs
 */
async function waitForRelease(address, timeoutMs) {
  const socket = connect(address);
  try {
    await once(socket.resume(), 'close', { signal: AbortSignal.timeout(timeoutMs) });
  } catch (error) {
    if (getErrorCode(error) === 'ABORT_ERR') return false;
    // On macOS the socket is a file, which remains when its process is killed.
    if (getErrorCode(error) === 'ECONNREFUSED' && !address.startsWith('\0')) rmSync(address, { force: true });
  } finally {
    socket.destroy();
  }
  return true;
}
