/** A release of Debian, and the packages to take from it. */
export interface DebianPackages {
  readonly suite: string;
  readonly packages: readonly string[];
}

/** The packages that `serve.sh` needs for every machine. */
export const systemPackages = ['base-files', 'coreutils', 'dash', 'libc-bin', 'mount', 'util-linux'];
const network = ['iproute2', 'iptables', 'nftables'];
/** Podman, and the packages that it recommends. */
const podman = ['podman', 'crun', 'catatonit', 'aardvark-dns', 'passt', 'uidmap'];
// Without `systemd-standalone-sysusers`, apt would install all of systemd.
const docker = ['systemd-standalone-sysusers', 'docker.io'];
const rootlessKit = ['catatonit', 'rootlesskit', 'slirp4netns', 'uidmap', 'procps', 'grep', 'sed'];

const stable: DebianPackages = { suite: 'trixie', packages: [...systemPackages, ...network, ...podman] };
const testing: DebianPackages = { suite: 'forky', packages: [...stable.packages, ...docker] };
const rootless: DebianPackages = {
  suite: 'forky',
  packages: [...systemPackages, ...network, ...docker, ...rootlessKit],
};
/** Not an engine, but the emulator in which `debian-vm/` boots a system that has one. */
const emulator: DebianPackages = {
  suite: 'trixie',
  packages: [...systemPackages, 'iproute2', 'catatonit', 'grep', 'socat', 'qemu-system-x86'],
};

/**
 * The container engines that tests can run in addition to the machine's own, by the names that `serve.sh` knows.
 * `oldest` is the lowest major version that a test can rely on.
 */
export const otherEngineCatalog = {
  docker: { kind: 'docker', oldest: 28, from: testing },
  'docker-rootless': { kind: 'docker', oldest: 28, from: rootless },
  'debian-vm': { kind: 'docker', oldest: 26, from: emulator },
  podman: { kind: 'podman', oldest: 5, from: stable },
  'podman-rootless': { kind: 'podman', oldest: 5, from: testing },
  'podman-cgroup-v1': { kind: 'podman', oldest: 5, from: stable },
} as const satisfies Record<string, { kind: 'docker' | 'podman'; oldest: number; from: DebianPackages }>;

export type OtherEngineName = keyof typeof otherEngineCatalog;
