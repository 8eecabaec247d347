import type { NetworkSpec } from '../specs.ts';

/**
 * Options of the bridge driver for a network. Only an underlay has any, since there a switch in each node takes over the interface:
 * - Rootless Podman gives bridges the MTU of its uplink, 65520 (netavark 1.16). Open vSwitch's userspace datapath then passes no packets.
 * - Docker 28 announces each address with the MAC of the interface. Peers then send their tunnels there, and not to the switch. Older versions
 *   ignore this option, and Podman refuses it.
 */
export function networkOptions(
  { role }: Pick<NetworkSpec, 'role'>,
  kind: 'docker' | 'podman',
): Readonly<Record<string, string>> {
  if (role !== 'underlay') return {};
  return {
    'com.docker.network.driver.mtu': '1500',
    ...(kind === 'docker' ? { 'com.docker.network.advertise_addr_nmsgs': '0' } : {}),
  };
}
