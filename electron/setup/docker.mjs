/** Installs and starts Docker on Linux, and gives a user access to it. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';
import { isRoot, runAsRoot } from './as-root.mjs';
import {
  askToInstall,
  listBootstrapPackages,
  installPackages,
  listMissingPackages,
  readSystemFile,
} from './packages.mjs';
import { isOnPath, SetupError } from './say.mjs';

export const dockerSocket = '/var/run/docker.sock';
const dockerdLogPath = '/var/log/quorate-dockerd.log';
const hasSystemd = () => existsSync('/run/systemd/system');

/** Returns the log (a command or a file) to consult if Docker does not start. */
export const describeDockerLog = () => (hasSystemd() ? 'journalctl -u docker' : dockerdLogPath);

/** @throws SetupError if the user id has no account, as in some CI containers */
function getUserName() {
  try {
    return userInfo().username;
  } catch {
    throw new SetupError(
      'Your user id has no account, so it cannot join the group docker.',
      'Run Quorate as a user who may use Docker.',
    );
  }
}

/** Returns the home folder, or an empty string for a user id that has neither an account nor `HOME`. */
function findHomeFolder() {
  try {
    return homedir();
  } catch {
    return '';
  }
}

/** Describes the effect of {@link joinDockerGroup}, as part of a permission prompt. */
export const describeJoiningDockerGroup = () =>
  `add ${getUserName()} to the group docker, whose members have root access`;

/**
 * Lists paths that reveal a container engine. Every engine in `engines/discovery/known-sockets.ts`, and every Docker
 * context, creates at least one of them.
 */
export function listEngineTracePaths() {
  const runtimeDir = process.env.XDG_RUNTIME_DIR ?? `/run/user/${process.getuid?.()}`;
  const homePaths = ['.docker', '.rd', '.colima', '.config/colima'].map((name) => `${findHomeFolder()}/${name}`);
  return [dockerSocket, '/run/podman', `${runtimeDir}/docker.sock`, `${runtimeDir}/podman`, ...homePaths];
}

/** Whether this machine certainly has no container engine. If false, only the built app can tell whether it has one. */
export const hasNoTraceOfEngine = () =>
  !['docker', 'dockerd', 'podman'].some(isOnPath) &&
  !process.env.DOCKER_CONFIG &&
  !listEngineTracePaths().some(existsSync);

/**
 * Returns `docker.io`, and the packages that it only recommends but needs on this system. From Debian 13, the `docker`
 * command is a package of its own. Debian's testing and unstable releases have no version number.
 */
function listDockerPackages() {
  const osRelease = readSystemFile('/etc/os-release');
  const version = /^VERSION_ID="?(\d+)/m.exec(osRelease)?.[1];
  const hasSeparateCliPackage = /^ID=debian$/m.test(osRelease) && (version === undefined || Number(version) >= 13);
  const hasAppArmor = readSystemFile('/sys/module/apparmor/parameters/enabled').startsWith('Y');
  return [
    'docker.io',
    ...(hasSeparateCliPackage ? ['docker-cli'] : []),
    'ca-certificates',
    ...(hasAppArmor ? ['apparmor'] : []),
  ];
}

/**
 * Asks once for permission to install everything that a machine without an engine needs. One run of apt is much faster
 * than several.
 * @param {readonly string[]} otherPackages more packages to install with Docker
 * @returns {Promise<() => Promise<string>>} a function that installs and starts Docker, and returns a summary for the
 *   user
 * @throws SetupError if the user does not agree
 */
export async function askToInstallDocker(otherPackages) {
  const missingPackages = listMissingPackages([...listDockerPackages(), ...listBootstrapPackages(), ...otherPackages]);
  await askToInstall(
    missingPackages,
    isRoot() ? ', and start Docker' : `, start Docker, and ${describeJoiningDockerGroup()}`,
  );
  return async () => {
    const startedAt = performance.now();
    const installSummary = await installPackages(missingPackages);
    await startDocker();
    return `${installSummary} in ${((performance.now() - startedAt) / 1000).toFixed(1)} s`;
  };
}

/** Starts the daemon as a systemd service, or without systemd as a detached process. Does not wait for its socket. */
export async function startDocker() {
  if (hasSystemd()) await runAsRoot(['systemctl', 'start', 'docker']);
  // Without systemd, dockerd runs in the background, and appends its output to the log (`$0`). The second setsid
  // detaches it from the shell. The first detaches the shell from sudo's terminal, which sends SIGHUP when sudo exits.
  else
    await runAsRoot([
      'setsid',
      '--fork',
      '--wait',
      'sh',
      '-c',
      'setsid --fork dockerd >>"$0" 2>&1 </dev/null',
      dockerdLogPath,
    ]);
}

/** Whether the socket belongs to the group docker, as the packages set it up. */
export const isSocketInDockerGroup = () =>
  spawnSync('stat', ['-L', '-c', '%G', dockerSocket], { encoding: 'utf8' }).stdout?.trim() === 'docker';

/**
 * Adds the user to the group docker. That only takes effect at the next login, so the user also becomes the owner of
 * the socket until Docker recreates it. This lets the current run and later commands in the same shell use Docker.
 */
export async function joinDockerGroup() {
  const username = getUserName();
  await runAsRoot(['gpasswd', '--add', username, 'docker']);
  await runAsRoot(['chown', username, dockerSocket]);
}
