import { createHash } from 'node:crypto';
import { withoutLength } from '../../../../shared/network/network.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';
import { isIpv6, subnetOf } from '../../../lib/ip.ts';
import { on } from '../../../core/recipes/commands.ts';
import { datapathOf } from '../datapath.ts';
import { mtuCommand } from './mtu.ts';

/** What stands before the names of OVN's programs in a recipe: `microovn.` or nothing. */
export type Prefix = '' | 'microovn.';

/** A port of a logical switch that is an interface of a node, in place of a virtual machine. */
export interface Workload {
  readonly name: string;
  readonly node: string;
  readonly mac: string;
  /** With prefix length. */
  readonly address: string;
  /** The address of its router, if the switch has one. */
  readonly gateway: string | null;
  /** See `LogicalPortView.interfaceVersion`. */
  readonly version?: string | undefined;
}

/** Linux allows 15 characters, and these names belong to the node itself or to Open vSwitch. */
const usable = /^(?!eth\d|lo$|provider$|provider-wire$|br-|ovs-|ovn-|genev|vxlan|all$|default$)[a-z\d][\w-]{0,14}$/i;

/** The name of a workload's interface: its own if possible. */
export const interfaceOf = (name: string): string =>
  usable.test(name) ? name : `tap-${createHash('sha256').update(name).digest('hex').slice(0, 10)}`;

/** The words for `ovn-nbctl` that create its logical port, if that does not exist. */
export function logicalPort(onSwitch: string, { name, mac, address }: Workload): readonly string[] {
  const addresses = `${mac} ${withoutLength(address)}`;
  return ['--', '--may-exist', 'lsp-add', onSwitch, name, '--', 'lsp-set-addresses', name, addresses];
}

/** ovs-vsctl needs quotes around the colons of IPv6. */
const quoted = (address: string) => (isIpv6(address) ? `"${address}"` : address);

/** Creates its interface. The node reads the `quorate-` keys at each start, and sets the address and the routes. */
export function plugCommands(request: LabRequest, prefix: Prefix, workload: Workload): readonly NodeCommand[] {
  const { name, node, mac, address, gateway, version } = workload;
  const device = interfaceOf(name);
  const bridge = [
    '--may-exist',
    'add-br',
    'br-int',
    '--',
    'set',
    'bridge',
    'br-int',
    `datapath_type=${datapathOf(request)}`,
  ];
  return [
    on(
      node,
      ...[`${prefix}ovs-vsctl`, '--timeout=20', ...bridge, '--', '--may-exist', 'add-port', 'br-int', device],
      ...['--', 'set', 'interface', device, 'type=internal', `mac="${mac}"`],
      `external-ids:iface-id=${/^[\w-]+$/.test(name) ? name : JSON.stringify(name)}`,
      ...(version === undefined ? [] : [`external-ids:iface-id-ver=${JSON.stringify(version)}`]),
      `external-ids:quorate-address=${quoted(address)}`,
      `external-ids:quorate-subnet=${quoted(subnetOf(address) ?? '')}`,
      ...(gateway === null ? [] : [`external-ids:quorate-gateway=${quoted(gateway)}`]),
    ),
    mtuCommand(node, `${prefix}ovs-vsctl`),
    on(node, 'workload-ports'),
  ];
}

/** Waits until ovn-controller has bound its port and installed the flows. */
export const installedCommand = (prefix: Prefix, { name, node }: Workload): NodeCommand =>
  on(
    node,
    `${prefix}ovs-vsctl`,
    '--timeout=30',
    'wait-until',
    'interface',
    interfaceOf(name),
    'external-ids:ovn-installed=true',
  );
