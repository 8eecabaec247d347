import { indexPortsByName } from '../../../../shared/network/graph.ts';
import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import type { PacketTrace } from '../../../../shared/network/trace.ts';
import { subnetContains, parseEndpoint } from '../../../lib/ip.ts';
import { continueToNextRouter } from './next-router.ts';
import { formatMicroflow, type PacketHeaders, type TraceProbe } from './probe.ts';
import { parseOvnTrace, type MatchedFlow, type DatapathTraversal } from './trace-output.ts';

type Simulation = NonNullable<PacketTrace['simulation']>;

/** Runs ovn-trace with these arguments. */
export type OvnTrace = (args: readonly string[]) => Promise<Simulation>;

/**
 * The path of a packet through the logical flows. A *passage* is its way through one switch or router, and `simulation`
 * has ovn-trace's raw output. There is neither if the workload would not send the packet.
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
  readonly passageIndex: number;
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

/** Follows a packet with ovn-trace, running it again wherever it stops short of what OVN would really do. */
export async function simulatePacket(
  network: LogicalNetwork,
  probe: TraceProbe,
  ovnTrace: OvnTrace,
  findMissingTranslation: (packet: PacketHeaders, passages: readonly DatapathTraversal[]) => MissingTranslation | null,
): Promise<SimulatedPath> {
  const args = buildInitialTraceArgs(probe);
  if (args === null) return { traversals: [], simulation: null };
  const options = buildTraceOptions(probe);
  let packet: PacketHeaders = probe;
  let simulation = await ovnTrace(args);
  let passages = parseOvnTrace(simulation.output);
  for (let runs = 1; runs < maxRuns; runs += 1) {
    // First case: ovn-trace has stopped where a router sends an ARP request for another router.
    const continuation = continueToNextRouter(network, packet, passages);
    if (continuation !== null) {
      packet = continuation.packet;
      const nextRun = await ovnTrace([
        ...options,
        formatMicroflow(packet, continuation.inPort, continuation.nextRouterMac),
      ]);
      passages = [...passages.with(-1, continuation.traversal), ...parseOvnTrace(nextRun.output)];
      simulation = appendTraceRun(simulation, continuation.note, nextRun);
      continue;
    }
    // Second case: ovn-trace has omitted an address translation. If neither case applies, the path is complete.
    const translation = findMissingTranslation(packet, passages);
    if (translation === null) break;
    const routerPassage = passages[translation.passageIndex];
    if (routerPassage === undefined) break;
    packet = translation.packet;
    const nextRun = await ovnTrace([...options, formatMicroflow(packet, routerPassage.inPort, translation.mac)]);
    const [resumedPassage = routerPassage, ...laterPassages] = parseOvnTrace(nextRun.output);
    passages = [
      ...passages.slice(0, translation.passageIndex),
      { ...resumedPassage, flows: [...translation.flows, ...resumedPassage.flows] },
      ...laterPassages,
    ];
    simulation = appendTraceRun(simulation, translation.note, nextRun);
  }
  return { traversals: passages, simulation };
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
  passages: readonly DatapathTraversal[],
): MissingTranslation | null {
  const flows = passages.flatMap((passage) => passage.flows);
  const ingress = indexPortsByName(network).get(passages.at(-1)?.inPort ?? '');
  const [, matchedDestination] = /ip[46]\.dst == ([\da-f.:]+)/.exec(flows.at(-1)?.match ?? '') ?? [];
  const hasStoppedAtUnsnat = flows.at(-1)?.stage === 'lr_in_unsnat';
  if (!hasStoppedAtUnsnat || ingress?.kind !== 'router' || matchedDestination === undefined) return null;
  const snatAddress = findSnatAddress(flows);
  // Builds the result for a packet that an emulated flow with these actions redirects to `endpoint`.
  const translateTo = (endpoint: string, actions: string) => {
    const { address: destination, port } = parseEndpoint(endpoint);
    const match = `ip.dst == ${matchedDestination} && ${sentPacket.protocol}.dst == ${sentPacket.port}`;
    // Priority 0 marks the flow as emulated.
    const flow: MatchedFlow = { stage: 'lr_in_dnat', priority: 0, match, actions };
    return {
      passageIndex: passages.length - 1,
      flows: [...(passages.at(-1)?.flows ?? []), flow],
      note: 'ovn-trace stops here in a gateway router. Quorate goes on with the translated destination',
      mac: ingress.port.mac,
      packet: { ...sentPacket, source: snatAddress ?? sentPacket.source, destination, port: port ?? sentPacket.port },
    };
  };
  // The router's load balancers come first, and are emulated with their first backend. Then come its DNAT rules.
  for (const { id, protocol, vips } of network.loadBalancers) {
    const isOnThisRouter = ingress.owner.loadBalancers.includes(id);
    if (!isOnThisRouter) continue;
    for (const { vip, backends } of vips) {
      const { address: virtualAddress, port } = parseEndpoint(vip);
      const matchesPacket =
        subnetContains(virtualAddress, matchedDestination) &&
        (port === null || (port === sentPacket.port && protocol === sentPacket.protocol));
      if (matchesPacket && backends[0] !== undefined)
        return translateTo(backends[0], `ct_lb_mark(backends=${backends.join()});`);
    }
  }
  const rule = ingress.owner.nat.find(
    ({ type, externalIp }) => type !== 'snat' && subnetContains(externalIp, matchedDestination),
  );
  return rule === undefined ? null : translateTo(rule.logicalIp, `ct_dnat(${rule.logicalIp});`);
}
