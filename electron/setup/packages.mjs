import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { becomeRoot, canBeRoot, isRoot, runAsRoot, typed } from './as-root.mjs';
import { askPermission } from './permission.mjs';
import { has, SetupError } from './say.mjs';

/** A machine that has just booted often runs unattended-upgrades, which holds the lock. */
const apt = ['env', 'DEBIAN_FRONTEND=noninteractive', 'apt-get', '-o', 'DPkg::Lock::Timeout=600'];
const install = ['install', '-y', '--no-install-recommends'];
/**
 * Resolves to apt's complaint, or to an empty text. One update is enough for a run. @type {Promise<string> | undefined}
 */
let updated;

/** Returns the Debian packages that are not installed. @param {readonly string[]} names */
export function missingPackages(names) {
  return [...new Set(names)].filter((name) => {
    const query = spawnSync('dpkg-query', ['-W', '-f', '${db:Status-Status}', name], { encoding: 'utf8' });
    return query.stdout !== 'installed';
  });
}

/** Whether this process can install Debian packages: as root or with sudo, on a system with apt. */
export const canInstall = () => canBeRoot() && has('apt-get');

/** The packages with which this user can build Debian's image without a registry. */
export const bootstrapPackages = () => ['mmdebstrap', 'debian-archive-keyring', ...(isRoot() ? [] : ['uidmap'])];

/** The text of a file; empty if this system does not have it. @param {string} path */
export function systemFile(path) {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/**
 * Installs missing Debian packages, with the permission of the user.
 * @param {readonly string[]} names
 * @throws SetupError as {@link askToInstall} and {@link installPackages}
 */
export async function ensurePackages(names) {
  const missing = missingPackages(names);
  if (missing.length === 0) return 'present';
  await askToInstall(missing);
  return installPackages(missing);
}

/**
 * Asks for the permission, and for the password of sudo.
 * @param {readonly string[]} missing
 * @param {string} more the end of the question, e.g. `, and start Docker`
 * @throws SetupError with the command to run if this user cannot install packages or does not want to, and if apt would
 *   remove packages for them, as `docker.io` does with `docker-desktop`
 */
export async function askToInstall(missing, more = '') {
  const list = missing.join(' ');
  if (!canInstall()) throw new SetupError(`These packages are missing: ${list}.`, `As root: apt-get install ${list}`);
  refuseRemovals(missing);
  await askPermission(`Install the Debian packages ${list}${more}?`, typed(`apt-get install ${list}`));
  await becomeRoot();
}

/**
 * Updates the package lists and installs, without a question. Never removes a package.
 * @param {readonly string[]} missing
 * @throws SetupError with apt's output
 */
export async function installPackages(missing) {
  // One broken source fails the update, although the packages may come from another one.
  updated ??= runAsRoot([...apt, 'update', '-qq']).catch((error) => error.message);
  const complaint = await updated;
  try {
    await runAsRoot([...apt, ...install, '--no-remove', '-qq', ...missing]);
  } catch (error) {
    // The new lists can lead to another result.
    refuseRemovals(missing);
    throw new SetupError(`${complaint}${error.message}`, typed(`apt-get install ${missing.join(' ')}`));
  }
  return `installed ${missing.join(' ')}`;
}

/** Simulates the installation. @throws SetupError if apt would remove packages */
function refuseRemovals(missing) {
  // It fails if there are no package lists yet.
  const { stdout } = spawnSync('apt-get', ['-s', ...install, ...missing], { encoding: 'utf8' });
  // E.g. `Remv docker-desktop [4.38.0]`
  const removed = [...stdout.matchAll(/^(?:Remv|Purg) (\S+)/gm)].map(([, name]) => name);
  if (removed.length === 0) return;
  throw new SetupError(
    `To install ${missing.join(', ')}, apt would remove ${removed.join(', ')}. Nothing was changed.`,
    `If ${removed.join(', ')} can run containers, start it as its user, and run this again as that user.`,
    3,
  );
}
