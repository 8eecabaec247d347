import { compareNames } from '../../../shared/text/name-order.ts';

/** How a Docker or Podman engine is installed, and on what. It decides which fix applies to a problem. */
export interface EngineSystem {
  readonly kind: 'docker' | 'podman';
  readonly title: 'Docker' | 'Podman';
  readonly version: string;
  /** The processor, in Go's spelling, which images use too: `amd64`, `arm64`. */
  readonly architecture: string;
  /** E.g. `6.8.0-45-generic` or `5.15.167.4-microsoft-standard-WSL2`. */
  readonly kernel: string;
  /** E.g. `Ubuntu 24.04.1 LTS` or `Docker Desktop`. Podman only gives the distribution's id, e.g. `ubuntu`. */
  readonly operatingSystem: string;
  readonly hostName: string;
  /** The system of this computer, or null if the engine is on another one. */
  readonly localPlatform: NodeJS.Platform | null;
  /** Whether it comes from Docker's own packages, `docker-ce`, and not from a distribution's. */
  readonly isDockerCe: boolean;
  readonly isSnap: boolean;
  readonly hasAppArmor: boolean;
  readonly hasSelinux: boolean;
  readonly runsWindowsContainers: boolean;
}

/** What the user can do about a problem: a sentence, a command, or both. A missing one is `''`. */
export interface SystemFix {
  readonly text: string;
  readonly command: string;
}

/** Whether a version such as `5.15.0-91-generic` is older than another. False if it does not begin with a number. */
export function isOlderVersion(version: string, minimum: string): boolean {
  const numbers = /^\d+(\.\d+)*/.exec(version)?.[0];
  return numbers !== undefined && compareNames(numbers, minimum) < 0;
}

/** Whether the engine runs on the kernel of the Windows Subsystem for Linux, as Docker Desktop on Windows does. */
export const isOnWsl = ({ kernel }: EngineSystem): boolean => /microsoft/i.test(kernel);

/** Returns the update of the program that supplies the engine's kernel, or null if a distribution supplies it. */
export function findKernelUpdate(system: EngineSystem): SystemFix | null {
  const { operatingSystem, localPlatform } = system;
  if (isOnWsl(system))
    // A shell inside WSL only finds the programs of Windows by their full names.
    return { text: 'Update WSL.', command: `${localPlatform === 'linux' ? 'wsl.exe' : 'wsl'} --update` };
  if (operatingSystem.includes('Docker Desktop'))
    return { text: 'Update Docker Desktop.', command: 'docker desktop update' };
  return operatingSystem.includes('OrbStack') ? { text: 'Update OrbStack.', command: '' } : null;
}

/** Returns a fix that runs a command on the engine's machine, which can be a virtual or a remote one. */
export function runOnEngineMachine(system: EngineSystem, text: string, command: string): SystemFix {
  if (system.localPlatform === null) return { text: `${text} Run the command on ${system.hostName}.`.trim(), command };
  const prefix = getMachineLoginPrefix(system);
  return { text, command: command.replaceAll(/(^| && )/g, `$1${prefix}`) };
}

/** Returns what runs the rest of a line in the engine's virtual machine, or `''` if it has no known one. */
function getMachineLoginPrefix({ kind, hostName, localPlatform }: EngineSystem): string {
  const [isColima, profile] = /^colima(?:-([\w.-]+))?$/.exec(hostName) ?? [];
  if (isColima) return profile === undefined ? 'colima ssh -- ' : `colima ssh --profile ${profile} -- `;
  if (hostName === 'lima-rancher-desktop') return 'rdctl shell ';
  return kind === 'podman' && localPlatform !== 'linux' ? 'podman machine ssh ' : '';
}
