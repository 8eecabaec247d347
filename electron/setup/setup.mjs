import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureBaseImage } from './base-image.mjs';
import { askToInstallDocker } from './docker.mjs';
import { beginBaseImage } from './early-base.mjs';
import { ensureEngine, needsDocker, waitForDocker } from './engine.mjs';
import { ensureModules } from './modules.mjs';
import { ensurePackages } from './packages.mjs';
import { isPreapproved } from './permission.mjs';
import { isTolerable, runInTerminal, say, SetupError, runSetupStep } from './say.mjs';
import { browserPackage, ensureOtherBrowser, usesBrowserPackage } from './test-browser.mjs';

/** The project's top folder. */
export const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
/**
 * The early fetch of the Debian base image, or null if none was started. {@link setUp} starts it as soon as Docker is
 * installed, while the app is still being built. It resolves to a tar archive for {@link setUpBaseImage} to import, or
 * to null if there is nothing to import: either Docker has pulled the image itself, or the fetch has failed.
 * @type {Promise<Buffer | null> | null}
 */
let earlyBaseImage = null;

/**
 * Sets up everything except the images, in this order: node modules, the build, a container engine, and Debian
 * packages. Parts that are already there take no time. On a machine without any engine, Docker is installed in the
 * background during the first two.
 * @param {object} options
 * @param {readonly string[]} [options.packages] Debian packages, e.g. for the tests
 * @param {'docker' | 'any'} [options.engine] which container engine the caller can use
 * @param {boolean} [options.getsBase] whether the caller will call {@link setUpBaseImage}, so that its work can begin
 *   early
 * @param {readonly string[]} [options.later] parts of the build that the caller builds itself
 * @param {boolean} [options.needsEngine] false if the caller can do without an engine. A failure to get one is then
 *   only printed
 * @returns {Promise<{ hasEngine: boolean }>}
 * @throws SetupError with the fix
 */
export async function setUp({
  packages = [],
  engine = 'any',
  getsBase: willSetUpBaseImage = false,
  later: deferredBuildParts = [],
  needsEngine = true,
} = {}) {
  prepareEnvironment();
  say('Setting up');
  const cli = join(root, 'dist', 'cli.js');
  // Some systems, such as Ubuntu, do not use Debian's browser package. They get another browser at the end.
  const needsOtherBrowser = packages.includes(browserPackage) && !usesBrowserPackage();
  const debianPackages = packages.filter((name) => !needsOtherBrowser || name !== browserPackage);
  // Without the need for an engine, a refusal counts as a failed installation, which the engine's step reports.
  const deferRefusal = (error) => {
    if (needsEngine || !isTolerable(error)) throw error;
    return () => Promise.reject(error);
  };
  // `askToInstallDocker` only asks for permission. It returns the function that does the installation.
  const installDocker = needsDocker() ? await askToInstallDocker(debianPackages).catch(deferRefusal) : null;
  const isDockerMissing = installDocker !== null;
  // Start the installation in the background. The promise resolves to a summary for the user.
  const dockerSummary = isDockerMissing ? installDocker() : null;
  if (willSetUpBaseImage && isDockerMissing) earlyBaseImage = dockerSummary.then(beginBaseImage, () => null);
  // This attaches a handler now, so that a failure of the installation is no unhandled rejection before it is awaited.
  const installationEnded = Promise.allSettled([dockerSummary]);
  try {
    await runSetupStep('node modules', () => ensureModules(root));
    const { ensureBuild } = await import('./build.mjs');
    // This step already prints the duration, so the build needs no progress reporter (the first argument).
    await runSetupStep('build', () => ensureBuild(undefined, deferredBuildParts));
  } catch (error) {
    // Wait for the Docker installation, since exiting now would interrupt dpkg.
    await installationEnded;
    throw error;
  }
  // A step prints the text that its function returns.
  const setUpEngine = async () =>
    isDockerMissing ? `${await dockerSummary}, ${await waitForDocker(cli)}` : ensureEngine(cli, engine);
  const hasEngine = await runSetupStep('container engine', setUpEngine).then(
    () => true,
    (error) => {
      if (needsEngine || !isTolerable(error)) throw error;
      say(`    ${error.message.trim().replaceAll('\n', '\n    ')}${error.fix ? `\n    → ${error.fix}` : ''}`);
      return false;
    },
  );
  if (debianPackages.length > 0) await runSetupStep('Debian packages', () => ensurePackages(debianPackages));
  if (needsOtherBrowser) await runSetupStep('browser', () => ensureOtherBrowser(root));
  return { hasEngine };
}

/** Sets the environment variables that this process and the programs that it starts need. */
function prepareEnvironment() {
  if (isPreapproved()) process.env.npm_config_yes = 'true';
  if (process.platform !== 'linux') return;
  // Debian installs dockerd in these folders, which only root has on the PATH.
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin', '/sbin'];
  process.env.PATH = [...new Set(folders)].filter(Boolean).join(delimiter);
}

/**
 * Gets the Debian image that all node images are built on.
 * @throws SetupError
 */
export async function setUpBaseImage() {
  await runSetupStep('base image', async () => ensureBaseImage(root, await earlyBaseImage));
  earlyBaseImage = null;
}

/**
 * Builds the missing node images.
 * @param {readonly string[]} prepareArgs the arguments for `dist/prepare.js`: the images' folders in `resources/images`
 *   (by default those of all recipes), and optionally the flag `--next`, which adds the images to which nodes can be
 *   upgraded
 * @throws SetupError
 */
export async function setUpImages(prepareArgs = []) {
  await ensureBaseImage(root);
  say('  node images');
  const exitCode = await runInTerminal(process.execPath, [join(root, 'dist', 'prepare.js'), ...prepareArgs]);
  if (exitCode !== 0) throw new SetupError('The node images could not be built. See the error above.', '', exitCode);
}
