/** The command that installs packages, for each family of distributions by its `ID` in os-release(5). */
const installCommands = {
  debian: 'apt-get install',
  fedora: 'dnf install',
  rhel: 'dnf install',
  amzn: 'dnf install',
  arch: 'pacman -S',
  suse: 'zypper install',
  alpine: 'apk add',
  void: 'xbps-install',
  gentoo: 'emerge',
} as const;

/** A Linux distribution, together with those that are derived from it and have the same packages. */
export type DistributionFamily = keyof typeof installCommands;

/** Returns a value of `/etc/os-release` without its quotes, or `''` if it is not set. */
export const readOsReleaseValue = (osRelease: string, key: string): string =>
  new RegExp(`^${key}=["']?([^"'\\n]*)`, 'm').exec(osRelease)?.[1] ?? '';

/**
 * Returns the family of a distribution, or null if it is not known. `ID_LIKE` lists the closest relative first, as in
 * Rocky Linux's `rhel centos fedora`.
 * @param osRelease the content of `/etc/os-release`
 */
export function findDistributionFamily(osRelease: string): DistributionFamily | null {
  const ids = ['ID', 'ID_LIKE'].flatMap((key) => readOsReleaseValue(osRelease, key).split(' '));
  return ids.find((id): id is DistributionFamily => Object.hasOwn(installCommands, id)) ?? null;
}

/** Returns the command with which root installs packages. @param packages their names, separated by spaces */
export const formatInstallCommand = (family: DistributionFamily, packages: string): string =>
  `${installCommands[family]} ${packages}`;
