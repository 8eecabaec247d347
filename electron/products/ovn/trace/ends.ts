import { LabError } from '../../../../shared/errors.ts';
import type { OwnedPort } from '../../../../shared/network/graph.ts';
import {
  titleOf,
  withoutLength,
  type LogicalNetwork,
  type LogicalRouter,
  type LogicalSwitch,
  type SwitchPort,
} from '../../../../shared/network/network.ts';
import type { TraceInput } from '../../../../shared/network/trace.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { contains, endpointOf, hostsOf, isAddress, isIpv6 } from '../../../lib/ip.ts';

/** All ports, by their names in OVN. */
export type Ports = ReadonlyMap<string, OwnedPort>;

/** A port of a switch, with that switch. */
export interface Sender {
  readonly owner: LogicalSwitch;
  readonly port: SwitchPort;
}

/** The addresses of a port, without prefix lengths. */
export const ipsOf = (one: OwnedPort): readonly string[] =>
  one.kind === 'switch' ? one.port.ips : one.port.networks.map(withoutLength);

/** The router ports that a switch is connected to. */
export const routersOn = (ports: Ports, on: LogicalSwitch) =>
  on.ports.flatMap(({ peer }) => ports.get(peer ?? '') ?? []).filter((one) => one.kind === 'router');

/** The addresses that a router translates: those of its NAT rules and load balancers. */
export function virtualAddresses(network: LogicalNetwork, { nat, loadBalancers }: LogicalRouter): readonly string[] {
  const balancers = network.loadBalancers.filter(({ id }) => loadBalancers.includes(id));
  const vips = balancers.flatMap((one) => one.vips.map(({ vip }) => endpointOf(vip).address));
  return [...nat.map(({ externalIp }) => externalIp), ...vips];
}

/** The port with this name, in OVN or for its owner. @throws LabError 'input/invalid' if several have it */
export function portNamed(ports: Ports, field: 'from' | 'to', name: string): OwnedPort | undefined {
  const aliased = [...ports.values()].filter((one) => one.kind === 'switch' && one.port.alias === name);
  return ports.get(name) ?? onlyOne(aliased, field, `the name ${name}`);
}

/**
 * Where a packet starts. An address that no port has is outside, behind the localnet port of the switch to which it or
 * the destination belongs.
 * @throws LabError 'input/*'
 */
export function senderOf(network: LogicalNetwork, ports: Ports, { from, to }: Pick<TraceInput, 'from' | 'to'>): Sender {
  const byAddress = () => [...ports.values()].filter((one) => ipsOf(one).some((ip) => contains(ip, from)));
  const found =
    portNamed(ports, 'from', from) ??
    onlyOne(byAddress(), 'from', from) ??
    onlyOne(waysIn(network, ports, from, to), 'from', `a way from ${from}`);
  if (found === undefined) throw unknownPort('from', from);
  if (found.kind === 'router' || found.port.peer !== null)
    throw invalid('from', `${found.port.name} connects a router or switch. A trace starts at the port of a workload.`);
  return found;
}

function waysIn(network: LogicalNetwork, ports: Ports, from: string, to: string): readonly OwnedPort[] {
  if (!isAddress(from)) return [];
  const uplinks = [...ports.values()].flatMap((one) =>
    one.kind === 'switch' && one.port.type === 'localnet' ? [one] : [],
  );
  const isOn = ({ subnets }: LogicalSwitch, address: string) => subnets.some((one) => contains(one, address));
  // A free address of an inner switch is a typo more often than a host outside.
  if (network.switches.some((one) => isOn(one, from))) return uplinks.filter(({ owner }) => isOn(owner, from));
  const serves = (on: LogicalSwitch) =>
    routersOn(ports, on).some(({ owner }) => virtualAddresses(network, owner).some((one) => contains(one, to)));
  const near = uplinks.filter(({ owner }) => isOn(owner, to));
  return near.length > 0 ? near : uplinks.filter(({ owner }) => uplinks.length === 1 || serves(owner));
}

/** An address for a port without any: the first one in the subnet of its switch that nothing has. Only IPv4 has one. */
export function freeAddress(network: LogicalNetwork, ports: Ports, on: LogicalSwitch, except: string): string | null {
  const routers = routersOn(ports, on);
  const taken = new Set([
    except,
    ...on.ports.flatMap(({ ips }) => ips),
    ...routers.flatMap((one) => [...ipsOf(one), ...virtualAddresses(network, one.owner)]),
  ]);
  for (const subnet of on.subnets.filter((one) => !isIpv6(one)))
    for (const host of hostsOf(subnet)) if (!taken.has(host)) return host;
  return null;
}

function onlyOne(found: readonly OwnedPort[], field: string, what: string): OwnedPort | undefined {
  if (found.length <= 1) return found[0];
  const names = found.slice(0, 5).map(({ port, owner }) => `${port.name} on ${titleOf(owner)}`);
  throw invalid(field, `${found.length} ports have ${what}.`, `Give the name of one, e.g. ${listed(names, 'or')}.`);
}

/** A mistake in what was asked. */
export const invalid = (field: string, message: string, fix?: string): LabError =>
  new LabError('input/invalid', message, { field, ...(fix === undefined ? {} : { fix }) });

/** A name or address that leads nowhere. */
export const unknownPort = (field: string, name: string): LabError =>
  new LabError('input/unknown', `No port has the name or address ${name}.`, {
    field,
    fix: '`ovn-nbctl show` lists the ports.',
  });
