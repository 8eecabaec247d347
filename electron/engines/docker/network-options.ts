import type { NetworkSpec } from '../specs.ts';

/**
 * Builds the bridge driver options for a lab network.
 * - The MTU is set to Ethernet's 1500 on every engine. Rootless Podman would use that of its uplink, 65520 (netavark
 *   1.16), which hides packet size faults, changes what the loss of one packet means, and stops Open vSwitch's
 *   userspace datapath from forwarding any packets.
 * - In an underlay network, address announcements are disabled. There, a virtual switch in each node takes over the
 *   interface, but Docker 28 announces each address with the interface's MAC, so peers would send their tunnel traffic
 *   to the interface instead of the switch. Older Docker versions ignore this option, and Podman rejects it.
 */
export function buildBridgeOptions(
  { role }: Pick<NetworkSpec, 'role'>,
  kind: 'docker' | 'podman',
): Readonly<Record<string, string>> {
  return {
    'com.docker.network.driver.mtu': '1500',
    ...(role === 'underlay' && kind === 'docker' ? { 'com.docker.network.advertise_addr_nmsgs': '0' } : {}),
  };
}
