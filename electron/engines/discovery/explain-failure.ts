import { readFile, stat } from 'node:fs/promises';
import { delimiter } from 'node:path';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { hasProgram, type HostEnvironment } from '../../lib/host.ts';
import { adviseOnEngine } from './engine-advice.ts';
import { listInstalledEngines } from './installed-engines.ts';
import { listKnownSockets } from './known-sockets.ts';
import type { EngineProbeFailure } from './probe.ts';
import { addressVariables, listSetVariables } from './sockets.ts';
import { localSystemFiles, type SystemFiles } from './system-files.ts';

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
 * and the command that fixes that failure on this platform. The cases, in order of precedence: permission denied,
 * only unusable settings, a variable that names no engine's socket, an unresponsive endpoint, no socket at all.
 * @param failures one for each address that was probed
 * @param settingErrors one message for each of the user's settings that cannot be used, e.g. a malformed DOCKER_HOST
 */
export async function explainDiscoveryFailure(
  host: HostEnvironment,
  failures: readonly EngineProbeFailure[],
  settingErrors: readonly string[],
  files: SystemFiles = localSystemFiles,
): Promise<EngineHealth> {
  const tried = [...settingErrors, ...failures.map(({ displayAddress, reason }) => `${displayAddress}: ${reason}`)];
  const deniedFailure = failures.find(({ outcome }) => outcome === 'denied');
  if (deniedFailure !== undefined)
    return { ...unknownEngineFacts, ...(await explainDenied(host, deniedFailure)), state: 'denied', tried };
  const [firstFailure] = failures;
  if (firstFailure === undefined) {
    const message = ['No container engine can be used', ...settingErrors].map((sentence) => `${sentence}.`).join(' ');
    const variables = listSetVariables(host, [...addressVariables, 'QUORATE_ENGINE']);
    const fix = variables.length === 0 ? '' : `unset ${variables.join(' ')}`;
    return { ...unknownEngineFacts, state: 'missing', tried, message, fix };
  }
  const nothingFound = `No container engine found. Tried ${firstFailure.displayAddress} (${firstFailure.reason}).`;
  const wrongVariable = await findWrongVariable(host, firstFailure, files);
  if (wrongVariable !== undefined) {
    const message = `${nothingFound} ${wrongVariable} names this socket. Correct the variable, or unset it to look in the usual places. Then run Quorate again.`;
    return { ...unknownEngineFacts, state: 'missing', tried, message, fix: `unset ${wrongVariable}` };
  }
  const unresponsiveFailure = failures.find(({ outcome }) => outcome === 'silent');
  const { text, fix } =
    unresponsiveFailure !== undefined && isOnOtherMachine(unresponsiveFailure)
      ? { text: 'Check the connection, and start the engine on that machine.', fix: '' }
      : await adviseOnEngine(host, failures, files);
  const advice = `${text}${describeHostVariable(host)}`;
  if (unresponsiveFailure === undefined)
    return { ...unknownEngineFacts, state: 'missing', tried, message: `${nothingFound} ${advice}`, fix };
  const { kind, displayAddress, reason, fix: ownFix } = unresponsiveFailure;
  const message = `${kind === 'podman' ? 'Podman' : 'Docker'} is not responding. ${displayAddress}: ${reason}. ${advice}`;
  return { ...unknownEngineFacts, engine: kind, state: 'stopped', tried, message, fix: ownFix ?? fix };
}

/** Returns the variable that names a missing socket, unless starting a known engine would create that socket. */
async function findWrongVariable(
  host: HostEnvironment,
  { outcome, displayAddress }: EngineProbeFailure,
  files: SystemFiles,
): Promise<string | undefined> {
  const variable = addressVariables.find((name) => host.env[name]?.endsWith(displayAddress) === true);
  if (outcome !== 'none' || variable === undefined || displayAddress.includes('://')) return undefined;
  const isOfKnownEngine =
    listKnownSockets(host).some(({ path }) => path === displayAddress) ||
    (await listInstalledEngines(host, files)).some(({ socketPattern }) => socketPattern.test(displayAddress));
  return isOfKnownEngine ? undefined : variable;
}

/** Checks whether an address is a URL with another host than this one. */
const isOnOtherMachine = ({ displayAddress }: EngineProbeFailure): boolean =>
  /^\w+:\/\/(?!(localhost|127\.0\.0\.1|\[::1\])(:|$))/.test(displayAddress);

/**
 * Returns a hint if DOCKER_HOST or CONTAINER_HOST is set, because starting the system's engine does not help while such
 * a variable points elsewhere.
 */
function describeHostVariable(host: HostEnvironment): string {
  const [name] = listSetVariables(host, addressVariables);
  return name === undefined ? '' : ` ${name} is set: unset it to look in the usual places.`;
}

async function explainDenied(
  host: HostEnvironment,
  { kind, displayAddress }: EngineProbeFailure,
): Promise<{ message: string; fix: string }> {
  const title = kind === 'podman' ? 'this Podman' : 'Docker';
  const denial = `You do not have permission to use ${title}.`;
  if (kind === 'podman' || host.platform === 'darwin') {
    const message = `${denial} ${displayAddress} belongs to another user. An engine that you start yourself needs no permission.`;
    return { message, fix: host.platform === 'linux' ? 'systemctl --user start podman.socket' : '' };
  }
  if (host.platform === 'win32') {
    const message = `${denial} Docker Desktop admits the group docker-users. Run the command as an administrator, then sign in again.`;
    // Double quotes keep a name with a space together in cmd and in PowerShell.
    return { message, fix: `net localgroup docker-users "${host.env['USERNAME'] ?? 'USER'}" /add` };
  }
  const group = await getSocketGroup(displayAddress);
  const message =
    `${denial} ${displayAddress} belongs to the group ${group}. ` +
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
