/**
 * Opens the app in Electron from a clone. Each function returns why that cannot work, as the end of a sentence, or
 * null.
 */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isRoot } from './as-root.mjs';
import { runQuietly, untilClosed } from './say.mjs';

/** Whether a window can be shown. */
export const hasDisplay = ({ env, platform } = process) =>
  platform === 'linux' ? Boolean(env.DISPLAY || env.WAYLAND_DISPLAY) : !env.SSH_CONNECTION;

/** Path of Electron's binary; null if it is not there. @param {string} root top folder of the project */
export function electronBinary(root) {
  const folder = join(root, 'node_modules', 'electron');
  const pathFile = join(folder, 'path.txt');
  const other = process.env.ELECTRON_OVERRIDE_DIST_PATH;
  // The installer writes this file last, so an interrupted download has none.
  if (!existsSync(pathFile) && !other) return null;
  const usualName = process.platform === 'win32' ? 'electron.exe' : 'electron';
  const binary = join(other || join(folder, 'dist'), existsSync(pathFile) ? readFileSync(pathFile, 'utf8') : usualName);
  return existsSync(binary) ? binary : null;
}

/**
 * Downloads Electron's binary with the installer of its package, which checks its hash and keeps it in the user's
 * cache.
 * @param {string} root
 * @param {number} limit ms
 * @returns {Promise<string | null>}
 */
export async function fetchElectron(root, limit = 300_000) {
  if (electronBinary(root) !== null) return null;
  const installer = join(root, 'node_modules', 'electron', 'install.js');
  const timeout = AbortSignal.timeout(limit);
  try {
    await runQuietly(process.execPath, [installer], { signal: timeout });
  } catch (error) {
    const reason = timeout.aborted ? `it took more than ${limit / 1000} s` : /^\w*Error.*/m.exec(error.message)?.[0];
    return `Electron could not be downloaded (${reason ?? 'run `npx install-electron` to see why'})`;
  }
  return electronBinary(root) === null ? "Electron's installer left no binary" : null;
}

/**
 * Chromium's sandbox needs user namespaces, which Ubuntu 24.04 restricts, or its helper with the setuid bit.
 * @param {string} binary
 * @returns {string | null}
 */
export function sandboxProblem(binary) {
  if (process.platform !== 'linux' || isRoot()) return null;
  const helper = join(dirname(binary), 'chrome-sandbox');
  const file = statSync(helper, { throwIfNoEntry: false });
  if (file === undefined || (file.uid === 0 && (file.mode & 0o4000) !== 0)) return null;
  // Without the program `unshare` there is no status, and Electron is tried.
  if (!spawnSync('unshare', ['-Ur', 'true'], { stdio: 'ignore' }).status) return null;
  const quoted = `'${helper.replaceAll("'", "'\\''")}'`;
  return `this system restricts Electron's sandbox (to allow it: sudo chown root ${quoted} && sudo chmod 4755 ${quoted})`;
}

/**
 * Runs the app until it ends.
 * @param {string} binary
 * @param {string} root
 * @param {number} startTime ms in which a failure means that Electron cannot run here
 * @returns {Promise<{ code: number; problem: string | null }>}
 */
export async function runWindow(binary, root, startTime = 10_000) {
  // Terminals of editors that are built on Electron set it.
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: undefined };
  // Chromium refuses to start its sandbox as root.
  const child = spawn(binary, [...(isRoot() ? ['--no-sandbox'] : []), root], {
    env,
    stdio: ['ignore', 'inherit', 'pipe'],
  });
  /** What it has printed while it starts; null afterwards. @type {string | null} */
  let early = '';
  child.stderr
    .setEncoding('utf8')
    .on('data', (text) => (early === null ? process.stderr.write(text) : (early += text)));
  const timer = setTimeout(() => {
    process.stderr.write(early);
    early = null;
  }, startTime);
  try {
    const code = await untilClosed(child);
    if (code === 0 || early === null || child.killed || child.signalCode === 'SIGINT') return { code, problem: null };
    const lines = early.trim().split('\n');
    const reason = lines.find((line) => line.includes('FATAL')) ?? lines.at(-1);
    return { code, problem: `Electron ended at once (${reason || (child.signalCode ?? `exit code ${code}`)})` };
  } catch (error) {
    return { code: 1, problem: `Electron could not be started (${error.message})` };
  } finally {
    clearTimeout(timer);
  }
}
