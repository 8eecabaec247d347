/** A release of Debian, and the packages to take from it. */
export interface DebianPackages {
  readonly suite: string;
  readonly packages: readonly string[];
}

/** The packages that `serve.sh` needs, plus Podman and the packages that it recommends. */
const base = [
  ...['base-files', 'coreutils', 'dash', 'libc-bin', 'mount', 'util-linux', 'iproute2', 'iptables', 'nftables'],
  ...['podman', 'crun', 'catatonit', 'aardvark-dns', 'passt', 'uidmap'],
];
const stable: DebianPackages = { suite: 'trixie', packages: base };
// Without `systemd-standalone-sysusers`, apt would install all of systemd.
const testing: DebianPackages = { suite: 'forky', packages: [...base, 'systemd-standalone-sysusers', 'docker.io'] };

/**
 * The container engines that tests can run in addition to the machine's own, by the names that `serve.sh` knows.
 * `oldest` is the lowest major version that a test can rely on.
 */
export const otherEngineCatalog = {
  docker: { kind: 'docker', oldest: 28, from: testing },
  podman: { kind: 'podman', oldest: 5, from: stable },
  'podman-rootless': { kind: 'podman', oldest: 5, from: testing },
  'podman-cgroup-v1': { kind: 'podman', oldest: 5, from: stable },
} as const satisfies Record<string, { kind: 'docker' | 'podman'; oldest: number; from: DebianPackages }>;

export type OtherEngineName = keyof typeof otherEngineCatalog;
