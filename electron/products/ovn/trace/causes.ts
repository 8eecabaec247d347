import { isDisabled, type OwnedPort } from '../../../../shared/network/graph.ts';
import { titleOf, type LogicalNetwork } from '../../../../shared/network/network.ts';
import type { UnparsedRule } from '../../../../shared/network/trace.ts';
import { contains } from '../../../lib/ip.ts';
import { ipsOf, type Ports } from './ends.ts';
import { aclTitle, asksForMac, hasMatchOf } from './explain-passage.ts';
import type { Passage, Unparsed } from './trace-output.ts';

/** The name of the router behind a port, if it is disabled. ovn-northd leaves such a router out of the Southbound. */
export function disabledRouterBehind(ports: Ports, name: string): string | null {
  const peer = ports.get(ports.get(name)?.port.peer ?? '');
  return peer?.kind === 'router' && !peer.owner.enabled ? titleOf(peer.owner) : null;
}

/**
 * The name of the disabled port or router because of which the last passage has ended. The flows do not say it: most of
 * them are just missing.
 * @param sent the destinations of the packet as it was sent
 */
export function disabledCause(
  ports: Ports,
  passages: readonly Passage[],
  sent: { readonly mac: string; readonly ip: string },
): string | null {
  const last = passages.at(-1);
  const at = ports.get(last?.inPort ?? '');
  if (last === undefined || at === undefined) return null;
  const disabled = (...names: readonly string[]) =>
    names.flatMap((name) => ports.get(name) ?? []).find(isDisabled)?.port.name ?? null;
  const stage = last.flows.at(-1)?.stage ?? '';
  if (/^lr_in_admission$|^ls_in_\w*port_sec/.test(stage)) return disabled(last.inPort);
  if (/^lr_out_delivery$|^ls_out_\w*port_sec/.test(stage)) return disabled(...last.egress);
  if (asksForMac(last)) {
    const next = nextHopOf(ports, last, sent.ip);
    return next === undefined ? null : (disabled(next) ?? disabledRouterBehind(ports, next));
  }
  if (at.kind !== 'switch' || !/_l2_(lkup|unknown)$/.test(stage)) return null;
  const routed = passages.findLast(({ inPort }) => ports.get(inPort)?.kind === 'router');
  const mac = routed && lastValue(routed, /^eth\.dst = ([\da-f:]+);$/im);
  const wanted = (routed === undefined ? sent.mac : mac)?.toLowerCase();
  if (wanted === undefined) return null;
  const next = at.owner.ports.find((port) =>
    [port.mac, ports.get(port.peer ?? '')?.port.mac].some((one) => one?.toLowerCase() === wanted),
  );
  return next === undefined ? null : (disabled(next.name) ?? disabledRouterBehind(ports, next.name));
}

const lastValue = ({ flows }: Passage, action: RegExp) =>
  flows.flatMap(({ actions }) => action.exec(actions)?.[1] ?? []).at(-1);

/** The port to which a router has routed a packet, and the address of the next hop there. */
export function routedTo(passage: Passage, destination: string): { readonly out?: string; readonly address: string } {
  const out = lastValue(passage, /^outport = "(?:cr-)?(.*)";$/m);
  const register = lastValue(passage, /^(?:xx)?reg0 = (ip[46]\.dst|[\da-f.:]+);$/m) ?? '';
  return { ...(out !== undefined && { out }), address: register.startsWith('ip') ? destination : register };
}

/** The name of the port that has the next hop of a router, or that leads to the router which has it. */
function nextHopOf(ports: Ports, passage: Passage, destination: string): string | undefined {
  const { out, address } = routedTo(passage, destination);
  const hasIt = (name: string | null) => {
    const one = ports.get(name ?? '');
    return one !== undefined && ipsOf(one).some((ip) => contains(ip, address));
  };
  if (out === undefined || hasIt(ports.get(out)?.port.peer ?? null)) return out;
  const link = [...ports.values()].find(({ kind, port }) => kind === 'switch' && port.peer === out);
  return link?.owner.ports.find(({ name, peer }) => hasIt(name) || hasIt(peer))?.name;
}

/** The ACLs of a switch, or the policies of a router, that ovn-trace has left out. */
export function unparsedAt(
  network: LogicalNetwork,
  at: OwnedPort,
  unparsed: readonly Unparsed[],
): readonly UnparsedRule[] {
  if (unparsed.length === 0) return [];
  const rules =
    at.kind === 'router'
      ? at.owner.policies.map(({ id, priority, match }) => ({ id, match, title: `policy ${priority} (${match})` }))
      : network.acls.filter(({ id }) => at.owner.acls.includes(id)).map((acl) => ({ ...acl, title: aclTitle(acl) }));
  return rules.flatMap((rule) => {
    const error = unparsed.find(({ match }) => hasMatchOf(match, rule))?.error;
    if (error === undefined) return [];
    return {
      id: rule.id,
      text: `ovn-trace cannot parse ${rule.title} of ${titleOf(at.owner)}, and ignores it: ${error}`,
    };
  });
}
