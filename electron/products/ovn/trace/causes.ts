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
 * Finds the name of the disabled port or router that stopped a traced packet in its last passage (its way through one
 * switch or router). The flows do not show this, because most of them are simply missing.
 * @param sent the destination addresses of the packet as it was sent
 */
export function findDisabledCause(
  ports: PortsByName,
  passages: readonly DatapathTraversal[],
  sent: { readonly mac: string; readonly ip: string },
): string | null {
  const last = passages.at(-1);
  const ingress = ports.get(last?.inPort ?? '');
  if (last === undefined || ingress === undefined) return null;
  const findDisabledPort = (...names: readonly string[]) =>
    names.flatMap((name) => ports.get(name) ?? []).find(isPortDisabled)?.port.name ?? null;
  const stage = last.flows.at(-1)?.stage ?? '';
  if (/^lr_in_admission$|^ls_in_\w*port_sec/.test(stage)) return findDisabledPort(last.inPort);
  if (/^lr_out_delivery$|^ls_out_\w*port_sec/.test(stage)) return findDisabledPort(...last.egress);
  if (needsMacResolution(last)) {
    const next = findNextHopPort(ports, last, sent.ip);
    return next === undefined ? null : (findDisabledPort(next) ?? findDisabledRouterBehind(ports, next));
  }
  if (ingress.kind !== 'switch' || !/_l2_(lkup|unknown)$/.test(stage)) return null;
  const routed = passages.findLast(({ inPort }) => ports.get(inPort)?.kind === 'router');
  const mac = routed && lastValue(routed, /^eth\.dst = ([\da-f:]+);$/im);
  const destinationMac = (routed === undefined ? sent.mac : mac)?.toLowerCase();
  if (destinationMac === undefined) return null;
  const next = ingress.owner.ports.find((port) =>
    [port.mac, ports.get(port.peer ?? '')?.port.mac].some((one) => one?.toLowerCase() === destinationMac),
  );
  return next === undefined ? null : (findDisabledPort(next.name) ?? findDisabledRouterBehind(ports, next.name));
}

const lastValue = ({ flows }: DatapathTraversal, action: RegExp) =>
  flows.flatMap(({ actions }) => action.exec(actions)?.[1] ?? []).at(-1);

/** Returns the port to which a router has routed a packet, and the address of the next hop there. */
export function getRoutingDecision(
  passage: DatapathTraversal,
  destination: string,
): { readonly out?: string; readonly address: string } {
  const out = lastValue(passage, /^outport = "(?:cr-)?(.*)";$/m);
  const register = lastValue(passage, /^(?:xx)?reg0 = (ip[46]\.dst|[\da-f.:]+);$/m) ?? '';
  return { ...(out !== undefined && { out }), address: register.startsWith('ip') ? destination : register };
}

/** Finds the name of the port that has the next hop of a router, or that leads to the router which has it. */
function findNextHopPort(ports: PortsByName, passage: DatapathTraversal, destination: string): string | undefined {
  const { out, address } = getRoutingDecision(passage, destination);
  const hasNextHop = (name: string | null) => {
    const one = ports.get(name ?? '');
    return one !== undefined && listPortIps(one).some((ip) => isInSubnet(ip, address));
  };
  if (out === undefined || hasNextHop(ports.get(out)?.port.peer ?? null)) return out;
  const link = [...ports.values()].find(({ kind, port }) => kind === 'switch' && port.peer === out);
  return link?.owner.ports.find(({ name, peer }) => hasNextHop(name) || hasNextHop(peer))?.name;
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
