import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureBaseImage } from './base-image.mjs';
import { askToInstallDocker } from './docker.mjs';
import { beginBaseImage } from './early-base.mjs';
import { ensureEngine, needsDocker, waitForDocker } from './engine.mjs';
import { checkNode, ensureModules } from './modules.mjs';
import { ensurePackages } from './packages.mjs';
import { isAgreed } from './permission.mjs';
import { runInTerminal, say, SetupError, step } from './say.mjs';
import { browserPackage, ensureOtherBrowser, usesBrowserPackage } from './test-browser.mjs';

/** Top folder of the project. */
export const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
/** @type {Promise<Buffer | null> | null} */
let earlyBase = null;

/**
 * Sets up everything except the images: node modules, build, container engine. Parts that are already there take no
 * time. On a machine without any engine, Docker is installed at the same time as the node modules.
 * @param {object} options
 * @param {readonly string[]} [options.packages] Debian packages, e.g. for the tests
 * @param {'docker' | 'any'} [options.engine]
 * @param {boolean} [options.getsBase] whether {@link setUpBaseImage} follows, so that its work can begin early
 * @param {readonly string[]} [options.later] parts of the build that the caller builds itself
 * @throws SetupError with the fix
 */
export async function setUp({ packages = [], engine = 'any', getsBase = false, later = [] } = {}) {
  checkNode();
  prepareEnvironment();
  say('Setting up');
  const cli = join(root, 'dist', 'cli.js');
  const otherBrowser = packages.includes(browserPackage) && !usesBrowserPackage();
  const wanted = packages.filter((name) => !otherBrowser || name !== browserPackage);
  const installing = needsDocker() ? (await askToInstallDocker(wanted))() : null;
  if (getsBase && installing !== null) earlyBase = installing.then(beginBaseImage, () => null);
  const installed = Promise.allSettled([installing]);
  try {
    await step('node modules', () => ensureModules(root));
    const { ensureBuild } = await import('./build.mjs');
    await step('build', () => ensureBuild(undefined, later));
  } catch (error) {
    // Ending now would interrupt dpkg.
    await installed;
    throw error;
  }
  await step('container engine', async () =>
    installing === null ? ensureEngine(cli, engine) : `${await installing}, ${await waitForDocker(cli)}`,
  );
  if (wanted.length > 0) await step('Debian packages', () => ensurePackages(wanted));
  if (otherBrowser) await step('browser', () => ensureOtherBrowser(root));
}

/** For this process and the programs that it starts. */
function prepareEnvironment() {
  if (isAgreed()) process.env.npm_config_yes = 'true';
  if (process.platform !== 'linux') return;
  // Debian has dockerd there, and only root has these folders on the PATH.
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin', '/sbin'];
  process.env.PATH = [...new Set(folders)].filter(Boolean).join(delimiter);
}

/**
 * Gets the Debian image that all node images are built on.
 * @throws SetupError
 */
export async function setUpBaseImage() {
  await step('base image', async () => ensureBaseImage(root, await earlyBase));
  earlyBase = null;
}

/**
 * Builds the missing node images.
 * @param {readonly string[]} which their folders in `resources/images`; by default those of all recipes. `--next`: also
 *   those to which nodes can be upgraded
 * @throws SetupError
 */
export async function setUpImages(which = []) {
  await ensureBaseImage(root);
  say('  node images');
  const code = await runInTerminal(process.execPath, [join(root, 'dist', 'prepare.js'), ...which]);
  if (code !== 0) throw new SetupError('The node images could not be built. See the error above.', '', code);
}
