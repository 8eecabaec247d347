import type { NetworkSpec } from '../specs.ts';

/**
 * Options of the bridge driver for a network.
 * - The MTU is that of Ethernet on every engine. Rootless Podman would take that of its uplink, 65520 (netavark 1.16).
 *   That hides faults of packet size, changes what the loss of a packet means, and lets Open vSwitch's userspace
 *   datapath pass no packets.
 * - In an underlay, a switch in each node takes over the interface. Docker 28 announces each address with the MAC of
 *   the interface. Peers then send their tunnels there, and not to the switch. Older versions ignore the option against
 *   this, and Podman refuses it.
 */
export function networkOptions(
  { role }: Pick<NetworkSpec, 'role'>,
  kind: 'docker' | 'podman',
): Readonly<Record<string, string>> {
  return {
    'com.docker.network.driver.mtu': '1500',
    ...(role === 'underlay' && kind === 'docker' ? { 'com.docker.network.advertise_addr_nmsgs': '0' } : {}),
  };
}
