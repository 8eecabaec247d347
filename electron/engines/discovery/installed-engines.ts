import { formatShellLine } from '../../../shared/text/shell-line.ts';
import type { HostEnvironment } from '../../lib/host.ts';
import type { SystemFiles } from './system-files.ts';

/** A program on this computer that provides a container engine. */
export interface InstalledEngine {
  /** Its name within a sentence, e.g. `Colima` or `Rootless Docker`. */
  readonly title: string;
  readonly kind: 'docker' | 'podman';
  /** Set for Docker's snap, on which no node starts if AppArmor confines it. */
  readonly isSnap?: true;
  /** Matches the addresses of its sockets. */
  readonly socketPattern: RegExp;
  /** Returns the command that starts it. @param address the socket that Quorate has tried, if there is one */
  getStartCommand(address?: string): Promise<string>;
}

interface EngineProgram extends Omit<InstalledEngine, 'kind'> {
  readonly kind?: 'podman';
  /** The program counts as installed if one of these paths exists. */
  readonly paths: readonly string[];
}

/** Returns `sudo ` unless the user is root. */
export const getSudoPrefix = ({ uid }: HostEnvironment): string => (uid === 0 ? '' : 'sudo ');

/**
 * Lists the paths at which a program can be. Besides the PATH, these are the usual folders, because a desktop app does
 * not get the PATH of the user's shell, and only root has `/usr/sbin` on Debian.
 */
export function listProgramPaths({ platform, env }: HostEnvironment, name: string): readonly string[] {
  const isWindows = platform === 'win32';
  const usualFolders =
    platform === 'darwin' ? ['/opt/homebrew/bin', '/usr/local/bin', '/opt/podman/bin'] : ['/usr/sbin'];
  const folders = [...(env['PATH'] ?? '').split(isWindows ? ';' : ':'), ...(isWindows ? [] : usualFolders)];
  return folders.filter((folder) => folder !== '').map((folder) => `${folder}/${name}${isWindows ? '.exe' : ''}`);
}

/** Checks whether one of the paths exists. */
export const hasAnyPath = async (files: SystemFiles, paths: readonly string[]): Promise<boolean> =>
  (await Promise.all(paths.map((path) => files.exists(path)))).includes(true);

/**
 * Lists the programs on this computer that provide a container engine, in order of preference. Only reads files. The
 * start commands for Windows have no quotes or operators, so they work in cmd and in every PowerShell.
 */
export async function listInstalledEngines(
  host: HostEnvironment,
  files: SystemFiles,
): Promise<readonly InstalledEngine[]> {
  let programs = listLinuxPrograms(host, files);
  if (host.platform === 'darwin') programs = listMacPrograms(host, files);
  if (host.platform === 'win32') programs = listWindowsPrograms(host, files);
  const isInstalled = await Promise.all(programs.map(({ paths }) => hasAnyPath(files, paths)));
  return programs.filter((_program, index) => isInstalled[index]).map((program) => ({ kind: 'docker', ...program }));
}

const always = (command: string) => () => Promise.resolve(command);

const dockerDesktop = { title: 'Docker Desktop', socketPattern: /\/\.docker\/(run|desktop)\/|dockerDesktop/ };
const rancherDesktop = { title: 'Rancher Desktop', socketPattern: /\/\.rd\// };

function listLinuxPrograms(host: HostEnvironment, files: SystemFiles): readonly EngineProgram[] {
  const sudo = getSudoPrefix(host);
  const systemSocket = /^(\/var)?\/run\/docker\.sock$/;
  const getServiceCommand = async () => {
    if (await files.exists('/run/systemd/system')) return `${sudo}systemctl start docker`;
    return `${sudo}${(await files.exists('/run/openrc')) ? 'rc-service' : 'service'} docker start`;
  };
  return [
    // Rootless Docker comes first, because it also installs the program `dockerd`.
    {
      title: 'Rootless Docker',
      socketPattern: /^\/run\/user\/\d+\/docker\.sock$/,
      paths: [`${getConfigFolder(host)}/systemd/user/docker.service`],
      getStartCommand: always('systemctl --user start docker'),
    },
    {
      title: 'Docker',
      socketPattern: systemSocket,
      paths: listProgramPaths(host, 'dockerd'),
      getStartCommand: getServiceCommand,
    },
    {
      title: 'Docker',
      socketPattern: systemSocket,
      isSnap: true,
      paths: ['/snap/docker/current'],
      getStartCommand: always(`${sudo}snap start docker`),
    },
    {
      ...dockerDesktop,
      paths: ['/opt/docker-desktop'],
      getStartCommand: always('systemctl --user start docker-desktop'),
    },
    // In WSL, the engine is that of Windows.
    {
      ...dockerDesktop,
      paths: host.env['WSL_DISTRO_NAME'] === undefined ? [] : listProgramPaths(host, 'docker.exe'),
      getStartCommand: always('docker.exe desktop start'),
    },
    {
      ...rancherDesktop,
      paths: ['/opt/rancher-desktop', `${host.home}/.rd/bin/rdctl`],
      getStartCommand: always('rdctl start'),
    },
    describeColima(host),
    {
      title: 'Podman',
      kind: 'podman',
      socketPattern: /podman/,
      paths: listProgramPaths(host, 'podman'),
      getStartCommand: async (address) =>
        address?.startsWith('/run/podman/') === true || host.uid === 0
          ? `${sudo}systemctl start podman.socket`
          : 'systemctl --user start podman.socket',
    },
  ];
}

function listMacPrograms(host: HostEnvironment, files: SystemFiles): readonly EngineProgram[] {
  const listAppPaths = (name: string) => [`/Applications/${name}.app`, `${host.home}/Applications/${name}.app`];
  return [
    { ...dockerDesktop, paths: listAppPaths('Docker'), getStartCommand: always('open -a Docker') },
    {
      title: 'OrbStack',
      socketPattern: /\/\.orbstack\//,
      paths: listAppPaths('OrbStack'),
      getStartCommand: always('orb start'),
    },
    { ...rancherDesktop, paths: listAppPaths('Rancher Desktop'), getStartCommand: always("open -a 'Rancher Desktop'") },
    describeColima(host),
    describePodmanMachine(host, files, []),
  ];
}

function listWindowsPrograms(host: HostEnvironment, files: SystemFiles): readonly EngineProgram[] {
  const forAllUsers = host.env['ProgramFiles'] ?? 'C:/Program Files';
  const forThisUser = `${host.env['LOCALAPPDATA'] ?? `${host.home}/AppData/Local`}/Programs`;
  return [
    {
      ...dockerDesktop,
      paths: [`${forAllUsers}/Docker/Docker/Docker Desktop.exe`, `${forThisUser}/DockerDesktop`],
      // Docker Desktop 4.37 and later.
      getStartCommand: always('docker desktop start'),
    },
    {
      ...rancherDesktop,
      paths: [`${forAllUsers}/Rancher Desktop`, `${forThisUser}/Rancher Desktop`, ...listProgramPaths(host, 'rdctl')],
      getStartCommand: always('rdctl start'),
    },
    describePodmanMachine(host, files, [`${forAllUsers}/RedHat/Podman`, `${forThisUser}/Podman`]),
  ];
}

function describeColima(host: HostEnvironment): EngineProgram {
  const socketPattern = /\/\.?colima\/(?:([^/]+)\/)?docker\.sock$/;
  return {
    title: 'Colima',
    socketPattern,
    paths: [...listProgramPaths(host, 'colima'), `${host.home}/.colima`, `${getConfigFolder(host)}/colima`],
    // Each profile is a virtual machine, and has its socket in a folder with its name.
    getStartCommand: async (address = '') => {
      const profile = socketPattern.exec(address)?.[1] ?? 'default';
      return formatShellLine(['colima', 'start', ...(profile === 'default' ? [] : ['--profile', profile])]);
    },
  };
}

/** Podman on macOS and Windows, where it runs in a virtual machine. See podman-machine(1) of Podman 5. */
function describePodmanMachine(host: HostEnvironment, files: SystemFiles, paths: readonly string[]): EngineProgram {
  const getStartCommand = async (address = '') => {
    // Each machine has a file `PROVIDER/NAME.json`.
    const folder = `${getConfigFolder(host)}/containers/podman/machine`;
    const fileNames = await Promise.all((await files.list(folder)).map((name) => files.list(`${folder}/${name}`)));
    const machines = fileNames.flat().flatMap((name) => /^([\w.-]+)\.json$/.exec(name)?.[1] ?? []);
    const machine = machines.find((name) => address.includes(name)) ?? machines[0];
    if (machine === undefined) return 'podman machine init --now';
    return machine === 'podman-machine-default' ? 'podman machine start' : `podman machine start ${machine}`;
  };
  return {
    title: 'Podman',
    kind: 'podman',
    socketPattern: /podman/,
    paths: [...listProgramPaths(host, 'podman'), ...paths],
    getStartCommand,
  };
}

const getConfigFolder = ({ env, home }: HostEnvironment) => env['XDG_CONFIG_HOME'] ?? `${home}/.config`;
