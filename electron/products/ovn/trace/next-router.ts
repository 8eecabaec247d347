import { indexPortsByName } from '../../../../shared/network/graph.ts';
import type { LogicalNetwork, LogicalRouter } from '../../../../shared/network/network.ts';
import { isInSubnet } from '../../../lib/ip.ts';
import { getRoutingDecision } from './causes.ts';
import { listPortIps, listConnectedRouterPorts, listVirtualAddresses, type PortsByName } from './endpoints.ts';
import { needsMacResolution } from './explain-passage.ts';
import type { PacketHeaders } from './probe.ts';
import type { DatapathTraversal } from './trace-output.ts';

/**
 * Finds the other router that would respond if a router sent an ARP request for its next hop, e.g. for a floating
 * address of another project. Returns null if there is none. In the result, `own` is the first router's outgoing port,
 * `link` is the switch port connected to it, and `next` is the other router's port on that switch.
 * @param passage the flows that a traced packet has matched in the first router
 */
export function findNextHopRouter(
  network: LogicalNetwork,
  ports: PortsByName,
  passage: DatapathTraversal,
  destination: string,
) {
  const { out, address } = getRoutingDecision(passage, destination);
  const link = [...ports.values()].find(({ port }) => port.peer === out);
  const outPort = ports.get(out ?? '');
  if (!needsMacResolution(passage) || link?.kind !== 'switch' || outPort?.kind !== 'router') return null;
  const next = listConnectedRouterPorts(ports, link.owner)
    .filter(({ owner, port }) => owner !== outPort.owner && owner.enabled && port.enabled)
    .find((one) =>
      [...listPortIps(one), ...listVirtualAddresses(network, one.owner)].some((ip) => isInSubnet(ip, address)),
    );
  return next === undefined ? null : { own: outPort, link, next };
}

/**
 * How a traced packet continues from the last passage (its path through one switch or router), once that router has
 * learnt the MAC address of the next router. `note` explains in the trace's output why ovn-trace runs again.
 */
export interface TraceContinuation {
  /** The last passage, completed up to its output. */
  readonly passage: DatapathTraversal;
  readonly packet: PacketHeaders;
  /**
   * The port by which the packet enters the switch between the routers. `mac` is the MAC address of the second router.
   */
  readonly inPort: string;
  readonly mac: string;
  readonly note: string;
}

/**
 * Continues a trace to the next router. ovn-trace stops at the ARP request, before source NAT, so that is applied here.
 * Returns null if no router would reply, or if the packet's addresses have already been translated.
 */
export function continueToNextRouter(
  network: LogicalNetwork,
  packet: PacketHeaders,
  passages: readonly DatapathTraversal[],
): TraceContinuation | null {
  const lastPassage = passages.at(-1);
  const nextHop = lastPassage && findNextHopRouter(network, indexPortsByName(network), lastPassage, packet.destination);
  // An action such as `ct_snat(…)`, `ct_dnat(…)` or `ct_lb_mark(…)` has changed the addresses.
  const isTranslated = passages.some(({ flows }) =>
    flows.some(({ actions }) => /^ct_([sd]nat|lb)\w*\(/m.test(actions)),
  );
  if (!lastPassage || !nextHop || isTranslated) return null;
  const { own: outPort, link, next: nextRouterPort } = nextHop;
  const snatRule = findSnatRule(outPort.owner, packet.source);
  // An imitation of the flow that would have applied the rule. It replaces the last flow, which sends the ARP request.
  const snatFlow = snatRule && {
    stage: 'lr_out_snat',
    priority: 0,
    match: `ip.src == ${snatRule.logicalIp} `,
    actions: `ct_snat(${snatRule.externalIp});`,
  };
  const outPortNames = [outPort.port.name];
  return {
    passage: {
      ...lastPassage,
      flows: [...lastPassage.flows.slice(0, -1), ...(snatFlow ? [snatFlow] : [])],
      egress: outPortNames,
      outputs: outPortNames,
    },
    packet: { ...packet, sourceMac: outPort.port.mac, source: snatRule?.externalIp ?? packet.source },
    inPort: link.port.name,
    mac: nextRouterPort.port.mac,
    note: "ovn-trace stops where a router asks for the MAC address of another. Quorate applies the first one's source NAT, and goes on",
  };
}

/** Finds the source NAT rule for an address. The longest prefix wins (ovn-northd(8), "Egress Table: SNAT"). */
function findSnatRule({ nat }: LogicalRouter, source: string) {
  // An address without a prefix length is a single host, and so is as specific as possible.
  const getPrefixLength = (cidr: string) => Number(cidr.split('/')[1] ?? 128);
  return nat
    .filter(({ type, logicalIp }) => type !== 'dnat' && isInSubnet(logicalIp, source))
    .toSorted((a, b) => getPrefixLength(b.logicalIp) - getPrefixLength(a.logicalIp))[0];
}
