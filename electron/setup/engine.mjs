import { spawnSync } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { canBeRoot, isRoot } from './as-root.mjs';
import * as docker from './docker.mjs';
import { canInstall } from './packages.mjs';
import { askPermission, isPreapproved } from './permission.mjs';
import { formatStepFailure, isOnPath, isTolerable, SetupError } from './say.mjs';

/**
 * The part of `EngineHealth` that the set-up reads. `tried` lists the sockets that were tried with their errors, and
 * `notes` lists the problems of an engine that responds.
 * @typedef {object} Health
 * @property {string} state
 * @property {string | null} engine
 * @property {string | null} version
 * @property {string} message
 * @property {string} fix
 * @property {readonly string[]} [tried]
 * @property {readonly { message: string, fix: string }[]} [notes]
 */

/** Whether the user has chosen an engine with an environment variable. */
const isEngineChosen = () =>
  ['DOCKER_HOST', 'CONTAINER_HOST', 'DOCKER_CONTEXT', 'QUORATE_ENGINE'].some((name) => process.env[name]);

/** Whether Docker has to be installed, as far as that is known before the app is built. */
export const needsDocker = () => !isEngineChosen() && canInstall() && docker.hasNoTraceOfEngine();

/**
 * Makes sure that a container engine is usable. If none responds, it starts the installed Docker daemon, or installs
 * docker.io. If Docker denies access, it adds the user to its group. See `shouldStartDockerBesidePodman` for a machine
 * that also has Podman. All these changes need root or sudo, and the user's permission.
 * @param {string} cliPath the path of the built command line
 * @param {'docker' | 'any'} kind `docker` for the tests; `any` includes an installed Podman, whose service Quorate
 *   starts itself
 * @throws SetupError (exit code 3) with the fix if there is no engine afterwards
 */
export async function ensureEngine(cliPath, kind) {
  const health = detectEngine(cliPath, isEngineChosen() ? 'any' : kind);
  if (health.state !== 'ready') return makeDockerUsable(cliPath, health);
  // An engine responds. If it is Podman, starting an installed Docker may still be better.
  if (!shouldStartDockerBesidePodman(health)) return describeReady(health);
  const dockerHealth = detectEngine(cliPath, 'docker');
  if (dockerHealth.state === 'ready') return describeReady(health);
  try {
    const podmanProblem = health.notes?.find(({ fix }) => fix !== '');
    return await makeDockerUsable(
      cliPath,
      dockerHealth,
      podmanProblem === undefined ? '' : `${podmanProblem.message} `,
    );
  } catch (error) {
    if (!isTolerable(error)) throw error;
    // Continue with Podman, which can run some labs. For the other labs, Quorate refuses and shows the fix.
    return `${describeReady(health)}\n${formatStepFailure(error)}`;
  }
}

/** Returns the set-up's status text for an engine that is ready. @param {Health} health */
function describeReady({ engine, version, notes = [] }) {
  const obstacle = notes.find(({ blocksLabs }) => blocksLabs);
  const problem =
    obstacle === undefined ? '' : `, but needs a fix. ${obstacle.message} ${obstacle.why} ${obstacle.fix}`;
  return `${engine} ${version} responds${problem}`.trimEnd();
}

/**
 * Whether to start the installed Docker although Podman responds.
 * - If Podman has a problem with a known fix: yes, the user is prompted.
 * - Otherwise only with `--yes`, and only if Podman has some problem or runs no containers. Docker would change the
 *   packet filter under running containers.
 * @param {Health} health
 */
function shouldStartDockerBesidePodman({ engine, notes: problems = [] }) {
  if (engine !== 'podman' || isEngineChosen() || !canBeRoot() || !isOnPath('dockerd')) return false;
  if (problems.some(({ fix }) => fix !== '')) return true;
  const hasRunningContainers = () => Boolean(spawnSync('podman', ['ps', '--quiet'], { encoding: 'utf8' }).stdout);
  return isPreapproved() && (problems.length > 0 || !hasRunningContainers());
}

/**
 * Makes Docker usable: installs it, starts it, or gives the user access to it, whichever is needed.
 * @param {string} cliPath
 * @param {Health} health why Docker cannot be used
 * @param {string} [reason] text to put before the prompt
 */
async function makeDockerUsable(cliPath, health, reason = '') {
  const noEngineError = new SetupError(health.message, health.fix, 3);
  // There are three cases: Docker denies access, it is installed but not running, or it is missing.
  if (isEngineChosen() || !canBeRoot()) throw noEngineError;
  if (health.state === 'denied') {
    if (!canJoinDockerGroup(health)) throw noEngineError;
    await askPermission(
      `${reason}You cannot use Docker yet. May the set-up ${docker.describeJoiningDockerGroup()}?`,
      health.fix,
    );
  } else if (isOnPath('dockerd')) {
    const groupText = isRoot() ? '' : `, and if necessary ${docker.describeJoiningDockerGroup()}`;
    await askPermission(`${reason}Docker is installed, but it does not respond. Start it${groupText}?`, health.fix);
    await docker.startDocker();
  } else if (canInstall()) {
    const installDocker = await docker.askToInstallDocker([]);
    await installDocker();
  } else throw noEngineError;
  return waitForDocker(cliPath);
}

/**
 * Waits until Docker responds to this user, and adds the user to its group if it denies access. Call it only if the
 * user has agreed to that.
 * @param {string} cliPath the path of the built command line
 * @throws SetupError (exit code 3) after 60 s
 */
export async function waitForDocker(cliPath) {
  const deadline = Date.now() + 60_000;
  for (;;) {
    const health = detectEngine(cliPath, 'docker');
    if (health.state === 'ready') return describeReady(health);
    if (Date.now() > deadline)
      throw new SetupError(
        `Docker did not respond within 60 s. ${health.message}`,
        `See its log: ${docker.describeDockerLog()}`,
        3,
      );
    if (canJoinDockerGroup(health)) await docker.joinDockerGroup();
    else await delay(100);
  }
}

/** Whether access was denied by the system's Docker socket, so that joining its group would help. */
const canJoinDockerGroup = ({ tried = [] }) =>
  !isRoot() && tried.includes(`${docker.dockerSocket}: permission denied`) && docker.isSocketInDockerGroup();

/**
 * Returns the health of the engine by running `quorate doctor --json`, since the app knows every location in which an
 * engine can be.
 */
function detectEngine(cliPath, kind) {
  const env = kind === 'any' ? process.env : { ...process.env, QUORATE_ENGINE: kind };
  const { stdout, stderr } = spawnSync(process.execPath, [cliPath, 'doctor', '--json'], { encoding: 'utf8', env });
  try {
    return JSON.parse(stdout).engine;
  } catch (cause) {
    throw new Error(`quorate doctor failed:\n${stderr}`, { cause });
  }
}
