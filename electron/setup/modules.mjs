// Every script of the set-up imports this file.
import './check-node.mjs';
import { createHash } from 'node:crypto';
import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { runQuietly, SetupError } from './say.mjs';
import { withLock } from './lock.mjs';
import { resolveLockfile } from './resolve-lockfile.mjs';

/**
 * How often `npm ci` is tried after network errors. npm 11 gives up if a download is interrupted, but caches the
 * others, so the next attempt has less to do.
 */
const maxInstallAttempts = 3;

/** npm chooses native packages by the system and by the version of Node, and silently skips those that do not fit. */
const thisSystem = `${process.platform}-${process.arch}`;
/** Only the major version counts, because every locked package fits all its supported minor versions. */
const thisNode = `node-${process.versions.node.split('.')[0]}`;

/** The stamp file holds three words about the last installation: the lockfile's hash, the system, and Node. */
const getStampFile = (root) => join(root, 'node_modules', '.quorate-lock');

/** Reads the stamp file. The keys are undefined without one, and earlier versions wrote only the hash. */
function readStamp(root) {
  const file = getStampFile(root);
  const [lockfileHash, system, node] = existsSync(file) ? readFileSync(file, 'utf8').split(' ') : [];
  return { lockfileHash, system, node };
}

/**
 * Installs the packages of package-lock.json without running their scripts. Does nothing if they are already installed
 * for this system and this Node.
 * @param {string} root the project's top folder
 * @param {import('./say.mjs').Run} runStep wraps the installation, e.g. to print its duration; only called if there is
 *   something to install
 * @returns `present` if there was nothing to do, otherwise `installed`
 * @throws SetupError if npm fails, or if this user may not write to the folder
 */
export async function ensureModules(root, runStep = (_title, work) => work()) {
  const lockfileHash = createHash('sha256')
    .update(readFileSync(join(root, 'package-lock.json')))
    .digest('hex');
  const isInstalled = () => {
    const stamp = readStamp(root);
    // Those who share another user's checkout need not have the same Node.
    const fitsNode = stamp.node === thisNode || !isWritable(root);
    return stamp.lockfileHash === lockfileHash && stamp.system === thisSystem && fitsNode;
  };
  if (isInstalled()) return 'present';
  assertProjectWritable(root);
  return runStep('Installing node modules, which takes a minute or two', () =>
    withLock(root, async () => {
      if (isInstalled()) return 'present';
      await install(root);
      writeFileSync(getStampFile(root), [lockfileHash, thisSystem, thisNode].join(' '));
      return 'installed';
    }),
  );
}

function isWritable(folder) {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Checks that this user can write to the project. Several users may share one checkout, but only its owner can install
 * and build it.
 * @param {string} root the project's top folder
 * @throws SetupError that names the owner, if this user may not write to the folder
 */
export function assertProjectWritable(root) {
  if (isWritable(root)) return;
  const { uid } = statSync(root);
  const owner = spawnSync('id', ['-nu', String(uid)], { encoding: 'utf8' }).stdout?.trim() || `user ${uid}`;
  throw new SetupError(
    `Quorate in ${root} has to be built again, and only ${owner} can do that.`,
    `As ${owner}: cd '${root}' && npm start`,
  );
}

const isNetworkError = (error) => error.message.includes('npm error network');

/** Installs the packages in a separate folder, and replaces the present ones only when that has succeeded. */
async function install(root) {
  const modulesFolder = join(root, 'node_modules');
  await mkdir(modulesFolder, { recursive: true });
  // After Ctrl+C, npm goes on for some seconds in the folder of the previous attempt.
  const stagingFolder = await mkdtemp(join(modulesFolder, '.staging-'));
  const stagedModules = join(stagingFolder, 'node_modules');
  try {
    await stagePackages(root, stagingFolder);
    // From its hidden lockfile, a later `npm install` could copy the addresses into `package-lock.json`.
    await rm(join(stagedModules, '.package-lock.json'), { force: true });
    const { system = thisSystem } = readStamp(root);
    await rm(getStampFile(root), { force: true });
    if (system === thisSystem) await moveElectronBinary(modulesFolder, stagedModules);
    // The folder itself stays, since it can be a mount point.
    for (const name of await readdir(modulesFolder))
      if (name !== basename(stagingFolder))
        await rm(join(modulesFolder, name), { recursive: true, force: true, maxRetries: 10 });
    for (const name of await readdir(stagedModules)) await rename(join(stagedModules, name), join(modulesFolder, name));
  } finally {
    await rm(stagingFolder, { recursive: true, force: true });
  }
}

/** Runs `npm ci` with the packages' usual addresses, or else with those that the registry lists. */
async function stagePackages(root, stagingFolder) {
  const registryUrl = process.env.npm_config_registry ?? (await runNpm(['config', 'get', 'registry'], root)).trim();
  const lockfile = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  for (const name of ['package.json', '.npmrc'])
    if (existsSync(join(root, name))) await copyFile(join(root, name), join(stagingFolder, name));
  const installFrom = (stagedLockfile) => {
    writeFileSync(join(stagingFolder, 'package-lock.json'), JSON.stringify(stagedLockfile));
    return runNpmCi(stagingFolder);
  };
  try {
    await installFrom(resolveLockfile(lockfile, registryUrl));
  } catch (error) {
    if (isNetworkError(error)) throw error;
    // A registry may keep its tarballs elsewhere. Any other failure repeats, and is then reported.
    await installFrom(lockfile);
  }
}

/**
 * Moves Electron's downloaded binary into the new packages, if they have the same version of Electron. Its installer
 * (`install.js` of Electron 45) unpacks the binary into `dist`, and then writes `path.txt`.
 */
async function moveElectronBinary(oldModules, newModules) {
  const [from, to] = [oldModules, newModules].map((folder) => join(folder, 'electron'));
  const [versionFile, manifest] = [join(from, 'dist', 'version'), join(to, 'package.json')];
  if (![versionFile, manifest, join(from, 'path.txt')].every((path) => existsSync(path))) return;
  const binaryVersion = readFileSync(versionFile, 'utf8').trim().replace(/^v/, '');
  if (binaryVersion !== JSON.parse(readFileSync(manifest, 'utf8')).version) return;
  for (const name of ['dist', 'path.txt']) await rename(join(from, name), join(to, name));
}

/** Runs `npm ci`, and tries again after a network error while attempts are left. */
async function runNpmCi(folder, attemptsLeft = maxInstallAttempts) {
  try {
    await runNpm(['ci', '--global=false', '--ignore-scripts', '--no-audit', '--no-fund'], folder);
  } catch (error) {
    if (attemptsLeft === 1 || !isNetworkError(error)) throw error;
    await runNpmCi(folder, attemptsLeft - 1);
  }
}

/** Runs npm in a folder, and returns its output. @throws SetupError with the output if it fails */
export function runNpm(args, cwd) {
  const isWindows = process.platform === 'win32';
  return runQuietly(isWindows ? 'npm.cmd' : 'npm', [...args, '--loglevel=error'], { cwd, shell: isWindows });
}
