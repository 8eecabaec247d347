import { spawnSync } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { canBeRoot, isRoot } from './as-root.mjs';
import * as docker from './docker.mjs';
import { canInstall } from './packages.mjs';
import { askPermission, isAgreed } from './permission.mjs';
import { has, SetupError } from './say.mjs';

/**
 * The part of `EngineHealth` that the set-up reads.
 * @typedef {object} Health
 * @property {string} state
 * @property {string | null} engine
 * @property {string | null} version
 * @property {string} message
 * @property {string} fix
 * @property {readonly string[]} [tried]
 * @property {readonly { message: string, fix: string }[]} [notes]
 */

/** Whether the user has chosen an engine with a variable. */
const isChosen = () =>
  ['DOCKER_HOST', 'CONTAINER_HOST', 'DOCKER_CONTEXT', 'QUORATE_ENGINE'].some((name) => process.env[name]);

/** Whether Docker has to be installed, as far as that is known before the app is built. */
export const needsDocker = () => !isChosen() && canInstall() && docker.hasNoTraceOfEngine();

/**
 * Makes sure that there is a container engine. If none responds, it starts the installed Docker daemon, or installs
 * docker.io. If Docker denies access, it adds the user to its group. See `prefersDocker` for a Podman beside it. All
 * need root or sudo, and the permission of the user.
 * @param {string} cli path of the built command line
 * @param {'docker' | 'any'} kind `docker` for the tests; `any` includes an installed Podman, whose service Quorate
 *   starts itself
 * @throws SetupError (exit code 3) with the fix if there is no engine afterwards
 */
export async function ensureEngine(cli, kind) {
  const found = look(cli, isChosen() ? 'any' : kind);
  if (found.state !== 'ready') return repairDocker(cli, found);
  if (!prefersDocker(found)) return responds(found);
  const stopped = look(cli, 'docker');
  if (stopped.state === 'ready') return responds(found);
  try {
    const problem = found.notes?.find(({ fix }) => fix !== '');
    return await repairDocker(cli, stopped, problem === undefined ? '' : `${problem.message} `);
  } catch (error) {
    if (!(error instanceof SetupError) || error.exitCode === 130) throw error;
    // Podman can still run some labs, and refuses the others with the fix.
    return `${responds(found)}\n    ${error.message.split('\n')[0]}${error.fix ? `\n    → ${error.fix}` : ''}`;
  }
}

/** @param {Health} found */
const responds = (found) => `${found.engine} ${found.version} responds`;

/**
 * Whether to turn from the Podman that responds to the installed Docker. Only a problem with a fix is worth a question.
 * Without any note, a Podman that is at work stays: a start of Docker would change the packet filter under its
 * containers.
 * @param {Health} found
 */
function prefersDocker({ engine, notes = [] }) {
  if (engine !== 'podman' || isChosen() || !canBeRoot() || !has('dockerd')) return false;
  if (notes.some(({ fix }) => fix !== '')) return true;
  return isAgreed() && (notes.length > 0 || !spawnSync('podman', ['ps', '--quiet'], { encoding: 'utf8' }).stdout);
}

/**
 * Installs, starts or opens Docker, whichever it needs.
 * @param {string} cli
 * @param {Health} found why it cannot be used
 * @param {string} [reason] comes before the question
 */
async function repairDocker(cli, found, reason = '') {
  const refusal = new SetupError(found.message, found.fix, 3);
  if (isChosen() || !canBeRoot()) throw refusal;
  if (found.state === 'denied') {
    if (!canJoin(found)) throw refusal;
    await askPermission(`${reason}You cannot use Docker yet. May the set-up ${docker.joining()}?`, found.fix);
  } else if (has('dockerd')) {
    const more = isRoot() ? '' : `, and if necessary ${docker.joining()}`;
    await askPermission(`${reason}Docker is installed, but it does not respond. Start it${more}?`, found.fix);
    await docker.startDocker();
  } else if (canInstall()) await (await docker.askToInstallDocker([]))();
  else throw refusal;
  return waitForDocker(cli);
}

/**
 * Waits until Docker responds to this user. Call it only if the user has agreed to join Docker's group.
 * @param {string} cli path of the built command line
 * @throws SetupError (exit code 3) after 60 s
 */
export async function waitForDocker(cli) {
  const deadline = Date.now() + 60_000;
  for (;;) {
    const found = look(cli, 'docker');
    if (found.state === 'ready') return responds(found);
    if (Date.now() > deadline)
      throw new SetupError(
        `Docker did not respond within 60 s. ${found.message}`,
        `See its log: ${docker.dockerLog()}`,
        3,
      );
    if (canJoin(found)) await docker.joinDockerGroup();
    else await delay(100);
  }
}

/** Whether it is the Docker of this system that denies access, and its group would help. */
const canJoin = ({ tried = [] }) =>
  !isRoot() && tried.includes(`${docker.dockerSocket}: permission denied`) && docker.hasDockerGroup();

/** Searches for an engine as the app does, since it knows every place where one can be. */
function look(cli, kind) {
  const env = kind === 'any' ? process.env : { ...process.env, QUORATE_ENGINE: kind };
  const { stdout, stderr } = spawnSync(process.execPath, [cli, 'doctor', '--json'], { encoding: 'utf8', env });
  try {
    return JSON.parse(stdout).engine;
  } catch (cause) {
    throw new Error(`quorate doctor failed:\n${stderr}`, { cause });
  }
}
