import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Engine } from '../../electron/engines/engine.ts';
import type { NodeCapability } from '../../electron/engines/specs.ts';
import { createIncusEngine } from '../../electron/engines/incus/incus.ts';
import { IncusRemotes, type IncusRemote } from '../../electron/engines/incus/remotes.ts';
import { addRemote } from '../../electron/engines/incus/trust.ts';
import { LxdNodes } from './lxd-nodes.ts';
import { buildSleepingImage, getContractImageTag, type EngineUnderTestSource } from './subjects.ts';

const needs: readonly NodeCapability[] = [
  ...(['net-admin', 'net-raw', 'net-settings', 'all-files', 'other-users', 'low-ports'] as const),
  ...(['containers', 'other-roots', 'tun'] as const),
];

/**
 * A script that gives a container what a real host has: writable cgroups, and tun devices for all users. The daemon
 * reads both when it starts. The script also deletes the default route, so that the daemon contacts no server on the
 * internet.
 */
const hostSetupScript = `
ip route del default
chmod 0666 /dev/net/tun
mount --make-rshared /
for group in /sys/fs/cgroup /sys/fs/cgroup/*; do
  if mountpoint -q $group; then mount -o remount,bind,rw $group; fi
done
until sv status incus > /dev/null; do sleep 0.1; done
sv -w 30 restart incus`;

/** The networks for labs, created as `docs/engines.md` describes. Their names are also interface names. */
const bridges = ['lab1', 'lab2', 'lab3', 'lab4'] as const;

const project = 'tests';

/** An Incus cluster whose three hosts are containers, with a project for Quorate and a token for it. */
export class IncusCluster {
  private constructor(
    readonly hosts: LxdNodes,
    /** The value for `XDG_STATE_HOME`: the folder that stores the credentials for this cluster. */
    readonly stateHome: string,
  ) {}

  /** Creates the hosts and forms the cluster. @param net the first three bytes of the hosts' subnet */
  static async open(net: string): Promise<IncusCluster> {
    const hosts = await LxdNodes.open('incus', net, false);
    const cluster = new IncusCluster(hosts, await mkdtemp(join(tmpdir(), 'incus-')));
    try {
      await cluster.#form();
      return cluster;
    } catch (error) {
      await cluster.close();
      throw error;
    }
  }

  async #form(): Promise<void> {
    const { hosts } = this;
    const hostNumbers = [1, 2, 3];
    await Promise.all(
      hostNumbers.map(async (k) => {
        await hosts.add(k, { needs, memoryMiB: 1024, pids: 4096 });
        await hosts.ok(k, hostSetupScript);
        await hosts.ready(k);
      }),
    );
    await hosts.bootstrap(1);
    for (const k of [2, 3]) await hosts.join(k);
    const networks = bridges.map((name, index) =>
      [
        ...hostNumbers.map((k) => `incus network create ${name} --target node-${k}`),
        `incus network create ${name} ipv4.address=none ipv6.address=none bridge.mtu=1450 tunnel.lab.protocol=vxlan \\
          tunnel.lab.id=${100 + index} tunnel.lab.group=239.9.0.1 tunnel.lab.interface=eth0`,
      ].join(' && '),
    );
    // Prefer Btrfs, which does not copy the image for each node. Not every kernel supports it.
    const hasBtrfs = (await hosts.run(1, 'grep -qw btrfs /proc/filesystems && losetup --find')).exitCode === 0;
    const pool = `incus storage create labs ${hasBtrfs ? 'btrfs' : 'dir'}`;
    await hosts.ok(1, [...hostNumbers.map((k) => `${pool} --target node-${k}`), pool].join(' && '));
    await hosts.ok(
      1,
      [
        'incus config set cluster.offline_threshold=11',
        ...networks,
        `incus project create ${project} -c restricted=true -c restricted.cluster.target=allow \\
          -c restricted.containers.nesting=allow -c restricted.networks.access=${bridges.join()}`,
        `incus profile device add default root disk path=/ pool=labs --project ${project}`,
      ].join(' && '),
    );
  }

  /** Creates a trust token that is restricted to a project. */
  token(name: string, of = project): Promise<string> {
    return this.hosts.ok(1, `incus config trust add ${name} --restricted --projects ${of} --quiet`);
  }

  /** Registers the cluster as `quorate remote add` does, but in the test's own state folder. */
  async addRemote(name: string, of = project): Promise<IncusRemote> {
    const remotes = new IncusRemotes({ platform: 'linux', env: { XDG_STATE_HOME: this.stateHome }, home: '/' });
    return (await addRemote(remotes, { name, token: await this.token(name, of) })).remote;
  }

  async engine(): Promise<Engine> {
    return createIncusEngine(await this.addRemote('tests'), this.hosts.engine.images);
  }

  async close(): Promise<void> {
    await this.hosts.close();
    await rm(this.stateHome, { recursive: true });
  }
}

/** Provides the Incus engine on such a cluster to the engine contract tests. */
export const incusCluster: EngineUnderTestSource = {
  name: 'incus',
  net: '10.214',
  open: async () => {
    const cluster = await IncusCluster.open('10.218.5');
    const engine = await cluster.engine();
    const image = getContractImageTag('incus');
    await buildSleepingImage(engine, image);
    return {
      engine,
      image,
      close: async () => {
        engine.close();
        await cluster.hosts.engine.images.remove(image);
        await cluster.close();
      },
    };
  },
};
