import { join } from 'node:path';
import { bootstrapPackages, canInstall, ensurePackages, missingPackages } from './packages.mjs';
import { runForOutput, SetupError } from './say.mjs';

/**
 * Gets the Debian image that the node images are built on, and returns its tag. If no registry has it, installs what
 * builds it, with the permission of the user.
 * @param {string} root top folder of the project
 * @param {Buffer | null} tar of `early-base.mjs`
 * @throws SetupError with what was tried
 */
export async function ensureBaseImage(root, tar = null) {
  let { tag, error } = await prepare(root, tar);
  if (error?.code === 'image/unavailable' && canInstall() && missingPackages(bootstrapPackages()).length > 0) {
    await ensurePackages(bootstrapPackages());
    ({ tag, error } = await prepare(root));
  }
  if (error === undefined) return tag;
  const message = [error.message, error.detail].filter(Boolean).join('\n');
  throw new SetupError(message, error.fix ?? '', error.code === 'cancelled' ? 130 : 1);
}

/** @returns {Promise<{ tag?: string; error?: import('../../shared/errors.ts').WireError }>} */
async function prepare(root, input = null) {
  const args = [join(root, 'dist', 'prepare.js'), '--base', ...(input === null ? [] : ['--stdin'])];
  const { code, stdout } = await runForOutput(process.execPath, args, { input });
  if (stdout === '') throw new SetupError('The base image could not be prepared. See the error above.', '', code);
  return JSON.parse(stdout);
}
