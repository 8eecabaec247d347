import { readFile, stat } from 'node:fs/promises';
import { delimiter } from 'node:path';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { hasProgram, type HostEnvironment } from '../../lib/host.ts';
import type { EngineProbeFailure } from './probe.ts';

const unknownEngineFacts = { engine: null, version: null, apiVersion: null, cores: null, memoryMiB: null };

/** The engine health that is reported until the first discovery has finished. */
export const detectionPendingHealth: EngineHealth = {
  ...unknownEngineFacts,
  state: 'looking',
  tried: [],
  message: 'Looking for a container engine.',
  fix: '',
};

/**
 * Builds the engine health for a discovery that found no usable engine: what was tried, the most informative failure,
 * and the command that fixes that failure on this platform. The cases, in order of precedence: permission denied, an
 * unresponsive endpoint, only unusable settings, no socket at all.
 * @param failures one for each address that was probed
 * @param settingErrors one message for each of the user's settings that cannot be used, e.g. a malformed DOCKER_HOST
 */
export async function explainDiscoveryFailure(
  host: HostEnvironment,
  failures: readonly EngineProbeFailure[],
  settingErrors: readonly string[],
): Promise<EngineHealth> {
  const tried = [...settingErrors, ...failures.map(({ displayAddress, reason }) => `${displayAddress}: ${reason}`)];
  const deniedFailure = failures.find(({ outcome }) => outcome === 'denied');
  if (deniedFailure !== undefined)
    return { ...unknownEngineFacts, ...(await explainDenied(deniedFailure)), state: 'denied', tried };
  const unresponsiveFailure = failures.find(({ outcome }) => outcome === 'silent');
  if (unresponsiveFailure !== undefined) {
    const title = unresponsiveFailure.kind === 'podman' ? 'Podman' : 'Docker';
    const message = `${title} is not responding. ${unresponsiveFailure.displayAddress}: ${unresponsiveFailure.reason}.${describeHostVariable(host)}`;
    return {
      ...unknownEngineFacts,
      engine: unresponsiveFailure.kind,
      state: 'stopped',
      tried,
      message,
      fix: unresponsiveFailure.fix ?? (await getStartCommand(host, unresponsiveFailure.kind)),
    };
  }
  if (settingErrors.length > 0 && failures.length === 0) {
    const message = `No container engine can be used. ${settingErrors.join('. ')}.`;
    return {
      ...unknownEngineFacts,
      state: 'missing',
      tried,
      message,
      fix: 'unset DOCKER_HOST CONTAINER_HOST QUORATE_ENGINE',
    };
  }
  const firstFailure = failures[0];
  const message =
    firstFailure === undefined
      ? 'No container engine found.'
      : `No container engine found. Tried ${firstFailure.displayAddress} (${firstFailure.reason}).${describeHostVariable(host)}`;
  const wasOnlyPodmanTried = failures.length > 0 && failures.every(({ kind }) => kind === 'podman');
  return {
    ...unknownEngineFacts,
    state: 'missing',
    tried,
    message,
    fix: await getInstallOrStartCommand(host, wasOnlyPodmanTried ? 'podman' : 'docker'),
  };
}

/**
 * Returns a hint if DOCKER_HOST or CONTAINER_HOST is set, because starting the system's engine does not help while such
 * a variable points elsewhere.
 */
function describeHostVariable({ env }: HostEnvironment): string {
  const name = ['DOCKER_HOST', 'CONTAINER_HOST'].find((variable) => (env[variable] ?? '') !== '');
  return name === undefined ? '' : ` ${name} is set: unset it to look in the usual places.`;
}

async function explainDenied({ kind, displayAddress }: EngineProbeFailure): Promise<{ message: string; fix: string }> {
  const group = await getSocketGroup(displayAddress);
  if (kind === 'podman') {
    const message =
      `You do not have permission to use this Podman. ${displayAddress} belongs to another user. ` +
      'Your own Podman needs no permission.';
    return { message, fix: 'systemctl --user start podman.socket' };
  }
  const message =
    `You do not have permission to use Docker. ${displayAddress} belongs to the group ${group}. ` +
    'Run the command, then log in again. Members of this group have root access.';
  return { message, fix: `sudo usermod -aG ${group} $USER` };
}

/** Returns the name of the group that owns a socket, or `docker` if it cannot be read. */
async function getSocketGroup(socketPath: string): Promise<string> {
  try {
    const { gid } = await stat(socketPath);
    // A line of the file looks like `docker:x:999:alice`, with the group id in the third field.
    const line = (await readFile('/etc/group', 'utf8'))
      .split('\n')
      .find((entry) => entry.split(':')[2] === String(gid));
    return line?.split(':')[0] ?? 'docker';
  } catch {
    return 'docker';
  }
}

/** Checks whether Docker's daemon is installed. Debian puts it in `/usr/sbin`, which only root has on the PATH. */
export const hasDockerDaemon = (host: HostEnvironment): Promise<boolean> =>
  hasProgram({ ...host, env: { PATH: [host.env['PATH'] ?? '', '/usr/sbin'].join(delimiter) } }, 'dockerd');

/**
 * Returns the command that installs the engine on Linux. If it is installed, or on other platforms, the one that starts
 * it.
 */
async function getInstallOrStartCommand(host: HostEnvironment, kind: EngineProbeFailure['kind']): Promise<string> {
  if (host.platform !== 'linux') return getStartCommand(host, kind);
  const isInstalled = await (kind === 'docker' ? hasDockerDaemon(host) : hasProgram(host, kind));
  if (isInstalled) return getStartCommand(host, kind);
  if (kind === 'podman') return `${getSudoPrefix(host)}apt-get install podman`;
  const osRelease = await readFile('/etc/os-release', 'utf8').catch(() => '');
  return `${getSudoPrefix(host)}apt-get install ${getDockerPackages(osRelease)}`;
}

/**
 * Returns the apt packages for Docker and its CLI, which is a separate package since Debian 13.
 * @param osRelease the content of `/etc/os-release`
 */
export function getDockerPackages(osRelease: string): string {
  const version = /^VERSION_ID="?(\d+)/m.exec(osRelease)?.[1];
  // Debian's testing and unstable releases have no version number.
  const hasSeparateCliPackage = /^ID=debian$/m.test(osRelease) && (version === undefined || Number(version) >= 13);
  return hasSeparateCliPackage ? 'docker.io docker-cli' : 'docker.io';
}

async function getStartCommand(host: HostEnvironment, kind: 'docker' | 'podman'): Promise<string> {
  if (host.platform === 'darwin') return kind === 'podman' ? 'podman machine start' : 'open -a Docker';
  if (host.platform === 'win32') return kind === 'podman' ? 'podman machine start' : 'docker desktop start';
  if (kind === 'podman')
    return host.uid === 0 ? 'systemctl start podman.socket' : 'systemctl --user start podman.socket';
  const hasSystemd = await stat('/run/systemd/system').then(
    () => true,
    () => false,
  );
  return hasSystemd ? `${getSudoPrefix(host)}systemctl start docker` : `${getSudoPrefix(host)}service docker start`;
}

function getSudoPrefix(host: HostEnvironment): string {
  return host.uid === 0 ? '' : 'sudo ';
}
