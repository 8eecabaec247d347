import type { TunnelView } from '../../../../shared/model/lab-network.ts';
import type { OwnedPort } from '../../../../shared/network/graph.ts';
import type { ChassisPlace, LogicalNetwork, RouterPort } from '../../../../shared/network/network.ts';
import type { HopDraft } from './draft.ts';
import type { MatchedFlow, DatapathTraversal } from './trace-output.ts';

/**
 * Finds the node on which a router handles a traced packet. A distributed router works on every node, but a gateway
 * works on one chassis only. The gateway is either the whole router (`pinnedTo`), or a gateway port that the packet
 * uses.
 * Returns that chassis's `node`, and as `fault` why the chassis cannot handle the packet. Both are null for a switch,
 * and for a packet that uses no gateway.
 * @param ingress the port by which the packet enters, with the switch or router that owns it
 * @param passage the flows that the packet has matched in that switch or router, according to ovn-trace
 */
export function locateGatewayChassis(
  ingress: OwnedPort,
  passage: DatapathTraversal,
): { readonly node: string | null; readonly fault: string | null } {
  if (ingress.kind === 'switch') return { node: null, fault: null };
  // `passage.gateway` is the gateway port by which the packet leaves. A packet from outside enters by one instead.
  const gatewayPort = ingress.owner.ports.find(({ name }) => name === (passage.gateway ?? findIngressGateway(passage)));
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
 * Finds the gateway port whose chassis receives a packet from outside OVN. The flow that translates the destination
 * decides, or else the flow that admits the packet to the router. Returns undefined if that flow is not tied to a
 * gateway, as for a floating address that the workload's own node serves.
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
 * Returns the chassis that carries the traffic of a gateway port. Normally this is `activeOn`, which the Southbound
 * records. After a failure, the nodes switch to another chassis at once, using BFD. The Southbound may only record that
 * after it has elected a new leader. So if the recorded chassis has failed, the first healthy one is returned.
 */
function findActiveChassis({ activeOn, gateways }: RouterPort): ChassisPlace | null {
  const hasFailed =
    activeOn?.runs === false || gateways.some(({ chassis, bfd }) => chassis === activeOn?.chassis && bfd === 'down');
  if (!hasFailed) return activeOn;
  return gateways.find(({ runs, bfd }) => runs && bfd === 'up') ?? activeOn;
}

/**
 * Stops the packet at a hop that it would reach through a broken tunnel: one that is down, or is set up on only one of
 * the two nodes. A switch with a localnet port (a connection to a physical network) uses no tunnels.
 * @param drafts the hops of the trace, each with `stops` for whether the packet ends there
 */
export function stopAtBrokenTunnels(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[],
  drafts: readonly HopDraft[],
): readonly HopDraft[] {
  const localnetSwitchIds = new Set(
    network.switches.filter(({ ports }) => ports.some(({ type }) => type === 'localnet')).map(({ id }) => id),
  );
  // The node that the packet is on. It is null while that is unknown, and after a switch that uses no tunnels.
  let currentNode: string | null = null;
  return drafts.map((draft) => {
    const [from, to] = [currentNode, draft.node];
    currentNode = localnetSwitchIds.has(draft.id) ? null : (to ?? currentNode);
    const needsNoTunnel = from === null || to === null || from === to;
    const mayStopAlready = draft.stops !== false;
    if (needsNoTunnel || mayStopAlready) return draft;
    const ends = [from, to];
    const state = tunnels.find((one) => ends.includes(one.from) && ends.includes(one.to))?.state;
    if (state !== 'down' && state !== 'half') return draft;
    const tunnelFault = state === 'down' ? 'is down' : 'is only set up on one of them';
    return { ...draft, text: `The tunnel between ${from} and ${to} ${tunnelFault}`, stops: true };
  });
}

/**
 * Stops the packet at a localnet port if the node that uses this port has no bridge for its physical network. A
 * localnet port is on no node itself. As the first hop, it is used by the first node on the path, and otherwise by the
 * last.
 */
export function stopAtMissingMappings(network: LogicalNetwork, drafts: readonly HopDraft[]): readonly HopDraft[] {
  const localnetPorts = network.switches.flatMap(({ ports }) => ports.filter(({ mappedOn }) => mappedOn !== undefined));
  // The nodes on the path, in order. A hop that stops the packet on no node, such as a gateway without a chassis,
  // counts as null. If null is at an end of the list, no bridge is checked at that end.
  const nodes = drafts.filter(({ node, stops }) => node !== null || stops === true).map(({ node }) => node);
  const [entryNode, exitNode] = [nodes.at(0), nodes.at(-1)];
  return drafts.map((draft, index) => {
    const localnetPort = localnetPorts.find(({ id }) => id === draft.id);
    const node = index === 0 ? entryNode : exitNode;
    if (localnetPort === undefined || node == null || localnetPort.mappedOn?.includes(node)) return draft;
    const text = `${node} has no bridge for the network ${localnetPort.options['network_name'] ?? ''} in its ovn-bridge-mappings`;
    return { ...draft, text, stops: true };
  });
}
