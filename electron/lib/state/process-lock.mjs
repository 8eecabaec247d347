// JavaScript, because the set-up needs it before anything is built.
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
const padded = (address) => address.padEnd(108, '\0');

/** @type {Promise<boolean> | undefined} */
let padsNames;

/** Whether this version of Node takes a name and its padded form for the same address. */
async function detectPadding() {
  const address = `\0quorate-probe-${randomUUID()}`;
  const [first, second] = [createServer(), createServer()];
  try {
    await acquire(first, padded(address));
    return !(await acquire(second, address));
  } finally {
    first.close();
    second.close();
  }
}

/**
 * Addresses of the sockets that together serve as a lock. The system releases them when the process that listens there
 * ends, even if it was killed.
 * @param {string} name
 */
async function lockAddresses(name) {
  const short = `quorate-lock-${createHash('sha256').update(name).digest('hex').slice(0, 16)}`;
  if (process.platform === 'win32') return [`\\\\.\\pipe\\${short}`];
  if (process.platform !== 'linux') return [join(tmpdir(), `${short}.sock`)];
  const address = `\0${short}`;
  padsNames ??= detectPadding().catch((error) => {
    padsNames = undefined;
    throw error;
  });
  // On a newer Node, releases up to ea21df4a only use the unpadded name. Node 20 cannot reach that address.
  return (await padsNames) ? [padded(address)] : [padded(address), address];
}

/**
 * Does work that only one caller on this machine may do at a time. The others wait.
 * @template T
 * @param {string} name what is locked, e.g. an absolute path
 * @param {() => Promise<T>} work
 * @param {{ limit: number; tooLong: () => Error }} waiting ms to wait for each other caller, and what is thrown then
 * @returns {Promise<T>}
 */
export async function withProcessLock(name, work, { limit, tooLong }) {
  const release = await takeProcessLock(name, limit);
  if (release === null) throw tooLong();
  try {
    return await work();
  } finally {
    release();
  }
}

/**
 * Takes the lock of {@link withProcessLock}.
 * @param {string} name
 * @param {number} limit ms to wait for each other caller
 * @returns {Promise<(() => void) | null>} a function that releases it; null if another caller has kept it
 */
export async function takeProcessLock(name, limit) {
  /** @type {(() => void)[]} */
  const held = [];
  const releaseAll = () => {
    for (const release of held) release();
  };
  const addresses = await lockAddresses(name);
  try {
    for (const address of addresses) {
      const release = await takeAddress(address, limit);
      if (release === null) return null;
      held.unshift(release);
    }
    return releaseAll;
  } finally {
    if (held.length < addresses.length) releaseAll();
  }
}

/** Like {@link takeProcessLock}, for one socket. @param {string} address @param {number} limit */
async function takeAddress(address, limit) {
  /** @type {Set<import('node:net').Socket>} */
  const waiting = new Set();
  const server = createServer((socket) => {
    waiting.add(socket.resume());
    socket.on('error', () => undefined).on('close', () => waiting.delete(socket));
  });
  while (!(await acquire(server, address))) if (!(await released(address, limit))) return null;
  return () => {
    server.close();
    for (const socket of waiting) socket.destroy();
  };
}

/** Whether any caller holds this lock. Asking delays none of them. @param {string} name */
export async function isProcessLocked(name) {
  const addresses = await lockAddresses(name);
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
const codeOf = (error) => (error instanceof Error && 'code' in error ? error.code : undefined);

/** @param {import('node:net').Server} server @param {string} address */
async function acquire(server, address) {
  try {
    await once(server.listen(address), 'listening');
    return true;
  } catch (error) {
    if (codeOf(error) === 'EADDRINUSE') return false;
    throw error;
  }
}

/** Whether the holder has released the lock in time. @param {string} address @param {number} limit */
async function released(address, limit) {
  const socket = connect(address);
  try {
    await once(socket.resume(), 'close', { signal: AbortSignal.timeout(limit) });
  } catch (error) {
    if (codeOf(error) === 'ABORT_ERR') return false;
    // On macOS the socket is a file, which remains when its process is killed.
    if (codeOf(error) === 'ECONNREFUSED' && !address.startsWith('\0')) rmSync(address, { force: true });
  } finally {
    socket.destroy();
  }
  return true;
}
