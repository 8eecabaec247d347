import { isPortDisabled, type OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle, type LogicalNetwork } from '../../../../shared/network/network.ts';
import type { UnparsedRule } from '../../../../shared/network/trace.ts';
import { subnetContains } from '../../../lib/ip.ts';
import { listPortIps, type PortsByName } from './endpoints.ts';
import { formatAclTitle, needsMacResolution, hasRuleMatch } from './explain-traversal.ts';
import type { DatapathTraversal, UnparsedFlow } from './trace-output.ts';

/**
 * Returns the name of the router behind a port if that router is disabled, otherwise null. ovn-northd leaves such a
 * router out of the Southbound.
 */
export function findDisabledRouterBehind(ports: PortsByName, portName: string): string | null {
  const peerName = ports.get(portName)?.port.peer ?? '';
  const peer = ports.get(peerName);
  return peer?.kind === 'router' && !peer.owner.enabled ? getRowTitle(peer.owner) : null;
}

/**
 * Finds the name of the disabled port or router that stopped a traced packet in the last switch or router that it
 * traversed. The flows do not show this cause, because most flows of a disabled port are simply missing. So the stage
 * at which the packet stopped decides which port is the suspect:
 * - On entry or exit: the port by which it enters or leaves.
 * - At a router's ARP request: the port with the next hop's IP address.
 * - At a switch's MAC lookup: the port with the destination MAC address.
 */
export function findDisabledCause(
  ports: PortsByName,
  traversals: readonly DatapathTraversal[],
  originalDestination: { readonly mac: string; readonly ip: string },
): string | null {
  const lastTraversal = traversals.at(-1);
  const ingress = ports.get(lastTraversal?.inPort ?? '');
  if (lastTraversal === undefined || ingress === undefined) return null;
  const findDisabledPort = (...names: readonly string[]) =>
    names.flatMap((name) => ports.get(name) ?? []).find(isPortDisabled)?.port.name ?? null;
  const findDisabledPortOrRouter = (portName: string) =>
    findDisabledPort(portName) ?? findDisabledRouterBehind(ports, portName);
  const stage = lastTraversal.flows.at(-1)?.stage ?? '';
  const isStoppedOnEntry = /^lr_in_admission$|^ls_in_\w*port_sec/.test(stage);
  if (isStoppedOnEntry) return findDisabledPort(lastTraversal.inPort);
  const isStoppedOnExit = /^lr_out_delivery$|^ls_out_\w*port_sec/.test(stage);
  if (isStoppedOnExit) return findDisabledPort(...lastTraversal.egressPipelinePorts);
  if (needsMacResolution(lastTraversal)) {
    const nextHopPort = findNextHopPort(ports, lastTraversal, originalDestination.ip);
    return nextHopPort === undefined ? null : findDisabledPortOrRouter(nextHopPort);
  }
  const isStoppedAtMacLookup = ingress.kind === 'switch' && /_l2_(lkup|unknown)$/.test(stage);
  if (!isStoppedAtMacLookup) return null;
  const destinationMac = findDestinationMac(ports, traversals, originalDestination.mac);
  if (destinationMac === undefined) return null;
  // A switch port that leads to a router stands for the MAC address of its peer, the router's port.
  const destinationPort = ingress.owner.ports.find((port) =>
    [port.mac, ports.get(port.peer ?? '')?.port.mac].some((mac) => mac?.toLowerCase() === destinationMac),
  );
  return destinationPort === undefined ? null : findDisabledPortOrRouter(destinationPort.name);
}

/**
 * Returns the packet's destination MAC address after these traversals, in lower case. The last router has set it or, if
 * there is none, the sender.
 */
function findDestinationMac(
  ports: PortsByName,
  traversals: readonly DatapathTraversal[],
  macFromSender: string,
): string | undefined {
  const lastRouterTraversal = traversals.findLast(({ inPort }) => ports.get(inPort)?.kind === 'router');
  if (lastRouterTraversal === undefined) return macFromSender.toLowerCase();
  return captureLast(lastRouterTraversal, /^eth\.dst = ([\da-f:]+);$/im)?.toLowerCase();
}

/** Whether two IP addresses are equal, however they are written. An address counts as a subnet of one. */
const isSameAddress = (a: string, b: string): boolean => subnetContains(a, b);

/** Returns what the first group of `actionPattern` captures in the last flow whose actions match. */
const captureLast = ({ flows }: DatapathTraversal, actionPattern: RegExp) =>
  flows.flatMap(({ actions }) => actionPattern.exec(actions)?.[1] ?? []).at(-1);

/**
 * Returns the port to which a router has routed a packet, and the address of the next hop there. The routing flow sets
 * them with `outport = "lrp0";` and `reg0 = 10.0.0.1;` (`xxreg0` for IPv6), or with `reg0 = ip4.dst;` if the
 * destination is the next hop. `cr-lrp0` stands for the gateway port `lrp0` on its chassis.
 */
export function getRoutingDecision(
  traversal: DatapathTraversal,
  destinationIp: string,
): { readonly outPort?: string; readonly nextHopIp: string } {
  const outPort = captureLast(traversal, /^outport = "(?:cr-)?(.*)";$/m);
  const nextHopRegister = captureLast(traversal, /^(?:xx)?reg0 = (ip[46]\.dst|[\da-f.:]+);$/m) ?? '';
  return {
    ...(outPort !== undefined && { outPort }),
    nextHopIp: nextHopRegister.startsWith('ip') ? destinationIp : nextHopRegister,
  };
}

/**
 * Finds the name of the port through which a router reaches its next hop: the router's own output port if it is
 * connected directly to the next hop, and otherwise a port of the switch behind that output port.
 */
function findNextHopPort(ports: PortsByName, traversal: DatapathTraversal, destinationIp: string): string | undefined {
  const { outPort, nextHopIp } = getRoutingDecision(traversal, destinationIp);
  const hasNextHopAddress = (name: string | null) => {
    const ownedPort = ports.get(name ?? '');
    return ownedPort !== undefined && listPortIps(ownedPort).some((ip) => isSameAddress(ip, nextHopIp));
  };
  if (outPort === undefined) return undefined;
  const isConnectedDirectly = hasNextHopAddress(ports.get(outPort)?.port.peer ?? null);
  if (isConnectedDirectly) return outPort;
  const switchSidePort = [...ports.values()].find(({ kind, port }) => kind === 'switch' && port.peer === outPort);
  return switchSidePort?.owner.ports.find(({ name, peer }) => hasNextHopAddress(name) || hasNextHopAddress(peer))?.name;
}

/** Lists the ACLs of a switch, or the policies of a router, that ovn-trace could not parse and has ignored. */
export function listUnparsedRules(
  network: LogicalNetwork,
  ingress: OwnedPort,
  unparsedFlows: readonly UnparsedFlow[],
): readonly UnparsedRule[] {
  if (unparsedFlows.length === 0) return [];
  const rules =
    ingress.kind === 'router'
      ? ingress.owner.policies.map(({ id, priority, match }) => ({ id, match, title: `policy ${priority} (${match})` }))
      : network.acls
          .filter(({ id }) => ingress.owner.acls.includes(id))
          .map((acl) => ({ ...acl, title: formatAclTitle(acl) }));
  return rules.flatMap((rule) => {
    const error = unparsedFlows.find(({ match }) => hasRuleMatch(match, rule))?.error;
    if (error === undefined) return [];
    return {
      id: rule.id,
      text: `ovn-trace cannot parse ${rule.title} of ${getRowTitle(ingress.owner)}, and ignores it: ${error}`,
    };
  });
}
