import { expect, it } from 'vitest';
import type { NodeCapability } from '../specs.ts';
import { buildCapabilityConfig, buildCapabilityArgs } from './needs.ts';

const clustering: readonly NodeCapability[] = ['net-admin', 'net-settings', 'all-files', 'other-users'];
const tables = (path: string) => /^\/proc\/sys\/(?!net)/.test(path);

interface Config {
  readonly CapAdd: readonly string[];
  readonly SecurityOpt: readonly string[];
  readonly ReadonlyPaths?: readonly string[];
  readonly MaskedPaths?: readonly string[];
}

it('grants nothing to a node without needs', () => {
  for (const kind of ['docker', 'podman'] as const) {
    expect(buildCapabilityConfig([], kind)).toEqual({
      CapDrop: ['ALL'],
      CapAdd: [],
      Devices: [],
      SecurityOpt: ['no-new-privileges'],
    });
    expect(buildCapabilityArgs([], kind).join(' ')).toBe('--cap-drop ALL --security-opt no-new-privileges');
  }
});

it("makes the node's network settings writable, but no settings of the host", () => {
  const docker = buildCapabilityConfig(clustering, 'docker') as Config;
  expect(docker.CapAdd).toEqual(['NET_ADMIN', 'CHOWN', 'DAC_OVERRIDE', 'SETUID', 'SETGID', 'KILL']);
  // With the engine's default profile, writing fails on a host with AppArmor: `…/disable_ipv6: permission denied`.
  expect(docker.SecurityOpt).toEqual(['no-new-privileges', 'apparmor=unconfined']);
  expect(docker.MaskedPaths).toBeUndefined();
  expect(docker.ReadonlyPaths).toEqual(expect.arrayContaining(['/proc/sysrq-trigger', '/proc/sys/kernel']));
  expect(docker.ReadonlyPaths?.filter((path) => '/proc/sys/net'.startsWith(path))).toEqual([]);

  const podman = buildCapabilityConfig(clustering, 'podman') as Config;
  const [, profile, unmask, mask] = podman.SecurityOpt;
  expect(profile).toBe('apparmor=unconfined');
  expect([unmask, podman.ReadonlyPaths]).toEqual(['unmask=/proc/sys', undefined]);
  expect(mask?.replace('mask=', '').split(':')).toEqual(docker.ReadonlyPaths?.filter(tables));
});

const loops = ['b 7:* rw', 'c 10:237 rw'];

it.each([
  [
    'docker',
    { ReadonlyPaths: [], MaskedPaths: [], CgroupnsMode: 'private', DeviceCgroupRules: loops },
    ['seccomp=unconfined', 'apparmor=unconfined', 'systempaths=unconfined'],
  ],
  [
    'podman',
    { CgroupnsMode: 'private', DeviceCgroupRules: loops },
    ['seccomp=unconfined', 'apparmor=unconfined', 'unmask=ALL'],
  ],
] as const)('allows containers inside a node only if it needs them (%s)', (kind, config, options) => {
  expect(buildCapabilityConfig(['net-settings', 'containers'], kind)).toMatchObject(config);
  const words = buildCapabilityArgs(['net-settings', 'containers'], kind).join(' ');
  expect(words).toBe(
    [
      '--cap-drop ALL --cap-add SYS_ADMIN --cap-add FOWNER --cap-add SYS_CHROOT',
      ...loops.map((rule) => `--device-cgroup-rule ${rule}`),
      '--security-opt no-new-privileges',
      ...options.map((option) => `--security-opt ${option}`),
      '--cgroupns private',
    ].join(' '),
  );
  const without =
    JSON.stringify(buildCapabilityConfig(clustering, kind)) + buildCapabilityArgs(clustering, kind).join(' ');
  expect(without).not.toMatch(/SYS_ADMIN|seccomp|unmask=ALL|cgroup/i);
  expect(buildCapabilityArgs(['net-admin', 'tun', 'all-files'], kind).join(' ')).not.toContain('unconfined');
});

it('passes the tun device to the API and to the command line', () => {
  expect(buildCapabilityConfig(['tun'], 'docker')).toMatchObject({
    Devices: [{ PathOnHost: '/dev/net/tun', PathInContainer: '/dev/net/tun', CgroupPermissions: 'rwm' }],
  });
  expect(buildCapabilityArgs(['tun', 'net-raw'], 'docker')).toEqual(
    expect.arrayContaining(['--device', '/dev/net/tun', '--cap-add', 'NET_RAW']),
  );
});

it('passes a larger /dev/shm to the API and to the command line', () => {
  expect(buildCapabilityConfig(['shared-memory'], 'docker')).toMatchObject({ CapAdd: [], ShmSize: 256 * 1024 * 1024 });
  expect(buildCapabilityArgs(['file-modes', 'shared-memory'], 'docker').join(' ')).toBe(
    '--cap-drop ALL --cap-add FOWNER --security-opt no-new-privileges --shm-size 256m --ulimit memlock=65536',
  );
});
