import type { TunnelView } from '../../../../shared/model/lab-network.ts';
import type { OwnedPort } from '../../../../shared/network/graph.ts';
import type { ChassisLocation, LogicalNetwork, RouterPort } from '../../../../shared/network/network.ts';
import type { HopDraft } from './draft.ts';
import type { MatchedFlow, DatapathTraversal } from './trace-output.ts';

/**
 * Finds the node on which a router handles a traced packet. A router normally works on every node. It is tied to one
 * chassis in two cases: the whole router is pinned to that chassis (`pinnedTo`), or the packet uses a gateway port.
 * @param ingress the port by which the packet enters, with the switch or router that owns it
 * @param traversal the flows that the packet has matched in that switch or router, according to ovn-trace
 * @returns the node of that chassis, and the fault that keeps it from handling the packet, if any. Both are null if the
 *   packet is tied to no chassis
 */
export function locateGatewayChassis(
  ingress: OwnedPort,
  traversal: DatapathTraversal,
): { readonly node: string | null; readonly fault: string | null } {
  if (ingress.kind === 'switch') return { node: null, fault: null };
  // ovn-trace names the gateway port of a packet that leaves OVN. For one that enters OVN, the flows show the port.
  const gatewayPortName = traversal.gatewayPort ?? findIngressGateway(traversal);
  const gatewayPort = ingress.owner.ports.find(({ name }) => name === gatewayPortName);
  const gatewayChassis = ingress.owner.pinnedTo ?? (gatewayPort === undefined ? null : findActiveChassis(gatewayPort));
  if (gatewayChassis === null)
    return {
      node: null,
      fault: gatewayPort === undefined ? null : `No chassis has claimed the gateway ${gatewayPort.name}`,
    };
  const chassisFault = `Its gateway chassis ${gatewayChassis.chassis} ${gatewayChassis.node === null ? 'does not exist' : 'does not run'}`;
  return { node: gatewayChassis.node, fault: gatewayChassis.runs ? null : chassisFault };
}

/**
 * Returns PORT if the match of a flow contains `is_chassis_resident("cr-PORT")`, not negated. Such a flow only applies
 * on the chassis that hosts the gateway port PORT. ovn-trace always treats this condition as true.
 */
const parseResidentGateway = (flow: MatchedFlow | undefined) =>
  /(?<!!)is_chassis_resident\("cr-(.*?)"\)/.exec(flow?.match ?? '')?.[1];

/**
 * Finds the gateway port by which a packet from outside OVN enters a router. It is named in the DNAT flow, or if there
 * is none, in the admission flow. Returns undefined if that flow names no gateway, as for a floating address that the
 * workload's own node serves.
 */
function findIngressGateway({ flows }: DatapathTraversal): string | undefined {
  const dnat = flows.find(({ stage, actions }) => stage === 'lr_in_dnat' && /^ct_dnat\w*\(/m.test(actions));
  return parseResidentGateway(dnat ?? flows.find(({ stage }) => stage === 'lr_in_admission'));
}

/**
 * Explains why a packet from inside OVN may miss a router's load balancer: the load balancer only exists on the
 * gateway's chassis, and another node routes the packet. Returns null if this does not apply.
 * @param routingNode the node that routes the packet, if that is known
 */
export function explainRemoteLoadBalancer(
  ingress: OwnedPort,
  { flows, inPort }: DatapathTraversal,
  routingNode: string | null,
): string | null {
  // The flow of a load balancer has `backends=` in its actions, and names a gateway port if it only applies there.
  const gatewayName = parseResidentGateway(flows.find(({ actions }) => actions.includes('backends=')));
  const gateway = ingress.kind === 'router' ? ingress.owner.ports.find((port) => port.name === gatewayName) : undefined;
  if (gateway === undefined) return null;
  const entersByGateway = gatewayName === inPort;
  if (entersByGateway) return null;
  const isRoutedOnGatewayChassis = routingNode !== null && routingNode === findActiveChassis(gateway)?.node;
  if (isRoutedOnGatewayChassis) return null;
  return `Its load balancer only exists on the chassis of its gateway${routingNode === null ? '' : `, not on ${routingNode}`}. Add it to the sender's switch`;
}

/**
 * Returns the chassis that carries the traffic of a gateway port. Normally this is the one that the Southbound records.
 * It has failed if its node does not run, or if BFD (the heartbeat between chassis) reports it as down. The first
 * healthy candidate is then returned: the nodes fail over at once, but the Southbound may have to elect a leader before
 * it can record that.
 */
function findActiveChassis({ activeOn: recordedChassis, gateways: candidates }: RouterPort): ChassisLocation | null {
  const hasFailed =
    recordedChassis?.runs === false ||
    candidates.some(({ chassis, bfd }) => chassis === recordedChassis?.chassis && bfd === 'down');
  if (!hasFailed) return recordedChassis;
  return candidates.find(({ runs, bfd }) => runs && bfd === 'up') ?? recordedChassis;
}

/**
 * Returns for each hop the tunnel through which the packet reaches it, with its ends in the packet's direction. A
 * tunnel is needed wherever the packet moves to another node, except across a switch with a localnet port, which uses
 * the physical network.
 */
function listTunnelsByHop(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[],
  hops: readonly Pick<HopDraft, 'id' | 'node'>[],
): readonly (TunnelView | null)[] {
  const localnetSwitchIds = new Set(
    network.switches.filter(({ ports }) => ports.some(({ type }) => type === 'localnet')).map(({ id }) => id),
  );
  // The node that the packet is on. It is null while that is unknown, and after a switch that uses no tunnels.
  let currentNode: string | null = null;
  return hops.map((hop) => {
    const [from, to] = [currentNode, hop.node];
    currentNode = localnetSwitchIds.has(hop.id) ? null : (to ?? currentNode);
    if (from === null || to === null) return null;
    const tunnel = tunnels.find((one) => [from, to].includes(one.from) && [from, to].includes(one.to));
    return tunnel === undefined ? null : { ...tunnel, from, to };
  });
}

/** Marks each hop that the packet would reach through a broken tunnel as stopping it. */
export function stopAtBrokenTunnels(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[],
  hops: readonly HopDraft[],
): readonly HopDraft[] {
  const tunnelsByHop = listTunnelsByHop(network, tunnels, hops);
  return hops.map((hop, index) => {
    const { from, to, state } = tunnelsByHop[index] ?? {};
    const mayStopAlready = hop.stopsPacket === true || hop.stopsPacket === 'maybe';
    if (mayStopAlready || (state !== 'down' && state !== 'half')) return hop;
    const text = `The tunnel between ${from} and ${to} ${state === 'down' ? 'is down' : 'is only set up on one of them'}`;
    return { ...hop, text, stopsPacket: true };
  });
}

/** Describes the first tunnel on a path that only passes small packets, or returns null if there is none. */
export function describeSizeLimit(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[],
  hops: readonly Pick<HopDraft, 'id' | 'node'>[],
): string | null {
  const tunnel = listTunnelsByHop(network, tunnels, hops).find((one) => one?.lostPacketBytes !== undefined);
  return tunnel == null
    ? null
    : `the tunnel between ${tunnel.from} and ${tunnel.to} loses packets of the workloads' MTU, ${tunnel.lostPacketBytes} bytes`;
}

/**
 * Stops the packet at a localnet port if the node that uses this port has no bridge for its physical network. A
 * localnet port is on no node itself. A packet that enters OVN by it needs the bridge on the first node of its path,
 * and a packet that leaves by it needs the bridge on the last node.
 */
export function stopAtMissingMappings(network: LogicalNetwork, hops: readonly HopDraft[]): readonly HopDraft[] {
  // Only localnet ports have `mappedOn`: the nodes that have a bridge for the port's physical network.
  const localnetPorts = network.switches.flatMap(({ ports }) => ports.filter(({ mappedOn }) => mappedOn !== undefined));
  // Hops without a node, such as switches, are skipped. But one that stops the packet, such as a gateway without a
  // chassis, stays as null: the node at that end of the path is then unknown, and is not checked.
  const nodesOnPath = hops
    .filter(({ node, stopsPacket }) => node !== null || stopsPacket === true)
    .map(({ node }) => node);
  const [entryNode, exitNode] = [nodesOnPath.at(0), nodesOnPath.at(-1)];
  return hops.map((hop, index) => {
    const localnetPort = localnetPorts.find(({ id }) => id === hop.id);
    const node = index === 0 ? entryNode : exitNode;
    if (localnetPort === undefined || node == null) return hop;
    const hasBridge = localnetPort.mappedOn?.includes(node);
    if (hasBridge) return hop;
    const text = `${node} has no bridge for the network ${localnetPort.options['network_name'] ?? ''} in its ovn-bridge-mappings`;
    return { ...hop, text, stopsPacket: true };
  });
}
