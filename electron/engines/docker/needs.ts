import type { HostConfig } from 'dockerode';
import type { NodeCapability, NodeSpec } from '../specs.ts';

/**
 * The container settings that grant one *need* (`NodeCapability`), which is Quorate's name for a permission of a node.
 */
interface Grant {
  readonly capabilities: readonly string[];
  readonly device?: string;
  /** Device cgroup rules for devices that the node may use: type, major and minor number, access. */
  readonly deviceCgroupRules?: readonly string[];
  /** Which part of `/proc` is writable: the settings of the node's own network, or all of it. */
  readonly writableProc?: 'network' | 'all';
  /**
   * Runs without an AppArmor profile. The engines' default profile forbids mounts and most writes to /proc/sys
   * (github.com/moby/profiles apparmor/template.go; Podman's is the same). Has no effect if the kernel does not use
   * AppArmor.
   */
  readonly disablesAppArmor?: true;
  readonly disablesSeccomp?: true;
  /** The size of /dev/shm. The engines' default is 64 MiB. */
  readonly sharedMemoryMiB?: number;
}

/**
 * Maps each need to Linux capabilities, devices and security options. `resources/images/lxd/README.md` lists what fails
 * without each of them, and with which error.
 */
const grants: Readonly<Record<NodeCapability, Grant>> = {
  'net-admin': { capabilities: ['NET_ADMIN'] },
  'net-raw': { capabilities: ['NET_RAW'] },
  tun: { capabilities: [], device: '/dev/net/tun' },
  'net-settings': { capabilities: [], writableProc: 'network', disablesAppArmor: true },
  'low-ports': { capabilities: ['NET_BIND_SERVICE'] },
  // Both Docker and Podman grant all of these by default. Without FSETID, chmod silently drops the setgid bit of a file
  // whose group root is not in, which packages set on their folders.
  root: { capabilities: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', 'KILL', 'SETGID', 'SETUID'] },
  'all-files': { capabilities: ['CHOWN', 'DAC_OVERRIDE'] },
  'become-users': { capabilities: ['SETUID', 'SETGID'] },
  'other-users': { capabilities: ['SETUID', 'SETGID', 'KILL'] },
  'file-modes': { capabilities: ['FOWNER'] },
  'shared-memory': { capabilities: [], sharedMemoryMiB: 256 },
  // `ip netns` mounts each namespace on a file, which the AppArmor profile forbids.
  namespaces: { capabilities: ['SYS_ADMIN'], disablesAppArmor: true },
  containers: {
    capabilities: ['SYS_ADMIN', 'FOWNER', 'SYS_CHROOT'],
    // Loop devices, for storage pools with a file system of their own (linux/Documentation/admin-guide/devices.txt).
    deviceCgroupRules: ['b 7:* rw', 'c 10:237 rw'],
    writableProc: 'all',
    disablesAppArmor: true,
    disablesSeccomp: true,
  },
  // Required since Linux 5.12 (user_namespaces(7), CAP_SETFCAP).
  'other-roots': { capabilities: ['SETFCAP'] },
};

/** Paths that both engines make read-only by default, besides /proc/sys (moby oci/defaults.go, `ReadonlyPaths`). */
const protectedPaths = ['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sysrq-trigger'];

/**
 * All folders of /proc/sys except `net`. They belong to the host. With write access to them, the root user of a node
 * could become root on the host without any capability, because /proc/sys/kernel/core_pattern names a program that the
 * host runs. So they stay read-only when `net` is writable.
 */
const hostSysctlFolders = ['abi', 'crypto', 'debug', 'dev', 'fs', 'kernel', 'sunrpc', 'user', 'vm', 'xen'].map(
  (folder) => `/proc/sys/${folder}`,
);

/**
 * Builds the part of a container's `HostConfig` that grants what a node needs, and drops everything else. The engines
 * differ in how they protect /proc. Docker takes `ReadonlyPaths`. Podman 4.3 ignores that field and cannot make only a
 * part of /proc/sys read-only, so there the host's folders are masked instead.
 */
export function buildCapabilityConfig(needs: readonly NodeCapability[], engineKind: 'docker' | 'podman'): HostConfig {
  const {
    capabilities,
    devices,
    deviceCgroupRules,
    writableProc,
    unconfinedOptions,
    disablesSeccomp,
    sharedMemoryMiB,
  } = mergeGrants(needs);
  const securityOptions = ['no-new-privileges', ...unconfinedOptions];
  return {
    CapDrop: ['ALL'],
    CapAdd: capabilities,
    Devices: devices.map((path) => ({ PathOnHost: path, PathInContainer: path, CgroupPermissions: 'rwm' })),
    ...(deviceCgroupRules.length === 0 ? {} : { DeviceCgroupRules: deviceCgroupRules }),
    SecurityOpt:
      engineKind === 'podman' ? [...securityOptions, ...buildPodmanMaskOptions(writableProc)] : securityOptions,
    ...(engineKind === 'docker' && writableProc === 'network'
      ? { ReadonlyPaths: [...protectedPaths, ...hostSysctlFolders] }
      : {}),
    ...(engineKind === 'docker' && writableProc === 'all' ? { ReadonlyPaths: [], MaskedPaths: [] } : {}),
    // A node without seccomp is one that runs containers. A private cgroup namespace nests their cgroups below the
    // node's own. Without it, LXD finds no cgroup v1 controllers.
    ...(disablesSeccomp ? { CgroupnsMode: 'private' } : {}),
    ...(sharedMemoryMiB === 0 ? {} : { ShmSize: sharedMemoryMiB * 1024 * 1024 }),
  };
}

/**
 * Builds the arguments of `docker create` or `podman create` that correspond to `buildCapabilityConfig`. There is one
 * difference: the Docker CLI has no option for single paths, so a node that only needs its network settings gets all of
 * /proc writable.
 */
export function buildCapabilityArgs(needs: readonly NodeCapability[], cli: string): readonly string[] {
  const {
    capabilities,
    devices,
    deviceCgroupRules,
    writableProc,
    unconfinedOptions,
    disablesSeccomp,
    sharedMemoryMiB,
  } = mergeGrants(needs);
  const dockerPathOptions = writableProc === undefined ? [] : ['systempaths=unconfined'];
  const pathOptions = cli === 'podman' ? buildPodmanMaskOptions(writableProc) : dockerPathOptions;
  const securityOptions = [...unconfinedOptions, ...pathOptions];
  return [
    ...['--cap-drop', 'ALL'],
    ...capabilities.flatMap((name) => ['--cap-add', name]),
    ...devices.flatMap((path) => ['--device', path]),
    ...deviceCgroupRules.flatMap((rule) => ['--device-cgroup-rule', rule]),
    ...['no-new-privileges', ...securityOptions].flatMap((option) => ['--security-opt', option]),
    ...(disablesSeccomp ? ['--cgroupns', 'private'] : []),
    ...(sharedMemoryMiB === 0 ? [] : ['--shm-size', `${sharedMemoryMiB}m`]),
    ...(needsExplicitRootUser(needs, cli) ? ['--user', 'root'] : []),
    ...buildMemlockUlimits(needs).flatMap(({ Name: name, Hard: bytes }) => ['--ulimit', `${name}=${bytes}`]),
  ];
}

/**
 * Checks whether a node has to be created with the explicit user `root`, although that is the default. Podman gives
 * commands their user's supplementary groups only if the container names a user, and root needs these groups to access
 * the files of the users that it switches to.
 */
export const needsExplicitRootUser = (needs: readonly NodeCapability[], cli: string): boolean =>
  cli === 'podman' && mergeGrants(needs).capabilities.includes('SETGID');

/** Whether a need grants SYS_ADMIN, with which root in a container can take over the host. */
export const grantsSysAdmin = (need: NodeCapability): boolean => grants[need].capabilities.includes('SYS_ADMIN');

/** Whether a node with these needs runs with the engine's AppArmor profile, if the engine has one. */
export const isConfinedByAppArmor = (needs: readonly NodeCapability[]): boolean =>
  needs.every((need) => grants[need].disablesAppArmor !== true);

/**
 * Returns a `memlock` ulimit for nodes with shared memory. If the engine passes on an unlimited `memlock`, Corosync
 * locks everything that it maps, including its shared memory. 64 KiB is the kernel's oldest default, so setting it
 * always works.
 */
export const buildMemlockUlimits = (needs: readonly NodeCapability[]) =>
  needs.includes('shared-memory') ? [{ Name: 'memlock', Soft: 65_536, Hard: 65_536 }] : [];

/**
 * Returns the sysctls for a node's network. Docker disables IPv6 in a container whose networks have none; Podman leaves
 * it enabled.
 */
export const buildNetworkSysctls = ({ ipv6 }: Pick<NodeSpec, 'ipv6'>, cli: string): Record<string, string> =>
  ipv6 === true && cli !== 'podman'
    ? { 'net.ipv6.conf.default.disable_ipv6': '0', 'net.ipv6.conf.lo.disable_ipv6': '0' }
    : {};

function buildPodmanMaskOptions(writableProc: Grant['writableProc']): readonly string[] {
  if (writableProc === undefined) return [];
  return writableProc === 'all' ? ['unmask=ALL'] : ['unmask=/proc/sys', `mask=${hostSysctlFolders.join(':')}`];
}

/** Combines the grants of all needs. */
function mergeGrants(needs: readonly NodeCapability[]) {
  const selectedGrants = needs.map((need) => grants[need]);
  const disablesSeccomp = selectedGrants.some((grant) => grant.disablesSeccomp);
  return {
    capabilities: [...new Set(selectedGrants.flatMap(({ capabilities }) => capabilities))],
    devices: selectedGrants.flatMap(({ device }) => device ?? []),
    deviceCgroupRules: selectedGrants.flatMap(({ deviceCgroupRules }) => deviceCgroupRules ?? []),
    // The widest access wins.
    writableProc: selectedGrants.some(({ writableProc }) => writableProc === 'all')
      ? ('all' as const)
      : selectedGrants.find(({ writableProc }) => writableProc)?.writableProc,
    disablesSeccomp,
    unconfinedOptions: [
      ...(disablesSeccomp ? ['seccomp=unconfined'] : []),
      ...(selectedGrants.some(({ disablesAppArmor }) => disablesAppArmor) ? ['apparmor=unconfined'] : []),
    ],
    sharedMemoryMiB: Math.max(0, ...selectedGrants.map(({ sharedMemoryMiB }) => sharedMemoryMiB ?? 0)),
  };
}

/**
 * Builds a ulimit of 4096, the kernel's default hard limit for open files. That is lower than the limit of any engine,
 * so setting it always works. Podman also needs an explicit process limit, because its default is higher than a service
 * without CAP_SYS_RESOURCE can set.
 */
export function buildUlimit(name: 'nofile' | 'nproc'): object {
  return { Name: name, Soft: 4096, Hard: 4096 };
}

/** The same limits for the steps of a build. Podman 5 takes them as texts there, unlike Docker. */
export const podmanBuildUlimits: readonly string[] = ['nofile=4096:4096', 'nproc=4096:4096'];
