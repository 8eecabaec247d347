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
 * - The bridge of an internal network gets no address. With one, every user of the host could connect to the nodes'
 *   servers, many of which ask for no password, and the nodes to the host's. Docker 28's `gateway_mode_ipv4=isolated`
 *   does the same (moby/moby#49262), but Docker 20.10 ignores it. Podman needs the address for its name server.
 */
export function buildBridgeOptions(
  { role, internal }: Pick<NetworkSpec, 'role' | 'internal'>,
  engineKind: 'docker' | 'podman',
): Readonly<Record<string, string>> {
  return {
    'com.docker.network.driver.mtu': '1500',
    ...(internal && engineKind === 'docker' ? { 'com.docker.network.bridge.inhibit_ipv4': 'true' } : {}),
    ...(role === 'underlay' && engineKind === 'docker' ? { 'com.docker.network.advertise_addr_nmsgs': '0' } : {}),
  };
}
