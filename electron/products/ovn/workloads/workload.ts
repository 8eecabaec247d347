import { createHash } from 'node:crypto';
import { stripPrefixLength } from '../../../../shared/network/network.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';
import { isIpv6, getSubnet } from '../../../lib/ip.ts';
import { nodeCommand } from '../../../core/recipes/commands.ts';
import { getDatapathType } from '../datapath.ts';
import { buildWorkloadMtuCommand } from './mtu.ts';

/** The prefix of OVN's program names in a recipe: `microovn.` or none. */
export type OvnProgramPrefix = '' | 'microovn.';

/** A port of a logical switch that is an interface of a node, in place of a virtual machine. */
export interface Workload {
  readonly name: string;
  readonly node: string;
  readonly mac: string;
  /** The IP address, with its prefix length. */
  readonly address: string;
  /** The address of its router, if the switch has one. */
  readonly gateway: string | null;
  /** The `iface-id-ver` that the logical port requires of its interface. */
  readonly interfaceVersion?: string | undefined;
}

/**
 * Matches the names that a workload's interface can have. Linux allows 15 characters, and the excluded names belong to
 * the node itself or to Open vSwitch.
 */
const validInterfaceName =
  /^(?!eth\d|lo$|provider$|provider-wire$|br-|ovs-|ovn-|genev|vxlan|all$|default$)[a-z\d][\w-]{0,14}$/i;

/**
 * Returns the name of a workload's interface: the workload's own name if possible, otherwise one derived from its hash.
 */
export const getWorkloadInterfaceName = (name: string): string =>
  validInterfaceName.test(name) ? name : `tap-${createHash('sha256').update(name).digest('hex').slice(0, 10)}`;

/** Returns the arguments of `ovn-nbctl` that create a workload's logical port, if it does not exist. */
export function buildLogicalPortArgs(switchName: string, { name, mac, address }: Workload): readonly string[] {
  const addresses = `${mac} ${stripPrefixLength(address)}`;
  return ['--', '--may-exist', 'lsp-add', switchName, name, '--', 'lsp-set-addresses', name, addresses];
}

/** Quotes an IPv6 address, because ovs-vsctl needs quotes around its colons. */
const quoteIfIpv6 = (address: string) => (isIpv6(address) ? `"${address}"` : address);

/**
 * Builds the commands that create a workload's interface. They add it to `br-int`, lower the MTU, and run the node's
 * script `workload-ports`. That script sets the address and the routes from the interface's `external-ids:quorate-*`.
 * It also runs at each start of the node.
 */
export function buildPlugCommands(
  request: LabRequest,
  programPrefix: OvnProgramPrefix,
  workload: Workload,
): readonly NodeCommand[] {
  const { name, node, mac, address, gateway, interfaceVersion } = workload;
  const interfaceName = getWorkloadInterfaceName(name);
  const ensureBridgeArgs = [
    '--may-exist',
    'add-br',
    'br-int',
    '--',
    'set',
    'bridge',
    'br-int',
    `datapath_type=${getDatapathType(request)}`,
  ];
  return [
    nodeCommand(
      node,
      ...[
        `${programPrefix}ovs-vsctl`,
        '--timeout=20',
        ...ensureBridgeArgs,
        '--',
        '--may-exist',
        'add-port',
        'br-int',
        interfaceName,
      ],
      ...['--', 'set', 'interface', interfaceName, 'type=internal', `mac="${mac}"`],
      `external-ids:iface-id=${/^[\w-]+$/.test(name) ? name : JSON.stringify(name)}`,
      ...(interfaceVersion === undefined ? [] : [`external-ids:iface-id-ver=${JSON.stringify(interfaceVersion)}`]),
      `external-ids:quorate-address=${quoteIfIpv6(address)}`,
      `external-ids:quorate-subnet=${quoteIfIpv6(getSubnet(address) ?? '')}`,
      ...(gateway === null ? [] : [`external-ids:quorate-gateway=${quoteIfIpv6(gateway)}`]),
    ),
    buildWorkloadMtuCommand(node, `${programPrefix}ovs-vsctl`),
    nodeCommand(node, 'workload-ports'),
  ];
}

/** Builds a command that waits until ovn-controller has bound a workload's port and installed the flows. */
export const waitUntilInstalledCommand = (
  programPrefix: OvnProgramPrefix,
  { name, node }: Pick<Workload, 'name' | 'node'>,
): NodeCommand =>
  nodeCommand(
    node,
    `${programPrefix}ovs-vsctl`,
    '--timeout=30',
    'wait-until',
    'interface',
    getWorkloadInterfaceName(name),
    'external-ids:ovn-installed=true',
  );
