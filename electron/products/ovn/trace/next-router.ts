import { indexPortsByName } from '../../../../shared/network/graph.ts';
import type { LogicalNetwork, LogicalRouter } from '../../../../shared/network/network.ts';
import { subnetContains } from '../../../lib/ip.ts';
import { getRoutingDecision } from './causes.ts';
import { listPortIps, listConnectedRouterPorts, listVirtualAddresses, type PortsByName } from './endpoints.ts';
import { needsMacResolution } from './explain-traversal.ts';
import type { PacketHeaders } from './probe.ts';
import type { DatapathTraversal } from './trace-output.ts';

/**
 * Finds the router that would reply to the ARP request at which a trace has stopped. This happens if two routers share
 * a switch, and the first sends to an address of the second, e.g. the floating address of another project. The packet's
 * way is then: first router, its `outPort`, the `switchPort` connected to that, the switch, `nextRouterPort`. Returns
 * null if the trace has stopped for another reason, or no router would reply.
 * @param ports all ports, each with its `owner`: the switch or router that it belongs to
 * @param traversal the path of the traced packet through the first router
 */
export function findNextHopRouter(
  network: LogicalNetwork,
  ports: PortsByName,
  traversal: DatapathTraversal,
  destination: string,
) {
  const { outPort: outPortName, nextHopIp } = getRoutingDecision(traversal, destination);
  const switchPort = [...ports.values()].find(({ port }) => port.peer === outPortName);
  const outPort = ports.get(outPortName ?? '');
  if (!needsMacResolution(traversal) || switchPort?.kind !== 'switch' || outPort?.kind !== 'router') return null;
  const nextRouterPort = listConnectedRouterPorts(ports, switchPort.owner)
    .filter(({ owner, port }) => owner !== outPort.owner && owner.enabled && port.enabled)
    .find((routerPort) => repliesToArpFor(network, routerPort, nextHopIp));
  return nextRouterPort === undefined ? null : { outPort, switchPort, nextRouterPort };
}

/** Whether `address` belongs to a router port, or to a NAT rule or load balancer of its router. */
function repliesToArpFor(
  network: LogicalNetwork,
  routerPort: ReturnType<typeof listConnectedRouterPorts>[number],
  address: string,
): boolean {
  const ownAddresses = [...listPortIps(routerPort), ...listVirtualAddresses(network, routerPort.owner)];
  // For an address without a prefix length, `subnetContains` tests equality, however an IPv6 address is spelt.
  return ownAddresses.some((ownAddress) => subnetContains(ownAddress, address));
}

/** How a trace continues once the first router has learnt the MAC address of the next router. */
export interface TraceContinuation {
  /** The path through the first router, completed up to its output. */
  readonly traversal: DatapathTraversal;
  readonly packet: PacketHeaders;
  /** The port by which the packet enters the switch between the routers. */
  readonly inPort: string;
  readonly nextRouterMac: string;
  /** Explains in the trace's output why ovn-trace runs again. */
  readonly note: string;
}

/**
 * Continues a trace from its last router to the next one. ovn-trace stops at the ARP request, before source NAT, so
 * this function applies the NAT rule. Returns null if no router would reply, or if the packet's addresses have already
 * been translated, so that `packet` no longer has the current ones.
 * @param traversals the packet's path so far, with one entry for each switch or router
 */
export function continueToNextRouter(
  network: LogicalNetwork,
  packet: PacketHeaders,
  traversals: readonly DatapathTraversal[],
): TraceContinuation | null {
  const lastTraversal = traversals.at(-1);
  const nextHop =
    lastTraversal && findNextHopRouter(network, indexPortsByName(network), lastTraversal, packet.destination);
  // An action such as `ct_snat(…)`, `ct_dnat(…)` or `ct_lb_mark(…)` has changed the addresses.
  const isTranslated = traversals.some(({ flows }) =>
    flows.some(({ actions }) => /^ct_([sd]nat|lb)\w*\(/m.test(actions)),
  );
  if (!lastTraversal || !nextHop || isTranslated) return null;
  const { outPort, switchPort, nextRouterPort } = nextHop;
  const snatRule = findSnatRule(outPort.owner, packet.source);
  // An imitation of the flow that would have applied the rule. In the traversal, it takes the place of the last flow,
  // which sends the ARP request.
  const snatFlow = snatRule && {
    stage: 'lr_out_snat',
    priority: 0,
    match: `ip.src == ${snatRule.logicalIp} `,
    actions: `ct_snat(${snatRule.externalIp});`,
  };
  const outPortNames = [outPort.port.name];
  return {
    traversal: {
      ...lastTraversal,
      flows: [...lastTraversal.flows.slice(0, -1), ...(snatFlow ? [snatFlow] : [])],
      // Record that the packet has gone through the router's egress pipeline, and has left by this port.
      egressPipelinePorts: outPortNames,
      outputPorts: outPortNames,
    },
    packet: { ...packet, sourceMac: outPort.port.mac, source: snatRule?.externalIp ?? packet.source },
    inPort: switchPort.port.name,
    nextRouterMac: nextRouterPort.port.mac,
    note: "ovn-trace stops where a router asks for the MAC address of another. Quorate applies the first one's source NAT, and goes on",
  };
}

/** Finds the source NAT rule for an address. The longest prefix wins (ovn-northd(8), "Egress Table: SNAT"). */
function findSnatRule({ nat }: LogicalRouter, source: string) {
  // An address without a prefix length is a single host, and so is as specific as possible.
  const getPrefixLength = (cidr: string) => Number(cidr.split('/')[1] ?? 128);
  // Both other types, `snat` and `dnat_and_snat`, translate the source. `logicalIp` is the inner address or subnet.
  return nat
    .filter(({ type, logicalIp }) => type !== 'dnat' && subnetContains(logicalIp, source))
    .toSorted((a, b) => getPrefixLength(b.logicalIp) - getPrefixLength(a.logicalIp))[0];
}
