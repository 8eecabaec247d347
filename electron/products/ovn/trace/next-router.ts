import { portsByName } from '../../../../shared/network/graph.ts';
import type { LogicalNetwork, LogicalRouter } from '../../../../shared/network/network.ts';
import { contains } from '../../../lib/ip.ts';
import { routedTo } from './causes.ts';
import { ipsOf, routersOn, virtualAddresses, type Ports } from './ends.ts';
import { asksForMac } from './explain-passage.ts';
import type { Packet } from './probe.ts';
import type { Passage } from './trace-output.ts';

/**
 * The other router that would answer if this one asks for the MAC address of its next hop, e.g. for a floating address
 * of another project.
 */
export function answeringRouter(network: LogicalNetwork, ports: Ports, passage: Passage, destination: string) {
  const { out, address } = routedTo(passage, destination);
  const link = [...ports.values()].find(({ port }) => port.peer === out);
  const own = ports.get(out ?? '');
  if (!asksForMac(passage) || link?.kind !== 'switch' || own?.kind !== 'router') return null;
  const next = routersOn(ports, link.owner)
    .filter(({ owner, port }) => owner !== own.owner && owner.enabled && port.enabled)
    .find((one) => [...ipsOf(one), ...virtualAddresses(network, one.owner)].some((ip) => contains(ip, address)));
  return next === undefined ? null : { own, link, next };
}

/** How a packet goes on from the last passage, once that router has its answer. */
export interface Onward {
  /** The last passage, up to its output. */
  readonly passage: Passage;
  readonly packet: Packet;
  /** The port by which it enters the switch between the routers, and the MAC address of the second. */
  readonly inPort: string;
  readonly mac: string;
  readonly note: string;
}

/**
 * ovn-trace ends at the question, before source NAT. Null if no router answers, or if the packet's addresses have
 * changed on its way so far.
 */
export function toNextRouter(network: LogicalNetwork, packet: Packet, passages: readonly Passage[]): Onward | null {
  const last = passages.at(-1);
  const found = last && answeringRouter(network, portsByName(network), last, packet.destination);
  const isTranslated = passages.some(({ flows }) =>
    flows.some(({ actions }) => /^ct_([sd]nat|lb)\w*\(/m.test(actions)),
  );
  if (!last || !found || isTranslated) return null;
  const { own, link, next } = found;
  const rule = sourceRule(own.owner, packet.source);
  const nat = rule && {
    stage: 'lr_out_snat',
    priority: 0,
    match: `ip.src == ${rule.logicalIp} `,
    actions: `ct_snat(${rule.externalIp});`,
  };
  const out = [own.port.name];
  return {
    passage: { ...last, flows: [...last.flows.slice(0, -1), ...(nat ? [nat] : [])], egress: out, outputs: out },
    packet: { ...packet, sourceMac: own.port.mac, source: rule?.externalIp ?? packet.source },
    inPort: link.port.name,
    mac: next.port.mac,
    note: "ovn-trace stops where a router asks for the MAC address of another. Quorate applies the first one's source NAT, and goes on",
  };
}

/** The longest prefix wins (ovn-northd(8), "Egress Table: SNAT"). */
function sourceRule({ nat }: LogicalRouter, source: string) {
  const lengthOf = (cidr: string) => Number(cidr.split('/')[1] ?? 128);
  return nat
    .filter(({ type, logicalIp }) => type !== 'dnat' && contains(logicalIp, source))
    .toSorted((a, b) => lengthOf(b.logicalIp) - lengthOf(a.logicalIp))[0];
}
