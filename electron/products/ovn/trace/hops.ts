import type { TunnelView } from '../../../../shared/model/lab-network.ts';
import { indexPortsByName, getPortTitle, type OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle, type LogicalNetwork } from '../../../../shared/network/network.ts';
import type { TraceHop } from '../../../../shared/network/trace.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { findDisabledCause, findDisabledRouterBehind, getRoutingDecision, listUnparsedRules } from './causes.ts';
import {
  explainRemoteLoadBalancer,
  locateGatewayChassis,
  stopAtMissingMappings,
  stopAtBrokenTunnels,
} from './chassis.ts';
import { emptyHopFields, finaliseHops, type HopDraft } from './draft.ts';
import { buildReceiverHop, buildSenderHop } from './end-hops.ts';
import type { PortsByName } from './endpoints.ts';
import { isPingReply, needsMacResolution, isTtlExpired, explainTraversal } from './explain-traversal.ts';
import { findNextHopRouter } from './next-router.ts';
import { isDhcpRequest, getMulticastMac, type TraceProbe } from './probe.ts';
import type { DatapathTraversal, UnparsedFlow } from './trace-output.ts';

/** The reasons why ovn-trace's result may be wrong. */
interface TraceCaveats {
  /** The flows that ovn-trace could not parse, and has ignored. */
  readonly unparsed?: readonly UnparsedFlow[];
  /** Explains why the flows of a traversal may not be those of the real packet, or returns null. */
  readonly explainUncertainty?: (traversal: DatapathTraversal) => string | null;
}

/** Whether a port is a switch port without a peer. A port with a peer leads on to a router or switch. */
const isWorkloadPort = (ownedPort: OwnedPort | null): boolean =>
  ownedPort?.kind === 'switch' && ownedPort.port.peer === null;

/** What all hops of one trace are built from. */
interface TraceContext extends Required<TraceCaveats> {
  readonly network: LogicalNetwork;
  readonly ports: PortsByName;
  readonly probe: TraceProbe;
  /** Whether to judge by the logical flows alone. */
  readonly ignoresLabState: boolean;
}

/** A traversal with the ports by which the packet enters and leaves. `outPort` is null if it does not leave. */
interface TraversalWithPorts {
  readonly traversal: DatapathTraversal;
  readonly ingress: OwnedPort;
  readonly outPort: string | null;
}

/**
 * Converts ovn-trace's result into the hops that the user sees: the sender, one hop for each *traversal* (the packet's
 * way through one switch or router), and the receiver.
 * ovn-trace only knows the logical flows, so it delivers to unbound ports, and through dead gateways and tunnels. The
 * hops are therefore corrected with the lab's real state. Each hop starts as a draft, whose `stopsPacket` says whether
 * the packet ends there: true, false or `'maybe'`. At the end, the hops after the first stop are marked as not reached.
 * @param tunnels the state of the tunnels, or null to ignore the lab's state and judge by the logical flows alone
 * @param probe the packet
 * @param traversals empty if the sender cannot resolve its next hop
 */
export function buildTraceHops(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[] | null,
  probe: TraceProbe,
  traversals: readonly DatapathTraversal[],
  { unparsed = [], explainUncertainty = () => null }: TraceCaveats = {},
): readonly TraceHop[] {
  const ports = indexPortsByName(network);
  const ignoresLabState = tunnels === null;
  const isMulticast = getMulticastMac(probe.sender.owner, probe.destination) !== null;
  const applyLabStateAndFinalise = (allDrafts: readonly HopDraft[]) =>
    finaliseHops(
      ignoresLabState ? allDrafts : stopAtMissingMappings(network, stopAtBrokenTunnels(network, tunnels, allDrafts)),
    );
  const context: TraceContext = { network, ports, probe, ignoresLabState, unparsed, explainUncertainty };
  let drafts = buildFirstHops(context);
  let lastExitPort: OwnedPort | null = null;
  for (const [index, traversal] of traversals.entries()) {
    const ingress = ports.get(traversal.inPort);
    if (ingress === undefined) continue;
    const outPort = chooseOutPort(traversal, probe, /* isLast */ index === traversals.length - 1);
    const traversalsSoFar = traversals.slice(0, index + 1);
    const { hop, followingHops } = buildCorrectedHop(context, { traversal, ingress, outPort }, traversalsSoFar, drafts);
    // A broadcast ends at the switch that floods it.
    if (isMulticast && outPort !== null) return finaliseHops([...drafts, toFloodHop(ports, probe, traversal, hop)]);
    drafts.push(hop);
    // ovn-trace has stopped at a router's ARP request, and the rest of the way was worked out without it.
    if (followingHops.length > 0) return applyLabStateAndFinalise([...drafts, ...followingHops]);
    if (isTtlExpired(traversal)) drafts = collapseLoop(drafts);
    lastExitPort = ports.get(outPort ?? traversal.egressPipelinePorts.at(-1) ?? '') ?? null;
    const hasReachedReceiver = findReceiverOutput(traversal, probe) !== undefined && isWorkloadPort(lastExitPort);
    if (hasReachedReceiver) break;
  }
  return applyLabStateAndFinalise(endAtReceiver(context, drafts, lastExitPort));
}

/**
 * Builds the sender's hop. If the sender finds no MAC address for its next hop, the packet then stops at its switch.
 */
function buildFirstHops({ ports, probe, ignoresLabState }: TraceContext): HopDraft[] {
  const senderHop = buildSenderHop(ports, probe, ignoresLabState);
  if (!('missingReason' in probe.nextHop)) return [senderHop];
  const { owner, port } = probe.sender;
  return [
    senderHop,
    {
      ...emptyHopFields,
      kind: 'switch',
      id: owner.id,
      name: getRowTitle(owner),
      inPort: port.name,
      text: probe.nextHop.missingReason,
      stopsPacket: true,
    },
  ];
}

/** Returns the name of the receiver's port if the packet leaves by it, alone or among others. */
const findReceiverOutput = ({ outputPorts }: DatapathTraversal, { receiver }: TraceProbe): string | undefined =>
  outputPorts.find((name) => name === receiver?.port.name);

/** Chooses the port by which the packet leaves a switch or router. Of a flood's ports, it prefers the receiver's. */
function chooseOutPort(traversal: DatapathTraversal, probe: TraceProbe, isLast: boolean): string | null {
  // A packet for a NAT address of the router itself has no output, although another traversal follows: it enters the
  // router again by the port of its last egress pipeline.
  const reentryPort = isLast ? null : (traversal.egressPipelinePorts.at(-1) ?? null);
  return findReceiverOutput(traversal, probe) ?? traversal.outputPorts.at(-1) ?? reentryPort;
}

/**
 * Builds the hop of a traversal, and corrects it with what the flows do not show. The first of these that applies gives
 * the hop its text:
 * 1. The router only waits for an ARP response. There may then be `followingHops`, see {@link continuePastRouter}.
 * 2. The flows may not be those of the real packet.
 * 3. A disabled port or router has stopped the packet.
 * 4. The gateway's chassis cannot handle the packet.
 * @param traversalsSoFar all traversals up to and including this one
 */
function buildCorrectedHop(
  { network, ports, probe, ignoresLabState, unparsed, explainUncertainty }: TraceContext,
  { traversal, ingress, outPort }: TraversalWithPorts,
  traversalsSoFar: readonly DatapathTraversal[],
  earlierHops: readonly HopDraft[],
): { readonly hop: HopDraft; readonly followingHops: readonly HopDraft[] } {
  const disabledCauseName =
    outPort === null && 'mac' in probe.nextHop
      ? findDisabledCause(ports, traversalsSoFar, { mac: probe.nextHop.mac, ip: probe.destination })
      : null;
  const unparsedRules = listUnparsedRules(network, ingress, unparsed);
  const currentNode = ignoresLabState ? null : (earlierHops.findLast(({ node }) => node !== null)?.node ?? null);
  const uncertainty = explainUncertainty(traversal) ?? explainRemoteLoadBalancer(ingress, traversal, currentNode);
  const { node, fault } = locateGatewayChassis(ingress, traversal);
  const gatewayFault = ignoresLabState ? null : fault;
  const isStoppedOnlyByArp = disabledCauseName === null && gatewayFault === null && needsMacResolution(traversal);
  const continuation = isStoppedOnlyByArp
    ? continuePastRouter(network, ports, traversal, probe, ignoresLabState)
    : null;
  // The corrections are in reverse order of the list above, since a later one overrides an earlier one.
  const hop: HopDraft = {
    ...buildTraversalHop(network, ports, traversal, ingress, outPort),
    node,
    ...(gatewayFault === null ? {} : { text: gatewayFault, stopsPacket: true }),
    ...(disabledCauseName === null ? {} : { text: `${getPortTitle(ports, disabledCauseName)} is disabled` }),
    ...(uncertainty === null ? {} : { text: uncertainty, stopsPacket: 'maybe' }),
    ...(unparsedRules.length === 0 ? {} : { unparsed: unparsedRules }),
    ...continuation?.routerHopChanges,
  };
  return { hop, followingHops: continuation?.followingHops ?? [] };
}

/**
 * Corrects the last hop, and appends the receiver: the workload that the packet has reached, or else the one that it
 * was sent to.
 */
function endAtReceiver(
  context: TraceContext,
  drafts: readonly HopDraft[],
  lastExitPort: OwnedPort | null,
): readonly HopDraft[] {
  const { probe, ignoresLabState } = context;
  const receiver = isWorkloadPort(lastExitPort) ? lastExitPort : probe.receiver;
  const leavesToReceiver = lastExitPort === receiver;
  return [
    ...drafts.slice(0, -1),
    ...drafts.slice(-1).map((lastDraft) => correctLastHop(context, lastDraft, leavesToReceiver)),
    ...(receiver?.kind === 'switch' ? [buildReceiverHop(receiver.port, probe, ignoresLabState)] : []),
  ];
}

/** Corrects a last hop that lets the packet pass, if the receiver may not exist or the hop's exit is a dead end. */
function correctLastHop(
  { ports, probe, ignoresLabState }: TraceContext,
  hop: HopDraft,
  leavesToReceiver: boolean,
): HopDraft {
  if (hop.stopsPacket !== false) return hop;
  // No port has the destination address, so the trace has assumed a host that OVN does not know.
  const isReceiverGuessed = 'mac' in probe.nextHop && probe.nextHop.isGuessed === true && !probe.isReply;
  if (isReceiverGuessed && !ignoresLabState) {
    const text = `No port has ${probe.destination}. The packet only goes on if a host that OVN does not know has that address`;
    return { ...hop, text, stopsPacket: 'maybe' };
  }
  if (hop.outPort === null || leavesToReceiver) return hop;
  const router = findDisabledRouterBehind(ports, hop.outPort);
  const text = router === null ? `${hop.outPort} is not connected to anything` : `${router} is disabled`;
  return { ...hop, text, stopsPacket: true };
}

/**
 * Turns a switch's hop into the final hop of a broadcast, which the switch floods to many ports, or replies to itself.
 */
function toFloodHop(
  ports: PortsByName,
  probe: TraceProbe,
  { outputPorts }: DatapathTraversal,
  hop: HopDraft,
): HopDraft {
  const names = outputPorts.map((name) => getPortTitle(ports, name));
  const shownNames = names.length <= 4 ? names : [...names.slice(0, 3), `${names.length - 3} others`];
  let finalFields: Partial<HopDraft>;
  if (outputPorts.includes(probe.sender.port.name)) finalFields = { text: 'OVN answers the packet itself' };
  else if (isDhcpRequest(probe))
    finalFields = {
      text: `OVN gives no address, and floods it to ${formatList(shownNames)}. One of these would have to answer`,
      stopsPacket: 'maybe',
    };
  else finalFields = { text: `Floods it to ${formatList(shownNames)}` };
  return { ...hop, ...finalFields, outPort: null };
}

/**
 * Continues a trace that ovn-trace has ended because a router sends an ARP request for its next hop. There are three
 * cases:
 * 1. The next switch has no port by which the packet could leave. The result is null: only hosts that OVN knows could
 *    respond there, and the router would already have their addresses.
 * 2. The next switch has ACLs, the next hop is another router, or an ARP response cannot be assumed. The router's hop
 *    is marked as uncertain.
 * 3. Otherwise, hops for the next switch and the receiver follow.
 */
function continuePastRouter(
  network: LogicalNetwork,
  ports: PortsByName,
  traversal: DatapathTraversal,
  probe: TraceProbe,
  ignoresLabState: boolean,
) {
  const { outPort: routerOutPort = '', nextHopIp: nextHopAddress } = getRoutingDecision(traversal, probe.destination);
  const switchSidePort = [...ports.values()].find(({ port }) => port.peer === routerOutPort);
  const nextSwitch = switchSidePort?.kind === 'switch' ? switchSidePort.owner : undefined;
  const isReplyToNextSwitch =
    probe.isReply === true && probe.receiver?.kind === 'switch' && probe.receiver.owner === nextSwitch;
  // A reply leaves by the port of the original sender, and any other packet by the port that accepts unknown addresses.
  const exitPort = nextSwitch?.ports.find((one) =>
    isReplyToNextSwitch ? one === probe.receiver?.port : one.addresses.includes('unknown'),
  );
  if (switchSidePort === undefined || nextSwitch === undefined || exitPort === undefined) return null;
  const arpText = `Routes it to ${getPortTitle(ports, routerOutPort)}, and asks for the MAC address of ${nextHopAddress}`;
  const isNextHopARouter = findNextHopRouter(network, ports, traversal, probe.destination) !== null;
  // The original sender exists, so it will respond to ARP for its own address.
  const isArpResponseAssumed = ignoresLabState || (isReplyToNextSwitch && nextHopAddress === probe.destination);
  if (isNextHopARouter || nextSwitch.acls.length > 0 || !isArpResponseAssumed)
    return {
      routerHopChanges: {
        text: `${arpText}. The packet only goes on if that host answers`,
        stopsPacket: 'maybe',
      } as const,
      followingHops: [],
    };
  const switchHop = {
    ...emptyHopFields,
    kind: 'switch',
    id: nextSwitch.id,
    name: getRowTitle(nextSwitch),
    inPort: switchSidePort.port.name,
    outPort: exitPort.name,
  } as const;
  return {
    routerHopChanges: { text: arpText, outPort: routerOutPort, stopsPacket: false },
    followingHops: [
      { ...switchHop, text: 'Has no ACLs', stopsPacket: false },
      buildReceiverHop(exitPort, probe, ignoresLabState),
    ],
  };
}

/** Removes the repeated rounds of a routing loop, for a packet whose TTL has expired at the last hop. */
function collapseLoop(drafts: readonly HopDraft[]): HopDraft[] {
  const lastDraft = drafts.at(-1);
  if (lastDraft === undefined) return [];
  // The hops that the packet entered by the same port as the last hop: one for each round.
  const visitIndexes = drafts.flatMap(({ inPort }, index) => (inPort === lastDraft.inPort ? index : []));
  if (visitIndexes.length === 1) return drafts.with(-1, { ...lastDraft, text: 'The TTL runs out' });
  const idsInLoop = new Set(drafts.slice(visitIndexes.at(-2)).map(({ id }) => id));
  const routers = drafts.filter(({ id, kind }) => kind === 'router' && idsInLoop.has(id));
  const names = [...new Map(routers.map(({ id, name }) => [id, name])).values()];
  const loopLocation =
    names.length === 1 ? `at ${lastDraft.name}` : `between ${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
  return [...drafts.slice(0, visitIndexes[1]), { ...lastDraft, text: `Loop ${loopLocation}, until the TTL runs out` }];
}

/** Builds the hop for one traversal of a switch or router, from its flows alone. */
function buildTraversalHop(
  network: LogicalNetwork,
  ports: PortsByName,
  traversal: DatapathTraversal,
  ingress: OwnedPort,
  outPort: string | null,
): HopDraft {
  const { kind, owner } = ingress;
  const hop = {
    ...explainTraversal(network, ingress, traversal, outPort, (name) => getPortTitle(ports, name)),
    kind,
    id: owner.id,
    name: getRowTitle(owner),
    inPort: traversal.inPort,
    outPort,
    node: null,
    stopsPacket: outPort === null,
  };
  return kind === 'router' && isPingReply(traversal) ? { ...hop, text: 'Answers the ping', stopsPacket: false } : hop;
}
