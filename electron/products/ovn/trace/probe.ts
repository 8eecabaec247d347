import { randomInt } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import { portsByName, type OwnedPort } from '../../../../shared/network/graph.ts';
import {
  titleOf,
  withoutLength,
  type LogicalNetwork,
  type LogicalSwitch,
  type SwitchPort,
} from '../../../../shared/network/network.ts';
import type { TraceInput } from '../../../../shared/network/trace.ts';
import { contains, endpointOf, isAddress, isIpv6 } from '../../../lib/ip.ts';

/** The packet that a workload would send. */
export interface Probe {
  readonly from: { readonly owner: LogicalSwitch; readonly port: SwitchPort };
  /** The port that has the destination address, if any has. */
  readonly to: OwnedPort | null;
  readonly protocol: TraceInput['protocol'];
  readonly sourceMac: string;
  readonly source: string;
  readonly sourcePort: number;
  readonly destination: string;
  readonly port: number | null;
  /** The MAC address of the next hop, or why a workload would not find one. */
  readonly next: { readonly mac: string } | { readonly missing: string };
}

/** The headers of a packet, apart from the MAC address of its next hop. */
export type Packet = Pick<Probe, 'protocol' | 'sourceMac' | 'source' | 'sourcePort' | 'destination' | 'port'>;

/** The addresses of a port, without prefix lengths. */
export const ipsOf = (one: OwnedPort): readonly string[] =>
  one.kind === 'switch' ? one.port.ips : one.port.networks.map(withoutLength);

/** @throws LabError 'input/*' if there is no such port, or the addresses or the port number do not fit */
export function probeOf(network: LogicalNetwork, asked: TraceInput): Probe {
  const { protocol, port = null } = asked;
  if ((protocol === 'icmp') !== (port === null))
    throw invalid('port', port === null ? `${protocol.toUpperCase()} needs a port.` : 'A ping has no port.');
  const ports = portsByName(network);
  const from = senderOf(ports, asked.from);
  const named = ports.get(asked.to);
  if (named === undefined && !isAddress(asked.to)) throw unknownPort('to', asked.to);
  const sources = isAddress(asked.from) && !ports.has(asked.from) ? [asked.from] : from.port.ips;
  const targets = named === undefined ? [asked.to] : ipsOf(named);
  if (targets.length === 0) throw invalid('to', `${asked.to} has no IP address.`, 'Give the address to send to.');
  const pairs = targets.flatMap((to) =>
    sources.filter((one) => isIpv6(one) === isIpv6(to)).map((one) => [one, to] as const),
  );
  const [source, destination] = pairs.find(([one]) => !isIpv6(one)) ?? pairs[0] ?? [];
  if (source === undefined || destination === undefined)
    throw invalid('to', `${from.port.name} and ${asked.to} have no addresses of the same IP version.`);
  if (contains(source, destination)) throw invalid('to', `${destination} is the address of ${from.port.name} itself.`);
  const owners = [...ports.values()].filter((one) => ipsOf(one).some((ip) => contains(ip, destination)));
  return {
    from,
    to: named ?? owners.find(({ owner }) => owner === from.owner) ?? (owners.length === 1 ? (owners[0] ?? null) : null),
    protocol,
    sourceMac: from.port.mac,
    source,
    sourcePort: randomInt(32_768, 61_000),
    destination,
    port,
    next: nextHop(network, ports, from.owner, { source, destination }),
  };
}

function senderOf(ports: ReadonlyMap<string, OwnedPort>, name: string) {
  const byAddress = [...ports.values()].filter((one) => ipsOf(one).some((ip) => contains(ip, name)));
  if (!ports.has(name) && byAddress.length > 1)
    throw invalid(
      'from',
      `${byAddress.map(({ port }) => port.name).join(' and ')} have ${name}.`,
      'Give the name of one.',
    );
  const found = ports.get(name) ?? byAddress[0];
  if (found === undefined) throw unknownPort('from', name);
  if (found.kind === 'router' || found.port.peer !== null)
    throw invalid('from', `${found.port.name} connects a router or switch. A trace starts at the port of a workload.`);
  const { mac, ips } = found.port;
  if (mac === null || ips.length === 0)
    throw invalid(
      'from',
      `${found.port.name} has no MAC and IP address to send from.`,
      'Set them with `ovn-nbctl lsp-set-addresses`.',
    );
  return { owner: found.owner, port: { ...found.port, mac } };
}

/** What ARP or neighbour discovery would find: the destination itself if it is on the switch, otherwise a router. */
function nextHop(
  network: LogicalNetwork,
  ports: ReadonlyMap<string, OwnedPort>,
  on: LogicalSwitch,
  { source, destination }: Pick<Probe, 'source' | 'destination'>,
): Probe['next'] {
  const isIt = (address: string) => contains(address, destination);
  const direct = on.ports.find(({ ips, mac }) => mac !== null && ips.some(isIt))?.mac;
  if (direct !== undefined && direct !== null) return { mac: direct };
  const routers = on.ports.flatMap(({ peer }) => ports.get(peer ?? '') ?? []).filter((one) => one.kind === 'router');
  const answering = routers.find((one) => {
    const balancers = network.loadBalancers.filter(({ id }) => one.owner.loadBalancers.includes(id));
    const vips = balancers.flatMap(({ vips: all }) => all.map(({ vip }) => endpointOf(vip).address));
    return [...ipsOf(one), ...one.owner.nat.map(({ externalIp }) => externalIp), ...vips].some(isIt);
  });
  const gateway = routers.find(({ port }) => port.networks.some((cidr) => contains(cidr, source))) ?? routers[0];
  const isOnLink = on.subnets.some((subnet) => contains(subnet, source) && isIt(subnet));
  const router = answering ?? (isOnLink ? undefined : gateway);
  if (router !== undefined) return { mac: router.port.mac };
  return { missing: `No port of ${titleOf(on)} has ${destination}${isOnLink ? '' : ', and it has no router'}` };
}

/** The packet as the last argument of ovn-trace(8). Strings in OVN's expressions are JSON. */
export function microflowOf(probe: Packet, inPort: string, nextMac: string): string {
  const { protocol, source, destination } = probe;
  const version = isIpv6(source) ? 6 : 4;
  const transport =
    protocol === 'icmp'
      ? [`icmp${version}.type==${version === 6 ? 128 : 8}`]
      : [`${protocol}.src==${probe.sourcePort}`, `${protocol}.dst==${probe.port}`];
  return [
    `inport==${JSON.stringify(inPort)}`,
    `eth.src==${probe.sourceMac}`,
    `eth.dst==${nextMac}`,
    `ip${version}.src==${source}`,
    `ip${version}.dst==${destination}`,
    'ip.ttl==64',
    ...transport,
    ...(protocol === 'tcp' ? ['tcp.flags==2'] : []),
  ].join(' && ');
}

const invalid = (field: string, message: string, fix?: string) =>
  new LabError('input/invalid', message, { field, ...(fix === undefined ? {} : { fix }) });

const unknownPort = (field: string, name: string) =>
  new LabError('input/unknown', `No port has the name or address ${name}.`, {
    field,
    fix: '`ovn-nbctl show` lists the ports.',
  });
