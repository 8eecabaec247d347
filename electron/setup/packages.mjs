import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { authenticateSudo, canBeRoot, isRoot, runAsRoot, formatRootCommand } from './as-root.mjs';
import { askPermission } from './permission.mjs';
import { isOnPath, SetupError } from './say.mjs';

/**
 * The apt command. It waits for the dpkg lock, which unattended-upgrades often holds on a machine that has just booted.
 */
const aptArgv = ['env', 'DEBIAN_FRONTEND=noninteractive', 'apt-get', '-o', 'DPkg::Lock::Timeout=600'];
const installArgs = ['install', '-y', '--no-install-recommends'];
/**
 * The one `apt-get update` of this process. Resolves to apt's error message if it failed, and otherwise to its output.
 * @type {Promise<string> | undefined}
 */
let aptUpdate;

/** Returns the Debian packages that are not installed. @param {readonly string[]} names */
export function listMissingPackages(names) {
  return [...new Set(names)].filter((name) => {
    const query = spawnSync('dpkg-query', ['-W', '-f', '${db:Status-Status}', name], { encoding: 'utf8' });
    return query.stdout !== 'installed';
  });
}

/** Whether this process can install Debian packages: as root or with sudo, on a system with apt. */
export const canInstall = () => canBeRoot() && isOnPath('apt-get');

/**
 * Lists the packages that this user needs to build the Debian base image locally, instead of pulling it from a
 * registry.
 */
export const listBootstrapPackages = () => ['mmdebstrap', 'debian-archive-keyring', ...(isRoot() ? [] : ['uidmap'])];

/** Reads a system file. Returns an empty string if this system does not have it. @param {string} path */
export function readSystemFile(path) {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/**
 * Installs missing Debian packages, with the user's permission. Resolves to a status text for the set-up's output.
 * @param {readonly string[]} names
 * @throws SetupError as {@link askToInstall} and {@link installPackages} do
 */
export async function ensurePackages(names) {
  const missing = listMissingPackages(names);
  if (missing.length === 0) return 'present';
  await askToInstall(missing);
  return installPackages(missing);
}

/**
 * Asks for permission to install packages, and for the sudo password.
 * @param {readonly string[]} missing
 * @param {string} questionSuffix the end of the question, e.g. `, and start Docker`
 * @throws SetupError if this user cannot install packages or declines, or if apt would remove other packages. For
 *   example, installing `docker.io` removes `docker-desktop`
 */
export async function askToInstall(missing, questionSuffix = '') {
  const packageList = missing.join(' ');
  if (!canInstall())
    throw new SetupError(`These packages are missing: ${packageList}.`, `As root: apt-get install ${packageList}`);
  assertNoRemovals(missing);
  await askPermission(
    `Install the Debian packages ${packageList}${questionSuffix}?`,
    formatRootCommand(`apt-get install ${packageList}`),
  );
  await authenticateSudo();
}

/**
 * Updates the package lists and installs the packages, without prompting. Never removes a package. Resolves to a status
 * text for the set-up's output.
 * @param {readonly string[]} missing
 * @throws SetupError with apt's output
 */
export async function installPackages(missing) {
  // A failed update is not fatal: one broken source makes it fail, although another source may have the packages.
  aptUpdate ??= runAsRoot([...aptArgv, 'update', '-qq']).catch((error) => error.message);
  const updateOutput = await aptUpdate;
  try {
    await runAsRoot([...aptArgv, ...installArgs, '--no-remove', '-qq', ...missing]);
  } catch (error) {
    // The installation may have failed because, with the updated lists, apt wants to remove packages. That has its own
    // error.
    assertNoRemovals(missing);
    throw new SetupError(`${updateOutput}${error.message}`, formatRootCommand(`apt-get install ${missing.join(' ')}`));
  }
  return `installed ${missing.join(' ')}`;
}

/** Simulates the installation. @throws SetupError if apt would remove packages */
function assertNoRemovals(missing) {
  // The exit code is ignored, because the simulation fails if there are no package lists yet.
  const { stdout } = spawnSync('apt-get', ['-s', ...installArgs, ...missing], { encoding: 'utf8' });
  // E.g. `Remv docker-desktop [4.38.0]`
  const packagesToRemove = [...stdout.matchAll(/^(?:Remv|Purg) (\S+)/gm)].map(([, name]) => name);
  if (packagesToRemove.length === 0) return;
  throw new SetupError(
    `To install ${missing.join(', ')}, apt would remove ${packagesToRemove.join(', ')}. Nothing was changed.`,
    `If ${packagesToRemove.join(', ')} can run containers, start it as its user, and run this again as that user.`,
    3,
  );
}
