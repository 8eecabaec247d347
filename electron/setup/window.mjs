/**
 * Opens the app in Electron from a git clone. Where that cannot work, the functions return the reason as a lower-case
 * clause, which the caller puts into a message.
 */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isRoot } from './as-root.mjs';
import { runQuietly, waitForChildExit } from './say.mjs';

/** Whether a window can be shown. */
export const hasDisplay = ({ env, platform } = process) =>
  platform === 'linux' ? Boolean(env.DISPLAY || env.WAYLAND_DISPLAY) : !env.SSH_CONNECTION;

/**
 * Returns the path of Electron's binary, or null if it is not installed.
 * @param {string} root the project's top folder
 */
export function findElectronBinary(root) {
  const folder = join(root, 'node_modules', 'electron');
  const pathFile = join(folder, 'path.txt');
  const overrideFolder = process.env.ELECTRON_OVERRIDE_DIST_PATH;
  // The installer writes `path.txt` last, so an interrupted download has none.
  if (!existsSync(pathFile) && !overrideFolder) return null;
  const defaultBinaryName = process.platform === 'win32' ? 'electron.exe' : 'electron';
  const binary = join(
    overrideFolder || join(folder, 'dist'),
    existsSync(pathFile) ? readFileSync(pathFile, 'utf8') : defaultBinaryName,
  );
  return existsSync(binary) ? binary : null;
}

/**
 * Returns the environment for Electron's installer. Its downloader, `@electron/get` 5.1, ignores the proxy variables
 * unless `ELECTRON_GET_USE_PROXY` is set, and never reads the proxy and the certificates that are configured in npm.
 */
function buildDownloadEnvironment({ env } = process) {
  const findValue = (...names) => names.map((name) => env[name]).find((value) => value && value !== 'false');
  const httpProxy = findValue('http_proxy', 'HTTP_PROXY', 'npm_config_proxy');
  const httpsProxy = findValue('https_proxy', 'HTTPS_PROXY', 'npm_config_https_proxy') ?? httpProxy;
  const certificates = { NODE_EXTRA_CA_CERTS: findValue('NODE_EXTRA_CA_CERTS', 'npm_config_cafile') };
  if (httpsProxy === undefined) return { ...env, ...certificates };
  const noProxy = findValue('no_proxy', 'NO_PROXY', 'npm_config_noproxy');
  // Both spellings get the value, because Windows has only one variable for them.
  const proxies = Object.entries({ http_proxy: httpProxy, https_proxy: httpsProxy, no_proxy: noProxy }).flatMap(
    ([name, value]) => [name, name.toUpperCase()].map((spelling) => [spelling, value]),
  );
  return { ...env, ...certificates, ...Object.fromEntries(proxies), ELECTRON_GET_USE_PROXY: 'true' };
}

/**
 * Downloads Electron's binary with the installer of its package, which checks its hash and stores it in the user's
 * cache.
 * @param {string} root
 * @param {number} timeoutMs
 * @returns {Promise<string | null>} why it failed, or null
 */
export async function fetchElectron(root, timeoutMs = 300_000) {
  if (findElectronBinary(root) !== null) return null;
  const installer = join(root, 'node_modules', 'electron', 'install.js');
  const timeout = AbortSignal.timeout(timeoutMs);
  try {
    await runQuietly(process.execPath, [installer], { signal: timeout, env: buildDownloadEnvironment() });
  } catch (error) {
    const reason = timeout.aborted
      ? `it took more than ${timeoutMs / 1000} s`
      : /^\w*Error.*/m.exec(error.message)?.[0];
    return `Electron could not be downloaded (${reason ?? 'run `npx install-electron` to see why'})`;
  }
  return findElectronBinary(root) === null ? "Electron's installer left no binary" : null;
}

/**
 * Runs the app in Electron until it exits.
 * @param {string} binary
 * @param {string} root
 * @param {number} startupMs a failure within this time means that Electron cannot run here. So does exit code 1 at any
 *   time, with which the app ends when the user has closed the dialog about its failed start
 * @returns {Promise<{ code: number; problem: string | null }>}
 */
export async function runWindow(binary, root, startupMs = 10_000) {
  // The terminals of editors that are built on Electron set this variable, which would make Electron run as plain Node.
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: undefined };
  // Chromium refuses to start its sandbox as root.
  const child = spawn(binary, [...(isRoot() ? ['--no-sandbox'] : []), root], {
    env,
    stdio: ['ignore', 'inherit', 'pipe'],
  });
  /**
   * Buffers Electron's stderr during start-up. Null afterwards, when it is passed on directly. @type {string | null}
   */
  let startupOutput = '';
  child.stderr
    .setEncoding('utf8')
    .on('data', (text) => (startupOutput === null ? process.stderr.write(text) : (startupOutput += text)));
  const timer = setTimeout(() => {
    process.stderr.write(startupOutput);
    startupOutput = null;
  }, startupMs);
  try {
    const code = await waitForChildExit(child);
    const wasStoppedByUser = child.killed || child.signalCode === 'SIGINT';
    const hasSurvivedStartup = startupOutput === null;
    if (code === 0 || wasStoppedByUser) return { code, problem: null };
    if (hasSurvivedStartup) return { code, problem: code === 1 ? 'the app has ended with an error' : null };
    const lines = startupOutput.trim().split('\n');
    // Chromium marks the cause of its own end with FATAL, and the app prints its error with a stack trace.
    const reason = lines.find((line) => /FATAL|^\w*Error\b/.test(line)) ?? lines.at(-1);
    return { code, problem: `Electron ended at once (${reason || (child.signalCode ?? `exit code ${code}`)})` };
  } catch (error) {
    return { code: 1, problem: `Electron could not be started (${error.message})` };
  } finally {
    clearTimeout(timer);
  }
}
