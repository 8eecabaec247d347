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
  /** Explains why the flows of a passage may not be those of the real packet, or returns null. */
  readonly explainUncertainty?: (passage: DatapathTraversal) => string | null;
}

/** Whether a port is a switch port without a peer. A port with a peer leads on to a router or switch. */
const isWorkloadPort = (ownedPort: OwnedPort | null): boolean =>
  ownedPort?.kind === 'switch' && ownedPort.port.peer === null;

/**
 * Converts ovn-trace's result into the hops that the user sees: the sender, one hop for each passage through a switch
 * or router, and the receiver.
 *
 * ovn-trace only knows the logical flows, so it delivers to unbound ports, and through dead gateways and tunnels. The
 * hops are therefore corrected with the lab's real state. Each hop starts as a draft, whose `stopsPacket` says whether
 * the packet ends there: true, false or `'maybe'`. At the end, the hops after the first stop are marked as not reached.
 * @param tunnels the state of the tunnels, or null to ignore the lab's state and judge by the logical flows alone
 * @param probe the packet
 * @param passages empty if the sender cannot resolve its next hop
 */
export function buildTraceHops(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[] | null,
  probe: TraceProbe,
  passages: readonly DatapathTraversal[],
  { unparsed = [], explainUncertainty = () => null }: TraceCaveats = {},
): readonly TraceHop[] {
  const ports = indexPortsByName(network);
  const ignoresLabState = tunnels === null;
  const isMulticast = getMulticastMac(probe.sender.owner, probe.destination) !== null;
  const applyLabStateAndFinalise = (allDrafts: readonly HopDraft[]) =>
    finaliseHops(
      ignoresLabState ? allDrafts : stopAtMissingMappings(network, stopAtBrokenTunnels(network, tunnels, allDrafts)),
    );
  let drafts = [buildSenderHop(ports, probe, ignoresLabState)];
  // The sender finds no MAC address for its next hop, so the packet stops at the sender's switch.
  if ('missingReason' in probe.nextHop) {
    const { owner, port } = probe.sender;
    drafts.push({
      ...emptyHopFields,
      kind: 'switch',
      id: owner.id,
      name: getRowTitle(owner),
      inPort: port.name,
      text: probe.nextHop.missingReason,
      stopsPacket: true,
    });
  }
  let lastExitPort: OwnedPort | null = null;
  for (const [index, passage] of passages.entries()) {
    const ingress = ports.get(passage.inPort);
    if (ingress === undefined) continue;
    const nextPassage = passages[index + 1];
    const destinationOutput = passage.outputPorts.find((name) => name === probe.receiver?.port.name);
    // If the packet is flooded, follow the output to its destination. A packet for a NAT address of the router itself
    // has no output: it enters the router again by the port of its last egress pipeline.
    const reentryPort = nextPassage === undefined ? null : (passage.egressPipelinePorts.at(-1) ?? null);
    const outPort = destinationOutput ?? passage.outputPorts.at(-1) ?? reentryPort;
    const disabledCauseName =
      outPort === null && 'mac' in probe.nextHop
        ? findDisabledCause(ports, passages.slice(0, index + 1), { mac: probe.nextHop.mac, ip: probe.destination })
        : null;
    const unparsedRules = listUnparsedRules(network, ingress, unparsed);
    const currentNode = ignoresLabState ? null : (drafts.findLast(({ node }) => node !== null)?.node ?? null);
    const uncertainty = explainUncertainty(passage) ?? explainRemoteLoadBalancer(ingress, passage, currentNode);
    const { node, fault } = locateGatewayChassis(ingress, passage);
    const gatewayFault = ignoresLabState ? null : fault;
    const isStoppedOnlyByArp = disabledCauseName === null && gatewayFault === null && needsMacResolution(passage);
    const continuation = isStoppedOnlyByArp
      ? continuePastRouter(network, ports, passage, probe, ignoresLabState)
      : null;
    // Of the corrections below, a later one overrides an earlier one.
    drafts.push({
      ...buildPassageHop(network, ports, passage, ingress, outPort),
      node,
      ...(gatewayFault === null ? {} : { text: gatewayFault, stopsPacket: true }),
      ...(disabledCauseName === null ? {} : { text: `${getPortTitle(ports, disabledCauseName)} is disabled` }),
      ...(uncertainty === null ? {} : { text: uncertainty, stopsPacket: 'maybe' }),
      ...(unparsedRules.length === 0 ? {} : { unparsed: unparsedRules }),
      ...continuation?.routerHopChanges,
    });
    // The trace ends early in two cases: a switch floods the packet, or the continuation already has the remaining
    // hops.
    if (isMulticast && outPort !== null)
      return finaliseHops([...drafts.slice(0, -1), ...buildFloodHop(ports, probe, passage, drafts)]);
    if (continuation !== null && continuation.followingHops.length > 0)
      return applyLabStateAndFinalise([...drafts, ...continuation.followingHops]);
    if (isTtlExpired(passage)) drafts = collapseLoop(drafts);
    lastExitPort = ports.get(outPort ?? passage.egressPipelinePorts.at(-1) ?? '') ?? null;
    // The packet has reached the workload that it was sent to.
    if (destinationOutput !== undefined && isWorkloadPort(lastExitPort)) break;
  }
  const destination = isWorkloadPort(lastExitPort) ? lastExitPort : probe.receiver;
  const lastDraft = drafts.at(-1);
  // The packet has left the last switch or router, but by a port that leads neither to a workload nor to another
  // passage.
  if (lastDraft?.stopsPacket === false && lastDraft.outPort !== null && lastExitPort !== destination) {
    const router = findDisabledRouterBehind(ports, lastDraft.outPort);
    const text = router === null ? `${lastDraft.outPort} is not connected to anything` : `${router} is disabled`;
    drafts[drafts.length - 1] = { ...lastDraft, text, stopsPacket: true };
  }
  // No port has the destination address, so the trace has assumed a host that OVN does not know.
  const isReceiverGuessed = 'mac' in probe.nextHop && probe.nextHop.isGuessed === true && !probe.isReply;
  if (isReceiverGuessed && !ignoresLabState && lastDraft?.stopsPacket === false) {
    const text = `No port has ${probe.destination}. The packet only goes on if a host that OVN does not know has that address`;
    drafts[drafts.length - 1] = { ...lastDraft, text, stopsPacket: 'maybe' };
  }
  if (destination?.kind === 'switch') drafts.push(buildReceiverHop(destination.port, probe, ignoresLabState));
  return applyLabStateAndFinalise(drafts);
}

/**
 * Turns the last draft into the final hop of a broadcast: a switch that floods the packet to many ports, or replies to
 * it itself. Returns a list with that one hop.
 */
function buildFloodHop(
  ports: PortsByName,
  probe: TraceProbe,
  { outputPorts }: DatapathTraversal,
  drafts: readonly HopDraft[],
): readonly HopDraft[] {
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
  return drafts.slice(-1).map((draft) => ({ ...draft, ...finalFields, outPort: null }));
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
  passage: DatapathTraversal,
  probe: TraceProbe,
  ignoresLabState: boolean,
) {
  const { outPort: routerOutPort = '', nextHopIp: nextHopAddress } = getRoutingDecision(passage, probe.destination);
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
  const isNextHopARouter = findNextHopRouter(network, ports, passage, probe.destination) !== null;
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

/** Builds the hop for one passage through a switch or router, from its flows alone. */
function buildPassageHop(
  network: LogicalNetwork,
  ports: PortsByName,
  passage: DatapathTraversal,
  ingress: OwnedPort,
  outPort: string | null,
): HopDraft {
  const { kind, owner } = ingress;
  const hop = {
    ...explainTraversal(network, ingress, passage, outPort, (name) => getPortTitle(ports, name)),
    kind,
    id: owner.id,
    name: getRowTitle(owner),
    inPort: passage.inPort,
    outPort,
    node: null,
    stopsPacket: outPort === null,
  };
  return kind === 'router' && isPingReply(passage) ? { ...hop, text: 'Answers the ping', stopsPacket: false } : hop;
}
