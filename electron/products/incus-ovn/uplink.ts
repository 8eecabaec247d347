import { formatShellLine } from '../../../shared/text/shell-line.ts';

/** The uplink that a deploy sets up. Its addresses are reserved for documentation (RFC 5737), and lead nowhere. */
export const uplink = {
  name: 'UPLINK',
  subnet: '192.0.2.0/24',
  gateway: '192.0.2.1/24',
  host: { node: 'outside', address: '192.0.2.1' },
  hostRole: 'uplink',
  /** The addresses that Incus gives to the routers of OVN networks. */
  routerRange: '192.0.2.100-192.0.2.150',
  /** The addresses that forwards and load balancers may listen on. */
  routes: '192.0.2.192/26',
  bridge: 'br-uplink',
} as const;

/** The OVN network that a deploy creates. */
export const defaultNetwork = { name: 'default', address: '10.10.0.1/24' } as const;

/**
 * The command that connects a node to the uplink. With the bare interface as its parent, Incus would create a bridge
 * for the kernel's datapath.
 */
export const connectUplinkArgv =
  `ovs-vsctl --may-exist add-br ${uplink.bridge} -- --may-exist add-port ${uplink.bridge} provider`.split(' ');

export const connectUplinkLine = formatShellLine(connectUplinkArgv);
