import { deriveMacAddress } from '../../../shared/network/mac-address.ts';
import type { NodeSpec } from '../specs.ts';
import { buildStaticHosts } from '../node-names.ts';
import { agentDrive, buildMachineConfig, getVolumeDeviceName } from './machines.ts';

type StringMap = Readonly<Record<string, string>>;

/** A node's attachment to a lab network. */
export interface NetworkAttachment {
  readonly name: string;
  readonly address: string;
  readonly bridge: string;
  readonly prefixLength: string;
  /** Only set for virtual machines; containers get their MTU from Incus. */
  readonly mtu?: number;
}

/** Returns the Incus instance type of a node. */
export const getInstanceType = (isMachine: boolean): string => (isMachine ? 'virtual-machine' : 'container');

/**
 * Builds the NIC device for an attachment. A virtual machine ignores `name`, and finds its interfaces by their MAC
 * addresses.
 */
export function buildNicDevice(
  { bridge, address }: Pick<NetworkAttachment, 'bridge' | 'address'>,
  index: number,
): StringMap {
  return { type: 'nic', network: bridge, name: `eth${index}`, hwaddr: deriveMacAddress(address) };
}

/**
 * Builds the request body that creates a node's instance (`InstancesPost`, shared/api/instance.go), without the image
 * to create it from. The node's labels are not part of the body. They are in the instance's only profile, which has the
 * node's name.
 * @param imageEnvironment the environment variables of the node's image
 */
export function buildInstanceBody(
  spec: NodeSpec,
  attachments: readonly NetworkAttachment[],
  storagePool: string,
  imageEnvironment: StringMap,
): object {
  const { name, volumes = [], vm: isMachine = false } = spec;
  const environment = { ...imageEnvironment, ...spec.environment, ...buildInitVariables(spec, attachments) };
  // Incus mounts a volume into a container. A virtual machine gets it as a block device, and mounts it itself.
  const volumeDevices = volumes.map(({ name: source, path }, index) =>
    isMachine
      ? [getVolumeDeviceName(index), { type: 'disk', pool: storagePool, source }]
      : [source, { type: 'disk', pool: storagePool, source, path }],
  );
  const mountPoints = volumes.map(({ path }) => path);
  return {
    name,
    type: getInstanceType(isMachine),
    profiles: [name],
    devices: {
      root: { type: 'disk', path: '/', pool: storagePool },
      ...Object.fromEntries(attachments.map((network, index) => [network.name, buildNicDevice(network, index)])),
      ...(Object.fromEntries(volumeDevices) as object),
      ...(isMachine ? agentDrive : {}),
    },
    config: {
      ...Object.fromEntries(Object.entries(environment).map(([key, value]) => [`environment.${key}`, value])),
      ...(isMachine ? buildMachineConfig(spec.memoryMiB, environment, mountPoints) : buildContainerConfig(spec)),
    },
  };
}

/**
 * Builds the settings of a container. No capabilities are listed: containers are unprivileged, so root has all
 * capabilities inside and none outside.
 */
function buildContainerConfig({ memoryMiB, pids, needs }: NodeSpec): StringMap {
  return {
    'limits.memory': `${memoryMiB}MiB`,
    'limits.processes': String(pids),
    // The same limit as on Docker; see `buildUlimit` in `docker/needs.ts`.
    'limits.kernel.nofile': '4096',
    ...(needs.includes('containers') || needs.includes('namespaces') ? { 'security.nesting': 'true' } : {}),
  };
}

/**
 * Builds the environment variables from which `resources/node-programs/init.pl` and `resources/incus-vm/interfaces` set
 * up the node's host name and network.
 */
function buildInitVariables(spec: NodeSpec, attachments: readonly NetworkAttachment[]): StringMap {
  const nicDescriptions = attachments.map(
    ({ address, mtu }, index) => `eth${index},${deriveMacAddress(address)},${mtu}`,
  );
  return {
    QUORATE_NODE: spec.hostname ?? spec.node,
    QUORATE_ADDRESSES: attachments
      .map(({ address, prefixLength }, index) => `eth${index}=${address}/${prefixLength}`)
      .join(' '),
    QUORATE_HOSTS: Object.entries(buildStaticHosts(spec))
      .map(([name, address]) => `${name}=${address}`)
      .join(' '),
    ...(spec.vm === true ? { QUORATE_CARDS: nicDescriptions.join(' ') } : {}),
  };
}
