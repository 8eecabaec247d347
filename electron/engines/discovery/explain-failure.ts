import { readFile, stat } from 'node:fs/promises';
import { delimiter } from 'node:path';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { hasProgram, type Host } from '../../lib/host.ts';
import type { Failure } from './probe.ts';

const unknown = { engine: null, version: null, apiVersion: null, cores: null, memoryMiB: null };

/** The health until the first search has finished. */
export const looking: EngineHealth = {
  ...unknown,
  state: 'looking',
  tried: [],
  message: 'Looking for a container engine.',
  fix: '',
};

/**
 * The health when no engine could be used: what was tried, the most useful failure, and the command that fixes it on
 * this platform. A refused permission is more useful than a socket that does not respond, and that more than a missing
 * one.
 */
export async function explainFailure(
  host: Host,
  failures: readonly Failure[],
  refused: readonly string[],
): Promise<EngineHealth> {
  const tried = [...refused, ...failures.map(({ text, reason }) => `${text}: ${reason}`)];
  const denied = failures.find(({ outcome }) => outcome === 'denied');
  if (denied !== undefined) return { ...unknown, ...(await explainDenied(denied)), state: 'denied', tried };
  const silent = failures.find(({ outcome }) => outcome === 'silent');
  if (silent !== undefined) {
    const title = silent.kind === 'podman' ? 'Podman' : 'Docker';
    const message = `${title} is not responding. ${silent.text}: ${silent.reason}.${variableNote(host)}`;
    return {
      ...unknown,
      engine: silent.kind,
      state: 'stopped',
      tried,
      message,
      fix: silent.fix ?? (await startFix(host, silent.kind)),
    };
  }
  if (refused.length > 0 && failures.length === 0) {
    const message = `No container engine can be used. ${refused.join('. ')}.`;
    return { ...unknown, state: 'missing', tried, message, fix: 'unset DOCKER_HOST CONTAINER_HOST QUORATE_ENGINE' };
  }
  const first = failures[0];
  const message =
    first === undefined
      ? 'No container engine found.'
      : `No container engine found. Tried ${first.text} (${first.reason}).${variableNote(host)}`;
  const onlyPodman = failures.length > 0 && failures.every(({ kind }) => kind === 'podman');
  return {
    ...unknown,
    state: 'missing',
    tried,
    message,
    fix: await installFix(host, onlyPodman ? 'podman' : 'docker'),
  };
}

/** Starting the system's engine does not help while a variable names another address. */
function variableNote({ env }: Host): string {
  const name = ['DOCKER_HOST', 'CONTAINER_HOST'].find((one) => (env[one] ?? '') !== '');
  return name === undefined ? '' : ` ${name} is set: unset it to look in the usual places.`;
}

async function explainDenied({ kind, text }: Failure): Promise<{ message: string; fix: string }> {
  const group = await groupOf(text);
  if (kind === 'podman') {
    const message =
      `You do not have permission to use this Podman. ${text} belongs to another user. ` +
      'Your own Podman needs no permission.';
    return { message, fix: 'systemctl --user start podman.socket' };
  }
  const message =
    `You do not have permission to use Docker. ${text} belongs to the group ${group}. ` +
    'Run the command, then log in again. Members of this group have root access.';
  return { message, fix: `sudo usermod -aG ${group} $USER` };
}

/** Name of the group that owns a socket; `docker` if it cannot be read. */
async function groupOf(socketPath: string): Promise<string> {
  try {
    const { gid } = await stat(socketPath);
    const line = (await readFile('/etc/group', 'utf8'))
      .split('\n')
      .find((entry) => entry.split(':')[2] === String(gid));
    return line?.split(':')[0] ?? 'docker';
  } catch {
    return 'docker';
  }
}

/** Whether Docker's daemon is installed. Debian has it in a folder that only root has on the PATH. */
export const hasDockerDaemon = (host: Host): Promise<boolean> =>
  hasProgram({ ...host, env: { PATH: [host.env['PATH'] ?? '', '/usr/sbin'].join(delimiter) } }, 'dockerd');

async function installFix(host: Host, kind: Failure['kind']): Promise<string> {
  if (host.platform !== 'linux' || (await (kind === 'docker' ? hasDockerDaemon(host) : hasProgram(host, kind))))
    return startFix(host, kind);
  if (kind === 'podman') return `${sudo(host)}apt-get install podman`;
  const system = await readFile('/etc/os-release', 'utf8').catch(() => '');
  return `${sudo(host)}apt-get install ${dockerPackages(system)}`;
}

/** The packages of Docker and its command, which has its own since Debian 13. @param system `/etc/os-release` */
export function dockerPackages(system: string): string {
  const version = /^VERSION_ID="?(\d+)/m.exec(system)?.[1];
  const isSplit = /^ID=debian$/m.test(system) && (version === undefined || Number(version) >= 13);
  return isSplit ? 'docker.io docker-cli' : 'docker.io';
}

async function startFix(host: Host, kind: 'docker' | 'podman'): Promise<string> {
  if (host.platform === 'darwin') return kind === 'podman' ? 'podman machine start' : 'open -a Docker';
  if (host.platform === 'win32') return kind === 'podman' ? 'podman machine start' : 'docker desktop start';
  if (kind === 'podman')
    return host.uid === 0 ? 'systemctl start podman.socket' : 'systemctl --user start podman.socket';
  const systemd = await stat('/run/systemd/system').then(
    () => true,
    () => false,
  );
  return systemd ? `${sudo(host)}systemctl start docker` : `${sudo(host)}service docker start`;
}

function sudo(host: Host): string {
  return host.uid === 0 ? '' : 'sudo ';
}
