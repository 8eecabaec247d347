import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { isRoot, runAsRoot } from './as-root.mjs';

const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';

/**
 * Returns the arguments of mmdebstrap. They duplicate those in `images/mmdebstrap.ts`, which cannot be imported until
 * the app has been built.
 */
export const mmdebstrapArguments = () => [
  ...['--variant=minbase', '--format=tar', '--dpkgopt=force-unsafe-io'],
  `--mode=${isRoot() ? 'root' : 'unshare'}`,
  ...(existsSync(keyring) ? [`--keyring=${keyring}`, '--skip=check/signed-by'] : []),
  'trixie',
];

/** Runs a Docker command as root, and resolves to whether it succeeded. */
const tryDocker = (...args) =>
  runAsRoot(['docker', ...args]).then(
    () => true,
    () => false,
  );

/**
 * Fetches the Debian base image right after Docker has been installed, while the app is still being built. It tries to
 * pull the image, and otherwise bootstraps it with mmdebstrap. This only saves time: after any failure the app tries
 * again, and reports why.
 * @returns {Promise<Buffer | null>} the tar archive from mmdebstrap; null if there is nothing to import, because the
 *   pull succeeded or everything failed
 */
export async function beginBaseImage() {
  // Wait up to a minute for the daemon to respond.
  const deadline = Date.now() + 60_000;
  while (!(await tryDocker('version'))) {
    if (Date.now() > deadline) return null;
    await delay(200);
  }
  if (await tryDocker('pull', 'debian:trixie-slim')) return null;
  const options = { encoding: 'buffer', maxBuffer: Infinity, env: { TMPDIR: '/var/tmp', ...process.env } };
  return promisify(execFile)('mmdebstrap', mmdebstrapArguments(), options).then(
    ({ stdout }) => stdout,
    () => null,
  );
}
