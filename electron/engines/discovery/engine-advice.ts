import type { HostEnvironment } from '../../lib/host.ts';
import {
  findDistributionFamily,
  formatInstallCommand,
  readOsReleaseValue,
  type DistributionFamily,
} from '../../lib/linux-distribution.ts';
import { getSudoPrefix, hasAnyPath, listInstalledEngines, listProgramPaths } from './installed-engines.ts';
import type { EngineProbeFailure } from './probe.ts';
import type { SystemFiles } from './system-files.ts';

/** What the user can do to get a container engine that responds. */
export interface EngineAdvice {
  /** One or two sentences. */
  readonly text: string;
  /** A command, or `''` if there is none. */
  readonly fix: string;
}

/**
 * Advises how to start the engine that the user most likely wants or, if there is none, how to install one. The
 * addresses decide between several installed engines: first that of a variable or of Docker's current context, then a
 * socket that exists.
 * @param failures the addresses that were tried, in order of preference
 */
export async function adviseOnEngine(
  host: HostEnvironment,
  failures: readonly EngineProbeFailure[],
  files: SystemFiles,
): Promise<EngineAdvice> {
  const triedKinds = new Set(failures.map(({ kind }) => kind));
  const allInstalled = await listInstalledEngines(host, files);
  const hasConfinedSnap = allInstalled.some(({ isSnap }) => isSnap) && (await hasAppArmor(files));
  const installed = allInstalled.filter(({ isSnap }) => !(isSnap && hasConfinedSnap));
  // An address can name a program of another kind, such as Podman's socket in DOCKER_HOST.
  const [likeliest] = [
    ...failures.filter(({ isChosen }) => isChosen === true),
    ...failures.filter(({ outcome }) => outcome === 'silent'),
  ].flatMap(({ displayAddress: address }) =>
    installed.filter(({ socketPattern }) => socketPattern.test(address)).map((engine) => ({ engine, address })),
  );
  const engine = likeliest?.engine ?? installed.find(({ kind }) => triedKinds.has(kind));
  if (engine !== undefined) {
    // If a variable names another address, the engine's own socket has not been tried.
    const wasTried = likeliest !== undefined || failures.some(({ isChosen }) => isChosen !== true);
    const text = `${engine.title} is installed. ${wasTried ? 'Start it.' : 'If it is not running, start it.'}`;
    return { text, fix: await engine.getStartCommand(likeliest?.address) };
  }
  const kind = triedKinds.has('podman') && !triedKinds.has('docker') ? 'podman' : 'docker';
  const { text, fix } = await adviseInstallation(host, kind, files);
  return { text: hasConfinedSnap ? `Docker's snap is installed, but cannot start nodes. ${text}` : text, fix };
}

const hasAppArmor = async (files: SystemFiles) =>
  (await files.read('/sys/module/apparmor/parameters/enabled')).trim() === 'Y';

async function adviseInstallation(
  host: HostEnvironment,
  kind: EngineProbeFailure['kind'],
  files: SystemFiles,
): Promise<EngineAdvice> {
  const isPodman = kind === 'podman';
  if (host.platform === 'win32')
    return {
      text: isPodman ? 'Install Podman.' : 'Install Docker Desktop, Rancher Desktop or Podman.',
      fix: `winget install --exact --id ${isPodman ? 'RedHat.Podman' : 'Docker.DockerDesktop'}`,
    };
  if (host.platform === 'darwin') {
    const hasHomebrew = await hasAnyPath(files, listProgramPaths(host, 'brew'));
    return {
      text: isPodman ? 'Install Podman.' : 'Install Colima, Docker Desktop, OrbStack, Rancher Desktop or Podman.',
      // Colima needs Docker's command line, but does not install it.
      fix: hasHomebrew ? `brew install ${isPodman ? 'podman' : 'colima docker'}` : '',
    };
  }
  const osRelease = await files.read('/etc/os-release');
  const family = findDistributionFamily(osRelease);
  const text = isPodman ? 'Install Podman.' : 'Install Docker or Podman.';
  if (family === null) return { text, fix: '' };
  const packages = isPodman ? 'podman' : getEnginePackages(family, osRelease);
  return { text, fix: `${getSudoPrefix(host)}${formatInstallCommand(family, packages)}` };
}

/** Returns the packages of Docker with its command line, or of Podman if the distribution has no Docker. */
function getEnginePackages(family: DistributionFamily, osRelease: string): string {
  if (family === 'fedora') return 'moby-engine';
  if (family === 'rhel') return 'podman';
  if (family === 'gentoo') return 'app-containers/docker app-containers/docker-cli';
  if (family !== 'debian') return 'docker';
  // The command line is a separate package since Debian 13. Debian's testing and unstable releases have no version.
  const version = readOsReleaseValue(osRelease, 'VERSION_ID');
  const isNewDebian = readOsReleaseValue(osRelease, 'ID') === 'debian' && (version === '' || Number(version) >= 13);
  return isNewDebian ? 'docker.io docker-cli' : 'docker.io';
}
