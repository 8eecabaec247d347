import type { TunnelView } from '../../../../shared/model/lab-network.ts';
import type { OwnedPort } from '../../../../shared/network/graph.ts';
import type { ChassisPlace, LogicalNetwork, RouterPort } from '../../../../shared/network/network.ts';
import type { HopDraft } from './draft.ts';
import type { MatchedFlow, DatapathTraversal } from './trace-output.ts';

/**
 * Finds the node of the gateway chassis on which a router handles a traced packet. `fault` says why that chassis cannot
 * handle it. Both are null for a switch or a distributed router.
 */
export function locateGatewayChassis(
  ingress: OwnedPort,
  passage: DatapathTraversal,
): { readonly node: string | null; readonly fault: string | null } {
  if (ingress.kind === 'switch') return { node: null, fault: null };
  const gateway = ingress.owner.ports.find(({ name }) => name === (passage.gateway ?? findIngressGateway(passage)));
  const place = ingress.owner.pinnedTo ?? (gateway === undefined ? null : findActiveChassis(gateway));
  if (place === null)
    return { node: null, fault: gateway === undefined ? null : `No chassis has claimed the gateway ${gateway.name}` };
  const why = `Its gateway chassis ${place.chassis} ${place.node === null ? 'does not exist' : 'does not run'}`;
  return { node: place.node, fault: place.runs ? null : why };
}

/** Returns the gateway port on whose chassis alone a flow exists. ovn-trace assumes that this condition is true. */
const getResidentGateway = (flow: MatchedFlow | undefined) =>
  /(?<!!)is_chassis_resident\("cr-(.*?)"\)/.exec(flow?.match ?? '')?.[1];

/**
 * Finds the gateway port through which a packet from outside enters. It enters on the gateway's chassis, unless it is
 * for a floating address that is on the node of its port.
 */
function findIngressGateway({ flows }: DatapathTraversal): string | undefined {
  const dnat = flows.find(({ stage, actions }) => stage === 'lr_in_dnat' && /^ct_dnat\w*\(/m.test(actions));
  return getResidentGateway(dnat ?? flows.find(({ stage }) => stage === 'lr_in_admission'));
}

/**
 * Explains why a router's load balancer may not get a packet from inside, or returns null if it does.
 * @param routingNode the node that routes the packet, if that is known
 */
export function explainRemoteLoadBalancer(
  ingress: OwnedPort,
  { flows, inPort }: DatapathTraversal,
  routingNode: string | null,
): string | null {
  const name = getResidentGateway(flows.find(({ actions }) => actions.includes('backends=')));
  const gateway = ingress.kind === 'router' ? ingress.owner.ports.find((port) => port.name === name) : undefined;
  if (
    gateway === undefined ||
    name === inPort ||
    (routingNode !== null && routingNode === findActiveChassis(gateway)?.node)
  )
    return null;
  return `Its load balancer only exists on the chassis of its gateway${routingNode === null ? '' : `, not on ${routingNode}`}. Add it to the sender's switch`;
}

/**
 * Returns the chassis that carries a gateway's traffic. The nodes choose it by BFD. The Southbound only records their
 * choice, up to an election later if the failed node was its leader.
 */
function findActiveChassis({ activeOn, gateways }: RouterPort): ChassisPlace | null {
  const hasFailed =
    activeOn?.runs === false || gateways.some(({ chassis, bfd }) => chassis === activeOn?.chassis && bfd === 'down');
  return (hasFailed ? gateways.find(({ runs, bfd }) => runs && bfd === 'up') : undefined) ?? activeOn;
}

/**
 * Stops the packet where it would change nodes through a tunnel that is down, or that one end lacks. A switch with a
 * localnet port uses no tunnels.
 */
export function stopAtBrokenTunnels(
  network: LogicalNetwork,
  tunnels: readonly TunnelView[],
  drafts: readonly HopDraft[],
): readonly HopDraft[] {
  const bridged = new Set(
    network.switches.filter(({ ports }) => ports.some(({ type }) => type === 'localnet')).map(({ id }) => id),
  );
  let currentNode: string | null = null;
  return drafts.map((draft) => {
    const [from, to] = [currentNode, draft.node];
    currentNode = bridged.has(draft.id) ? null : (to ?? currentNode);
    if (from === null || to === null || from === to || draft.stops !== false) return draft;
    const ends = [from, to];
    const state = tunnels.find((one) => ends.includes(one.from) && ends.includes(one.to))?.state;
    if (state !== 'down' && state !== 'half') return draft;
    const why = state === 'down' ? 'is down' : 'is only set up on one of them';
    return { ...draft, text: `The tunnel between ${from} and ${to} ${why}`, stops: true };
  });
}

/** Stops the packet at a localnet port whose network has no bridge on the node where the packet enters or leaves. */
export function stopAtMissingMappings(network: LogicalNetwork, drafts: readonly HopDraft[]): readonly HopDraft[] {
  const uplinks = network.switches.flatMap(({ ports }) => ports.filter(({ mappedOn }) => mappedOn !== undefined));
  // A gateway without a chassis stays in the list as null: it is on no node, and the nodes behind it need no bridge.
  const nodes = drafts.filter(({ node, stops }) => node !== null || stops === true).map(({ node }) => node);
  return drafts.map((draft, index) => {
    const [uplink, node] = [uplinks.find(({ id }) => id === draft.id), nodes.at(index === 0 ? 0 : -1)];
    if (uplink === undefined || node == null || uplink.mappedOn?.includes(node)) return draft;
    const text = `${node} has no bridge for the network ${uplink.options['network_name'] ?? ''} in its ovn-bridge-mappings`;
    return { ...draft, text, stops: true };
  });
}
