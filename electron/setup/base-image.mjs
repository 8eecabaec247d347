import { join } from 'node:path';
import { listBootstrapPackages, canInstall, ensurePackages, listMissingPackages } from './packages.mjs';
import { runForOutput, SetupError } from './say.mjs';

/**
 * Gets the Debian image that the node images are built on, and returns its tag. If no registry has it, installs the
 * packages that can bootstrap it (with the user's permission), and tries again.
 * @param {string} projectRoot
 * @param {Buffer | null} rootfsTar a Debian root file system that `early-base.mjs` has already bootstrapped
 * @throws SetupError that lists what was tried. Its exit code is 130 after Ctrl-C, otherwise 1
 */
export async function ensureBaseImage(projectRoot, rootfsTar = null) {
  let { tag, error } = await runPrepareBase(projectRoot, rootfsTar);
  if (error?.code === 'image/unavailable' && canInstall() && listMissingPackages(listBootstrapPackages()).length > 0) {
    await ensurePackages(listBootstrapPackages());
    ({ tag, error } = await runPrepareBase(projectRoot));
  }
  if (error === undefined) return tag;
  const message = [error.message, error.detail].filter(Boolean).join('\n');
  throw new SetupError(message, error.fix ?? '', error.code === 'cancelled' ? 130 : 1);
}

/**
 * Runs `prepare.js --base`, and returns the JSON that it prints.
 * @returns {Promise<{ tag?: string; error?: import('../../shared/errors.ts').WireError }>}
 */
async function runPrepareBase(projectRoot, rootfsTar = null) {
  const args = [join(projectRoot, 'dist', 'prepare.js'), '--base', ...(rootfsTar === null ? [] : ['--stdin'])];
  const { code, stdout } = await runForOutput(process.execPath, args, { input: rootfsTar });
  if (stdout === '') throw new SetupError('The base image could not be prepared. See the error above.', '', code);
  return JSON.parse(stdout);
}
