// The lock of `process-lock.mjs` on macOS. A socket file outlives a killed holder, and of two waiters that both find it
// stale, the second would remove the first one's new socket. So only the holder of its *guard* touches the file.
// Quorate 0.5.0 and earlier take no guard. The socket file excludes them, but they can still cause that race.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { linkSync, lstatSync, mkdirSync, readdirSync, renameSync, rmdirSync, rmSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLockServer, hasErrorCode, waitForRelease } from './lock-socket.mjs';

/** Quorate 0.5.0 and earlier create their socket file just before it listens, so it can refuse for a moment. */
const listenGraceMs = 100;

/**
 * Takes a socket file, whose guard the caller must hold. Returns a function that releases it, or null on timeout.
 * @param {string} path
 * @param {number} timeoutMs
 */
export async function takeSocketFile(path, timeoutMs) {
  for (;;) {
    const release = await tryTakeSocketFile(path);
    if (release !== null) return release;
    let result = await waitForRelease(path, timeoutMs);
    if (result === 'refused') result = await sleep(listenGraceMs).then(() => waitForRelease(path, timeoutMs));
    if (result === 'timeout') return null;
    if (result === 'refused') removeSocketFile(path);
  }
}

/**
 * Returns a function that releases the socket file, or null if it exists. The socket listens before link(2) gives it
 * its name, because Quorate 0.5.0 and earlier remove a socket file as soon as it refuses a connection.
 * @param {string} path
 */
async function tryTakeSocketFile(path) {
  const draft = join(tmpdir(), `quorate-new-${createId()}`);
  const { server, close } = createLockServer();
  try {
    await once(server.listen(draft), 'listening');
    const { ino } = lstatSync(draft);
    linkSync(draft, path);
    return () => {
      if (lstatSync(path, { throwIfNoEntry: false })?.ino === ino) removeSocketFile(path);
      close();
    };
  } catch (error) {
    close();
    if (hasErrorCode(error, ['EEXIST'])) return null;
    throw error;
  } finally {
    removeSocketFile(draft);
  }
}

const createId = () => randomBytes(4).toString('hex');

/**
 * Takes the guard of a socket file. Returns a function that releases it, or null on timeout.
 *
 * The guard is a folder that contains its holder's socket. rename(2) puts a folder in its place only if it is missing
 * or empty. Each socket has a new name, so removing a stale one cannot affect a later holder.
 * @param {string} hash identifies the lock
 * @param {number} timeoutMs
 */
export async function takeGuard(hash, timeoutMs) {
  // The paths are no longer than that of the socket file, since macOS limits them to 104 bytes.
  const guard = join(tmpdir(), `quorate-${hash}`);
  for (;;) {
    for (const socketName of ignoreErrors(['ENOENT'], () => readdirSync(guard)) ?? []) {
      const result = await waitForRelease(join(guard, socketName), timeoutMs);
      if (result === 'timeout') return null;
      if (result === 'refused') removeSocketFile(join(guard, socketName));
    }
    const release = await tryTakeGuard(guard);
    if (release !== null) return release;
  }
}

/** The errors of rename(2) and rmdir(2) for a folder that is not empty. POSIX allows both. */
const notEmptyCodes = ['ENOTEMPTY', 'EEXIST'];

/**
 * Returns a function that releases the guard, or null if the guard has a socket already.
 * @param {string} guard
 */
async function tryTakeGuard(guard) {
  const id = createId();
  const draft = join(tmpdir(), `quorate-new-${id}`);
  const { server, close } = createLockServer();
  mkdirSync(draft, { mode: 0o700 });
  try {
    // The socket listens before others can find it, so a refused connection means that its holder is gone.
    await once(server.listen(join(draft, id)), 'listening');
    renameSync(draft, guard);
  } catch (error) {
    close();
    rmSync(draft, { recursive: true, force: true });
    if (hasErrorCode(error, notEmptyCodes)) return null;
    throw error;
  }
  return () => {
    close();
    removeSocketFile(join(guard, id));
    // The next holder may have taken the guard already, or even released it.
    ignoreErrors([...notEmptyCodes, 'ENOENT'], () => rmdirSync(guard));
  };
}

/** Unlike `rmSync`, this cannot fail because another process removes the file too. @param {string} path */
const removeSocketFile = (path) => ignoreErrors(['ENOENT'], () => unlinkSync(path));

/**
 * Returns the result of `work`, or undefined if it fails with one of these codes.
 * @template T
 * @param {readonly string[]} codes
 * @param {() => T} work
 */
function ignoreErrors(codes, work) {
  try {
    return work();
  } catch (error) {
    if (hasErrorCode(error, codes)) return undefined;
    throw error;
  }
}
