import { indexPortsByName, type OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle, type LogicalNetwork } from '../../../../shared/network/network.ts';
import type { TraceHop } from '../../../../shared/network/trace.ts';
import { subnetContains, parseEndpoint } from '../../../lib/ip.ts';
import type { PortsByName } from './endpoints.ts';
import { getMulticastMac, resolveNextHop, type PacketHeaders, type TraceProbe } from './probe.ts';
import { findSnatAddress, type MissingTranslation } from './simulate.ts';
import type { DatapathTraversal } from './trace-output.ts';

/*
 * The return path of a traced packet. ovn-trace has no connection tracker: it has to be told that a packet belongs to a
 * connection, and does not undo NAT. So this module derives what the tracker would know from the forward path.
 *
 * Here, a *probe* is a packet to trace, with its sending port and next hop. A *traversal* is its way through one switch
 * or router, with the logical flows that it matches. An `OwnedPort` is a logical `port` together with its `owner`, the
 * switch or router that has it. A port's `peer` names the port of the switch or router that it is connected to, and is
 * null for the port of a workload.
 */

/** The forward path of a packet that was delivered. */
export interface ForwardPath {
  readonly probe: TraceProbe;
  /** The traversals, from ovn-trace's output. */
  readonly traversals: readonly DatapathTraversal[];
  /** The same path as the user sees it. */
  readonly hops: readonly TraceHop[];
}

/**
 * Builds the packet with which the receiver replies. Returns null if there is no reply to the sender alone, e.g. for a
 * broadcast.
 */
export function buildReplyProbe(network: LogicalNetwork, forwardPath: ForwardPath): TraceProbe | null {
  const { probe, hops } = forwardPath;
  const ports = indexPortsByName(network);
  // The receiver is a workload or a router. Either way, its reply enters the last switch where the packet has left it.
  const lastSwitchHop = hops.findLast(({ kind }) => kind === 'switch');
  const replyPort = ports.get(lastSwitchHop?.outPort ?? '');
  if (replyPort?.kind !== 'switch' || replyPort.port === probe.sender.port) return null;
  const isMulticast = getMulticastMac(probe.sender.owner, probe.destination) !== null;
  const lastHop = hops.at(-1);
  const isReceiverRouter = lastHop?.kind === 'router' && ports.get(lastHop.inPort ?? '') !== undefined;
  const isReceiverWorkload = replyPort.port.peer === null;
  if (isMulticast || !(isReceiverWorkload || isReceiverRouter)) return null;
  const arrivedPacket = forwardPath.traversals.reduce<PacketHeaders>(
    (packet, traversal) => applyTranslations(packet, traversal, replyPort),
    probe,
  );
  // A router addresses its reply to the previous router on the path, if the last switch was entered from one.
  const routerNextHopMac = isReceiverRouter ? findPeerMac(ports, lastSwitchHop?.inPort ?? '') : null;
  return buildReplyFrom(network, replyPort, { probe, arrivedPacket }, routerNextHopMac);
}

/** Returns the MAC address of the port that the port with this name is connected to, or null. */
function findPeerMac(ports: PortsByName, portName: string): string | null {
  const peerName = ports.get(portName)?.port.peer ?? '';
  return ports.get(peerName)?.port.mac ?? null;
}

/**
 * Builds the reply that a workload would send if nothing translates the packet. Returns null if the packet is not for a
 * workload.
 */
export const predictReplyProbe = (network: LogicalNetwork, probe: TraceProbe): TraceProbe | null =>
  probe.receiver?.kind === 'switch'
    ? buildReplyFrom(network, probe.receiver, { probe, arrivedPacket: probe }, null)
    : null;

/**
 * Builds the reply that the port `from` sends.
 * @param probe the packet as it was sent
 * @param arrivedPacket the same packet as it arrived, after any translations
 * @param routerNextHopMac the MAC address to which a router sends its own reply; null for a workload
 */
function buildReplyFrom(
  network: LogicalNetwork,
  from: TraceProbe['sender'],
  { probe, arrivedPacket }: { readonly probe: TraceProbe; readonly arrivedPacket: PacketHeaders },
  routerNextHopMac: string | null,
): TraceProbe {
  const ports = indexPortsByName(network);
  const replyingRouterMac = ports.get(from.port.peer ?? '')?.port.mac;
  const originalDestinationMac = 'mac' in probe.nextHop ? probe.nextHop.mac : '';
  const reply = {
    protocol: probe.protocol,
    sourceMac: replyingRouterMac ?? from.port.mac ?? originalDestinationMac,
    source: arrivedPacket.destination,
    sourcePort: arrivedPacket.port ?? 0,
    destination: arrivedPacket.source,
    port: probe.protocol === 'icmp' ? null : arrivedPacket.sourcePort,
    isReply: true,
  } as const;
  // A reply on the sender's own switch goes straight to the sender's MAC address.
  const isNeighbour = from.owner === probe.sender.owner && reply.destination === probe.source;
  const mac = isNeighbour ? probe.sourceMac : routerNextHopMac;
  const replyNextHop = mac === null ? resolveNextHop(network, ports, from, reply) : { mac };
  return { ...reply, sender: from, receiver: { kind: 'switch', ...probe.sender }, nextHop: replyNextHop };
}

/**
 * Returns a packet as it leaves a switch or router, after NAT and load balancing.
 * @param receiver the port that the packet finally reached, which shows which backend a load balancer has picked
 */
function applyTranslations(packet: PacketHeaders, { flows }: DatapathTraversal, receiver: OwnedPort): PacketHeaders {
  const captureAll = (action: RegExp) => flows.flatMap(({ actions }) => action.exec(actions)?.[1] ?? []);
  // The actions are e.g. `ct_lb_mark(backends=10.0.0.1:80,10.0.0.2:80);`, `ct_dnat(10.0.0.5);`, or for stateless NAT
  // `ip4.dst = 10.0.0.5;` and `ip4.src = 172.16.0.5;`.
  const backends =
    captureAll(/^ct_lb\w*\(backends=([^;)]+)/m)
      .at(-1)
      ?.split(',')
      .map(parseEndpoint) ?? [];
  const receiverIps = receiver.kind === 'switch' ? receiver.port.ips : [];
  // Each of these IPs counts as a subnet of one address, so this tests equality, however the addresses are written.
  const isReceiverAddress = (address: string) => receiverIps.some((ip) => subnetContains(ip, address));
  const backend = backends.find(({ address }) => isReceiverAddress(address)) ?? backends[0];
  const dnatAddress = captureAll(/^(?:ct_dnat\w*\(|ip[46]\.dst = )([\da-f.:]+)[,);]/m).at(-1);
  return {
    ...packet,
    source: findSnatAddress(flows) ?? captureAll(/^ip[46]\.src = ([\da-f.:]+);/m).at(-1) ?? packet.source,
    destination: backend?.address ?? dnatAddress ?? packet.destination,
    port: backend?.port ?? packet.port,
  };
}

/**
 * Creates the function with which `simulatePacket` undoes source NAT for the reply. A router that has changed the
 * source on the forward path restores the earlier address as the reply's destination.
 * Each call undoes one NAT, and returns where and with which packet the trace resumes. It returns null if no NAT is
 * left, or if the reply does not enter that router by a port with a MAC address.
 */
export function createNatReversal(network: LogicalNetwork, forwardPath: ForwardPath) {
  const ports = indexPortsByName(network);
  const pendingNats = listSourceNats(ports, forwardPath);
  return (packet: PacketHeaders, replyTraversals: readonly DatapathTraversal[]): MissingTranslation | null => {
    // The reply meets the routers in reverse order, so each call undoes the last NAT that is left.
    const nat = pendingNats.pop();
    const routerIndex = replyTraversals.findIndex(({ inPort }) => ports.get(inPort)?.owner.id === nat?.routerId);
    const mac = ports.get(replyTraversals[routerIndex]?.inPort ?? '')?.port.mac;
    if (nat === undefined || mac === undefined || mac === null) return null;
    return {
      traversalIndex: routerIndex,
      flows: [{ stage: 'lr_in_unsnat', priority: 0, match: '', actions: `ct_dnat(${nat.sourceBefore});` }],
      packet: { ...packet, destination: nat.sourceBefore },
      mac,
      note: 'ovn-trace does not undo NAT. Quorate goes on with the address that the sender has',
    };
  };
}

/** A router's change of a packet's source address. */
interface SourceNat {
  readonly routerId: string;
  readonly sourceBefore: string;
  readonly sourceAfter: string;
}

/** Lists the source NATs of the forward path, in the order in which the packet has met them. */
function listSourceNats(ports: PortsByName, forwardPath: ForwardPath): SourceNat[] {
  const nats: SourceNat[] = [];
  for (const { inPort, flows } of forwardPath.traversals) {
    const sourceAfter = findSnatAddress(flows);
    const sourceBefore = nats.at(-1)?.sourceAfter ?? forwardPath.probe.source;
    if (sourceAfter !== undefined)
      nats.push({ routerId: ports.get(inPort)?.owner.id ?? '', sourceBefore, sourceAfter });
  }
  return nats;
}

/**
 * Returns a check for each traversal of a switch by the reply. The check explains why ovn-trace may be wrong about that
 * traversal, and returns null if there is no such doubt. There are two cases:
 * 1. The switch tracks the reply, although a stateless ACL has let the original packet pass untracked.
 * 2. An earlier router restores the reply's source address, and the switch's ACLs would see that address.
 */
export function createReplyUncertaintyCheck(
  network: LogicalNetwork,
  forwardPath: ForwardPath,
  replyTraversals: readonly DatapathTraversal[],
) {
  const ports = indexPortsByName(network);
  const matchedRowIds = new Set(forwardPath.hops.flatMap((hop) => hop.matched));
  const statelessAcls = network.acls.filter(({ id, action }) => action === 'allow-stateless' && matchedRowIds.has(id));
  const dnatIngressPorts = listDnatIngressPorts(ports, forwardPath.traversals);
  return (traversal: DatapathTraversal): string | null => {
    const ingress = ports.get(traversal.inPort);
    if (ingress?.kind !== 'switch') return null;
    // `ct.rpl` matches a packet that the connection tracker knows as a reply.
    const isTracked = traversal.flows.some(({ match }) => / ct\.rpl|^ct\.rpl/.test(match));
    if (isTracked && statelessAcls.some(({ id }) => ingress.owner.acls.includes(id)))
      return 'An ACL has let the packet pass without connection tracking, so its answer may count as new or invalid here';
    const earlierOwners = replyTraversals
      .slice(0, replyTraversals.indexOf(traversal))
      .map(({ inPort }) => ports.get(inPort)?.owner);
    const earlierDnatRouterPort = dnatIngressPorts.find(
      (one) => one.kind === 'router' && earlierOwners.includes(one.owner),
    );
    return earlierDnatRouterPort !== undefined && !isTracked && ingress.owner.acls.length > 0
      ? `Its ACLs see the source that ${getRowTitle(earlierDnatRouterPort.owner)} gives back to the answer, which ovn-trace does not know`
      : null;
  };
}

/**
 * Returns the ingress port of each switch or router that has changed the destination through the connection tracker.
 */
const listDnatIngressPorts = (ports: PortsByName, traversals: readonly DatapathTraversal[]): readonly OwnedPort[] =>
  traversals
    .filter(({ flows }) => flows.some(({ actions }) => /^ct_(dnat\w*\([\da-f]|lb\w*\(backends)/m.test(actions)))
    .flatMap(({ inPort }) => ports.get(inPort) ?? []);

/**
 * Marks a reply as dropped unless it passes every switch and router that has translated the packet's destination,
 * because the sender expects the reply from the address that it sent to.
 */
export function checkReplyPassesNat(
  network: LogicalNetwork,
  forwardPath: ForwardPath,
  hops: readonly TraceHop[],
): readonly TraceHop[] {
  const bypassedDnatPort = listDnatIngressPorts(indexPortsByName(network), forwardPath.traversals).find(
    ({ owner }) => !hops.some(({ id }) => id === owner.id),
  );
  const lastHop = hops.at(-1);
  if (bypassedDnatPort === undefined || lastHop?.state !== 'passed') return hops;
  const text = `The answer has not passed ${getRowTitle(bypassedDnatPort.owner)}, so it does not come from ${forwardPath.probe.destination}`;
  return hops.with(-1, { ...lastHop, state: 'dropped', text });
}
