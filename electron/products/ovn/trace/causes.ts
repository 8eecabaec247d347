import { isPortDisabled, type OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle, type LogicalNetwork } from '../../../../shared/network/network.ts';
import type { UnparsedRule } from '../../../../shared/network/trace.ts';
import { isInSubnet } from '../../../lib/ip.ts';
import { listPortIps, type PortsByName } from './endpoints.ts';
import { formatAclTitle, needsMacResolution, hasRuleMatch } from './explain-passage.ts';
import type { DatapathTraversal, UnparsedFlow } from './trace-output.ts';

/**
 * Returns the name of the router behind a port if that router is disabled, otherwise null. ovn-northd leaves such a
 * router out of the Southbound.
 */
export function findDisabledRouterBehind(ports: PortsByName, name: string): string | null {
  const peer = ports.get(ports.get(name)?.port.peer ?? '');
  return peer?.kind === 'router' && !peer.owner.enabled ? getRowTitle(peer.owner) : null;
}

/**
 * Finds the name of the disabled port or router that stopped a traced packet in its last passage (its path through one
 * switch or router). The flows do not show this cause, because most flows of a disabled port are simply missing. So the
 * stage at which the packet stopped decides which port is the suspect.
 * @param sent the destination addresses of the packet as it was sent
 */
export function findDisabledCause(
  ports: PortsByName,
  passages: readonly DatapathTraversal[],
  sent: { readonly mac: string; readonly ip: string },
): string | null {
  const lastPassage = passages.at(-1);
  const ingress = ports.get(lastPassage?.inPort ?? '');
  if (lastPassage === undefined || ingress === undefined) return null;
  const findDisabledPort = (...names: readonly string[]) =>
    names.flatMap((name) => ports.get(name) ?? []).find(isPortDisabled)?.port.name ?? null;
  const stage = lastPassage.flows.at(-1)?.stage ?? '';
  const isStoppedOnEntry = /^lr_in_admission$|^ls_in_\w*port_sec/.test(stage);
  if (isStoppedOnEntry) return findDisabledPort(lastPassage.inPort);
  const isStoppedOnExit = /^lr_out_delivery$|^ls_out_\w*port_sec/.test(stage);
  if (isStoppedOnExit) return findDisabledPort(...lastPassage.egress);
  // A router does not know the MAC address of the next hop. The port with the next hop's address may be disabled.
  if (needsMacResolution(lastPassage)) {
    const nextHopPort = findNextHopPort(ports, lastPassage, sent.ip);
    return nextHopPort === undefined
      ? null
      : (findDisabledPort(nextHopPort) ?? findDisabledRouterBehind(ports, nextHopPort));
  }
  const isStoppedAtMacLookup = ingress.kind === 'switch' && /_l2_(lkup|unknown)$/.test(stage);
  if (!isStoppedAtMacLookup) return null;
  // A switch has found no port for the destination MAC address. The last router on the path, if any, has set that
  // address.
  const lastRouterPassage = passages.findLast(({ inPort }) => ports.get(inPort)?.kind === 'router');
  const macSetByRouter = lastRouterPassage && captureLast(lastRouterPassage, /^eth\.dst = ([\da-f:]+);$/im);
  const destinationMac = (lastRouterPassage === undefined ? sent.mac : macSetByRouter)?.toLowerCase();
  if (destinationMac === undefined) return null;
  const destinationPort = ingress.owner.ports.find((port) =>
    [port.mac, ports.get(port.peer ?? '')?.port.mac].some((one) => one?.toLowerCase() === destinationMac),
  );
  return destinationPort === undefined
    ? null
    : (findDisabledPort(destinationPort.name) ?? findDisabledRouterBehind(ports, destinationPort.name));
}

/** Returns what the first group of `action` captures in the last flow whose actions match. */
const captureLast = ({ flows }: DatapathTraversal, action: RegExp) =>
  flows.flatMap(({ actions }) => action.exec(actions)?.[1] ?? []).at(-1);

/**
 * Returns the port to which a router has routed a packet (`out`), and the address of the next hop there. The routing
 * flow sets them with `outport = "lrp0";` and `reg0 = 10.0.0.1;`, or with `reg0 = ip4.dst;` if the destination is the
 * next hop.
 */
export function getRoutingDecision(
  passage: DatapathTraversal,
  destination: string,
): { readonly out?: string; readonly address: string } {
  const out = captureLast(passage, /^outport = "(?:cr-)?(.*)";$/m);
  const nextHopRegister = captureLast(passage, /^(?:xx)?reg0 = (ip[46]\.dst|[\da-f.:]+);$/m) ?? '';
  return {
    ...(out !== undefined && { out }),
    address: nextHopRegister.startsWith('ip') ? destination : nextHopRegister,
  };
}

/**
 * Finds the name of the port that has the address of a router's next hop, or that leads to another router with that
 * address.
 */
function findNextHopPort(ports: PortsByName, passage: DatapathTraversal, destination: string): string | undefined {
  const { out, address } = getRoutingDecision(passage, destination);
  const hasNextHopAddress = (name: string | null) => {
    const ownedPort = ports.get(name ?? '');
    return ownedPort !== undefined && listPortIps(ownedPort).some((ip) => isInSubnet(ip, address));
  };
  // If the router's output port leads straight to the next hop, it is the result. Otherwise the switch behind it is
  // searched.
  if (out === undefined || hasNextHopAddress(ports.get(out)?.port.peer ?? null)) return out;
  const switchSidePort = [...ports.values()].find(({ kind, port }) => kind === 'switch' && port.peer === out);
  return switchSidePort?.owner.ports.find(({ name, peer }) => hasNextHopAddress(name) || hasNextHopAddress(peer))?.name;
}

/** Lists the ACLs of a switch, or the policies of a router, that ovn-trace could not parse and has ignored. */
export function listUnparsedRules(
  network: LogicalNetwork,
  ingress: OwnedPort,
  unparsed: readonly UnparsedFlow[],
): readonly UnparsedRule[] {
  if (unparsed.length === 0) return [];
  const rules =
    ingress.kind === 'router'
      ? ingress.owner.policies.map(({ id, priority, match }) => ({ id, match, title: `policy ${priority} (${match})` }))
      : network.acls
          .filter(({ id }) => ingress.owner.acls.includes(id))
          .map((acl) => ({ ...acl, title: formatAclTitle(acl) }));
  return rules.flatMap((rule) => {
    const error = unparsed.find(({ match }) => hasRuleMatch(match, rule))?.error;
    if (error === undefined) return [];
    return {
      id: rule.id,
      text: `ovn-trace cannot parse ${rule.title} of ${getRowTitle(ingress.owner)}, and ignores it: ${error}`,
    };
  });
}
