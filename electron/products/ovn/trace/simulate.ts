import { indexPortsByName } from '../../../../shared/network/graph.ts';
import type { LogicalNetwork, LogicalRouter } from '../../../../shared/network/network.ts';
import type { PacketTrace } from '../../../../shared/network/trace.ts';
import { subnetContains, parseEndpoint } from '../../../lib/ip.ts';
import { continueToNextRouter } from './next-router.ts';
import { formatMicroflow, type PacketHeaders, type TraceProbe } from './probe.ts';
import { parseOvnTrace, type MatchedFlow, type DatapathTraversal } from './trace-output.ts';

type Simulation = NonNullable<PacketTrace['simulation']>;

/** Runs ovn-trace with these arguments. */
export type OvnTrace = (args: readonly string[]) => Promise<Simulation>;

/**
 * The path of a packet through the logical flows. A *traversal* is its way through one switch or router, and
 * `simulation` has ovn-trace's raw output. There is neither if the workload would not send the packet.
 */
export interface SimulatedPath {
  readonly traversals: readonly DatapathTraversal[];
  readonly simulation: Simulation | null;
}

/**
 * An address translation that ovn-trace does not make. The trace resumes with the translated packet entering the
 * translating router again.
 */
export interface MissingTranslation {
  /** The index of the traversal through the translating router. */
  readonly traversalIndex: number;
  /** The flows that the packet has matched in that router so far. */
  readonly flows: readonly MatchedFlow[];
  readonly packet: PacketHeaders;
  /** The MAC address of the port by which the packet enters the router. */
  readonly mac: string;
  /** Why ovn-trace runs again, for the combined output. */
  readonly note: string;
}

/**
 * Returns the options of ovn-trace for a packet. ovn-trace takes one `--ct` for each lookup in the connection tracker,
 * and assumes an established connection when they run out.
 */
const buildTraceOptions = ({ isReply }: PacketHeaders) => [
  '--no-friendly-names',
  ...Array.from({ length: 16 }, () => `--ct=${isReply ? 'est,rpl' : 'new'}`),
];

/** Returns the arguments of ovn-trace for a packet at its sender, or null if the sender has no next hop for it. */
export const buildInitialTraceArgs = (probe: TraceProbe): readonly string[] | null =>
  'missingReason' in probe.nextHop
    ? null
    : [...buildTraceOptions(probe), formatMicroflow(probe, probe.sender.port.name, probe.nextHop.mac)];

/** The maximum number of runs of ovn-trace for one packet. It ends a loop between translating routers. */
const maxRuns = 5;

/**
 * Follows a packet with ovn-trace. Wherever that stops short of what OVN would really do, it runs ovn-trace again from
 * that point, and joins the results.
 * @param probe the packet, with the port that sends it
 * @param findMissingTranslation returns an address translation that the path so far lacks, as
 *   {@link emulateGatewayDnat} does
 */
export async function simulatePacket(
  network: LogicalNetwork,
  probe: TraceProbe,
  ovnTrace: OvnTrace,
  findMissingTranslation: (
    packet: PacketHeaders,
    traversals: readonly DatapathTraversal[],
  ) => MissingTranslation | null,
): Promise<SimulatedPath> {
  const args = buildInitialTraceArgs(probe);
  if (args === null) return { traversals: [], simulation: null };
  const options = buildTraceOptions(probe);
  let packet: PacketHeaders = probe;
  let simulation = await ovnTrace(args);
  let traversals = parseOvnTrace(simulation.output);
  for (let runs = 1; runs < maxRuns; runs += 1) {
    // First case: ovn-trace has stopped where a router sends an ARP request for another router.
    const continuation = continueToNextRouter(network, packet, traversals);
    if (continuation !== null) {
      packet = continuation.packet;
      const nextRun = await ovnTrace([
        ...options,
        formatMicroflow(packet, continuation.inPort, continuation.nextRouterMac),
      ]);
      traversals = [...traversals.with(-1, continuation.traversal), ...parseOvnTrace(nextRun.output)];
      simulation = appendTraceRun(simulation, continuation.note, nextRun);
      continue;
    }
    // Second case: ovn-trace has omitted an address translation. If neither case applies, the path is complete.
    const translation = findMissingTranslation(packet, traversals);
    if (translation === null) break;
    const routerTraversal = traversals[translation.traversalIndex];
    if (routerTraversal === undefined) break;
    packet = translation.packet;
    const nextRun = await ovnTrace([...options, formatMicroflow(packet, routerTraversal.inPort, translation.mac)]);
    // The new run replaces the path from that router on. The router's traversal gets the flows of both runs.
    const [resumedTraversal = routerTraversal, ...laterTraversals] = parseOvnTrace(nextRun.output);
    traversals = [
      ...traversals.slice(0, translation.traversalIndex),
      { ...resumedTraversal, flows: [...translation.flows, ...resumedTraversal.flows] },
      ...laterTraversals,
    ];
    simulation = appendTraceRun(simulation, translation.note, nextRun);
  }
  return { traversals, simulation };
}

/** Appends the output of a further run of ovn-trace to that of the first, separated by a note. */
export const appendTraceRun = (first: Simulation, note: string, next: Simulation): Simulation => ({
  ...first,
  output: `${first.output}\n# ${note}:\n$ ${next.command}\n${next.output}`,
});

/** Returns the last address to which these flows have translated the source of a packet. */
export const findSnatAddress = (flows: readonly MatchedFlow[]): string | undefined =>
  flows.flatMap(({ actions }) => /^ct_snat\w*\(([\da-f.:]+)[,)]/m.exec(actions)?.[1] ?? []).at(-1);

/**
 * Emulates the stage at which a gateway router translates the destination. Such a router first checks each packet
 * against its NAT addresses, with a `ct_snat;` in the stage `lr_in_unsnat`. ovn-trace 25.03 stops there, but a real
 * packet goes on to the load balancers and DNAT rules.
 * @returns null if the trace ended elsewhere, or nothing translates the packet
 */
export function emulateGatewayDnat(
  network: LogicalNetwork,
  sentPacket: PacketHeaders,
  traversals: readonly DatapathTraversal[],
): MissingTranslation | null {
  const flows = traversals.flatMap((traversal) => traversal.flows);
  const ingress = indexPortsByName(network).get(traversals.at(-1)?.inPort ?? '');
  const [, matchedDestination] = /ip[46]\.dst == ([\da-f.:]+)/.exec(flows.at(-1)?.match ?? '') ?? [];
  const hasStoppedAtUnsnat = flows.at(-1)?.stage === 'lr_in_unsnat';
  if (!hasStoppedAtUnsnat || ingress?.kind !== 'router' || matchedDestination === undefined) return null;
  const target = findDnatTarget(network, ingress.owner, matchedDestination, sentPacket);
  if (target === null) return null;
  const { address: destination, port } = parseEndpoint(target.endpoint);
  const match = `ip.dst == ${matchedDestination} && ${sentPacket.protocol}.dst == ${sentPacket.port}`;
  // Priority 0 marks the flow as emulated.
  const flow: MatchedFlow = { stage: 'lr_in_dnat', priority: 0, match, actions: target.actions };
  // An earlier router may have translated the source.
  const source = findSnatAddress(flows) ?? sentPacket.source;
  return {
    traversalIndex: traversals.length - 1,
    flows: [...(traversals.at(-1)?.flows ?? []), flow],
    note: 'ovn-trace stops here in a gateway router. Quorate goes on with the translated destination',
    mac: ingress.port.mac,
    packet: { ...sentPacket, source, destination, port: port ?? sentPacket.port },
  };
}

/**
 * Finds the `endpoint` (an address, perhaps with a port) to which a router redirects a packet for `destination`, and
 * the `actions` of the flow that would do so. The router's load balancers come first, and are emulated with their first
 * backend. Then come its DNAT rules. Returns null if none of them applies.
 */
function findDnatTarget(
  network: LogicalNetwork,
  router: LogicalRouter,
  destination: string,
  packet: PacketHeaders,
): { readonly endpoint: string; readonly actions: string } | null {
  // For an address without a prefix length, `subnetContains` tests equality, however an IPv6 address is spelt.
  const isDestination = (address: string) => subnetContains(address, destination);
  for (const { id, protocol, vips } of network.loadBalancers) {
    if (!router.loadBalancers.includes(id)) continue;
    for (const { vip, backends } of vips) {
      const { address, port } = parseEndpoint(vip);
      // A virtual address without a port applies to all ports and protocols.
      const matchesPort = port === null || (port === packet.port && protocol === packet.protocol);
      if (isDestination(address) && matchesPort && backends[0] !== undefined)
        return { endpoint: backends[0], actions: `ct_lb_mark(backends=${backends.join()});` };
    }
  }
  const rule = router.nat.find(({ type, externalIp }) => type !== 'snat' && isDestination(externalIp));
  return rule === undefined ? null : { endpoint: rule.logicalIp, actions: `ct_dnat(${rule.logicalIp});` };
}
