import { macOf } from '../../../shared/network/mac-address.ts';
import type { NodeSpec } from '../specs.ts';
import { hostsWithoutDns } from '../node-names.ts';
import { agentDrive, machineConfig, volumeDevice } from './machines.ts';

type Values = Readonly<Record<string, string>>;

/** A network of a node. */
export interface Attachment {
  readonly name: string;
  readonly address: string;
  readonly bridge: string;
  /** Length of its subnet's prefix. */
  readonly prefix: string;
  /** Only for virtual machines: containers get it from Incus. */
  readonly mtu?: number;
}

export const instanceType = (isMachine: boolean): string => (isMachine ? 'virtual-machine' : 'container');

/** A machine ignores the name, and finds its interfaces by their hardware addresses. */
export function nic({ bridge, address }: Pick<Attachment, 'bridge' | 'address'>, index: number): Values {
  return { type: 'nic', network: bridge, name: `eth${index}`, hwaddr: macOf(address) };
}

/**
 * The instance of a node (`InstancesPost`, shared/api/instance.go), without its source. Its labels are in its record,
 * which is its only profile.
 * @param variables of its image
 */
export function instanceBody(spec: NodeSpec, networks: readonly Attachment[], pool: string, variables: Values): object {
  const { name, volumes = [], vm: isMachine = false } = spec;
  const environment = { ...variables, ...spec.environment, ...ownVariables(spec, networks) };
  const disks = volumes.map(({ name: source, path }, index) =>
    isMachine ? [volumeDevice(index), { type: 'disk', pool, source }] : [source, { type: 'disk', pool, source, path }],
  );
  const paths = volumes.map(({ path }) => path);
  return {
    name,
    type: instanceType(isMachine),
    profiles: [name],
    devices: {
      root: { type: 'disk', path: '/', pool },
      ...Object.fromEntries(networks.map((network, index) => [network.name, nic(network, index)])),
      ...(Object.fromEntries(disks) as object),
      ...(isMachine ? agentDrive : {}),
    },
    config: {
      ...Object.fromEntries(Object.entries(environment).map(([key, value]) => [`environment.${key}`, value])),
      ...(isMachine ? machineConfig(spec.memoryMiB, environment, paths) : containerConfig(spec)),
    },
  };
}

/** Containers are unprivileged, so root has all capabilities there, but none outside. */
function containerConfig({ memoryMiB, pids, needs }: NodeSpec): Values {
  return {
    'limits.memory': `${memoryMiB}MiB`,
    'limits.processes': String(pids),
    // The same as with Docker, see `limit` in `docker/needs.ts`.
    'limits.kernel.nofile': '4096',
    ...(needs.includes('containers') || needs.includes('namespaces') ? { 'security.nesting': 'true' } : {}),
  };
}

/** For `resources/node-programs/init.pl` and `resources/incus-vm/interfaces`. */
function ownVariables(spec: NodeSpec, networks: readonly Attachment[]): Values {
  const cards = networks.map(({ address, mtu }, index) => `eth${index},${macOf(address)},${mtu}`);
  return {
    QUORATE_NODE: spec.hostname ?? spec.node,
    QUORATE_ADDRESSES: networks.map(({ address, prefix }, index) => `eth${index}=${address}/${prefix}`).join(' '),
    QUORATE_HOSTS: Object.entries(hostsWithoutDns(spec))
      .map(([name, address]) => `${name}=${address}`)
      .join(' '),
    ...(spec.vm === true ? { QUORATE_CARDS: cards.join(' ') } : {}),
  };
}
