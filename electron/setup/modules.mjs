import { createHash } from 'node:crypto';
import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runQuietly, SetupError } from './say.mjs';
import { withLock } from './lock.mjs';

/** The oldest supported version of Node, as in `engines` of package.json. */
const minNodeVersion = [20, 19];
/**
 * How often `npm ci` is tried after network errors. npm 11 gives up if a download is interrupted, but caches the
 * others, so the next attempt has less to do.
 */
const maxInstallAttempts = 3;

/** Checks the version of Node. @throws SetupError if Node is too old */
export function checkNode() {
  const [major, minor] = process.versions.node.split('.').map(Number);
  const [minMajor, minMinor] = minNodeVersion;
  if (major < minMajor || (major === minMajor && minor < minMinor)) {
    throw new SetupError(
      `Quorate needs Node ${minNodeVersion.join('.')} or later, this is ${process.versions.node}.`,
      'Install Node 20 LTS or later.',
    );
  }
}

/**
 * Installs the packages of package-lock.json without running their scripts. Does nothing if they are already installed.
 * @param {string} root the project's top folder
 * @param {import('./say.mjs').Run} runStep wraps the installation, e.g. to print its duration; only called if there is
 *   something to install
 * @returns `present` if there was nothing to do, otherwise `installed`
 * @throws SetupError if npm fails, or if this user may not write to the folder
 */
export async function ensureModules(root, runStep = (_title, work) => work()) {
  // The stamp file holds the hash of the lockfile that was last installed.
  const stampFile = join(root, 'node_modules', '.quorate-lock');
  const lockfileHash = createHash('sha256')
    .update(readFileSync(join(root, 'package-lock.json')))
    .digest('hex');
  const isInstalled = () => existsSync(stampFile) && readFileSync(stampFile, 'utf8') === lockfileHash;
  if (isInstalled()) return 'present';
  assertProjectWritable(root);
  return runStep('Installing node modules, which takes a minute or two', () =>
    withLock(root, async () => {
      if (isInstalled()) return 'present';
      await install(root, maxInstallAttempts);
      writeFileSync(stampFile, lockfileHash);
      return 'installed';
    }),
  );
}

/**
 * Checks that this user can write to the project. Several users may share one checkout, but only its owner can install
 * and build it.
 * @param {string} root the project's top folder
 * @throws SetupError that names the owner, if this user may not write to the folder
 */
export function assertProjectWritable(root) {
  try {
    accessSync(root, constants.W_OK);
  } catch {
    const { uid } = statSync(root);
    const owner = spawnSync('id', ['-nu', String(uid)], { encoding: 'utf8' }).stdout?.trim() || `user ${uid}`;
    throw new SetupError(
      `Quorate in ${root} has to be built again, and only ${owner} can do that.`,
      `As ${owner}: cd '${root}' && npm start`,
    );
  }
}

/** Runs `npm ci`, and tries again after a network error while attempts are left. */
async function install(root, attemptsLeft) {
  try {
    await runNpm(['ci', '--global=false', '--ignore-scripts', '--no-audit', '--no-fund'], root);
  } catch (error) {
    if (attemptsLeft === 1 || !error.message.includes('npm error network')) throw error;
    await install(root, attemptsLeft - 1);
  }
}

/** Runs npm in a folder, and returns its output. @throws SetupError with the output if it fails */
export function runNpm(args, cwd) {
  const isWindows = process.platform === 'win32';
  return runQuietly(isWindows ? 'npm.cmd' : 'npm', [...args, '--loglevel=error'], { cwd, shell: isWindows });
}
