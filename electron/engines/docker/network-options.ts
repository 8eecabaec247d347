import type { NetworkSpec } from '../specs.ts';

/**
 * Builds the bridge driver options for a lab network.
 * - The MTU is Ethernet's 1500 on every engine. Rootless Podman (netavark 1.16) would otherwise use its uplink's MTU of
 *   65520. That would hide packet size faults, make each lost packet lose far more data, and stop Open vSwitch's
 *   userspace datapath from forwarding.
 * - In an underlay network, Docker must not announce the nodes' addresses. There, a virtual switch in each node takes
 *   over the address from the node's interface. Docker 28 would announce the interface's MAC, so peers would send their
 *   tunnel traffic to the interface instead of the switch. Older Docker versions ignore this option, and Podman rejects
 *   it.
 */
export function buildBridgeOptions(
  { role }: Pick<NetworkSpec, 'role'>,
  engineKind: 'docker' | 'podman',
): Readonly<Record<string, string>> {
  return {
    'com.docker.network.driver.mtu': '1500',
    ...(role === 'underlay' && engineKind === 'docker' ? { 'com.docker.network.advertise_addr_nmsgs': '0' } : {}),
  };
}
