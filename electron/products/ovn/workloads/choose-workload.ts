import { withoutLength } from '../../../../shared/network/network.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LogicalPortView, LogicalView } from '../../../../shared/model/logical-view.ts';
import { macOf } from '../../../../shared/network/mac-address.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { contains, hostsOf, isAddress, isHostAddress, isIpv6, subnetOf } from '../../../lib/ip.ts';
import type { Workload } from './workload.ts';

/** The settings of the action. Empty: choose one. */
export interface Wish {
  readonly node: string;
  readonly onSwitch: string;
  readonly name: string;
  readonly address: string;
}

/**
 * Completes what the user has left open. A port that exists and is not bound keeps its addresses.
 * @param again this is a retry, so the port may already be on this node
 * @throws LabError 'input/*'
 */
export function chooseWorkload(
  logical: LogicalView,
  wish: Wish,
  again: boolean,
): Workload & { readonly onSwitch: string; readonly known: LogicalPortView | null } {
  const { node } = wish;
  const onSwitch = switchNamed(logical, wish.onSwitch);
  const ports = logical.ports.filter(({ parent }) => parent === onSwitch);
  const name = wish.name === '' ? freeName(logical, wish.onSwitch) : portNamed(logical, ports, wish.name);
  const known = logical.ports.find((port) => port.name === name);
  if (known !== undefined) checkFree(logical, known, { ...wish, onSwitch }, again);
  const isOnlyIpv6 = known !== undefined && ipv4Of(known).length === 0 && ipv6Of(known).length > 0;
  const ipsOf = isOnlyIpv6 ? ipv6Of : ipv4Of;
  const routers = ports.flatMap(({ peer }) => logical.ports.filter((port) => port.name === peer)).flatMap(ipsOf);
  const taken = [...routers, ...ports.filter((port) => port !== known).flatMap(ipsOf)].map(withoutLength);
  const [own = ''] = known === undefined ? [] : ipsOf(known);
  if (own !== '' && wish.address !== '' && withoutLength(wish.address) !== withoutLength(own))
    throw invalid('address', `${wish.name} already has the address ${own}.`, 'Leave the address empty.');
  const address = isOnlyIpv6
    ? withLength(own, routers, 64)
    : addressOf(wish.address || own, routers, taken, wish.onSwitch);
  const gateway =
    routers.map((router) => (contains(router, withoutLength(address)) ? withoutLength(router) : null)).find(Boolean) ??
    null;
  const mac = known && wordsOf(known).find((word) => /^([\da-f]{2}:){5}[\da-f]{2}$/i.test(word));
  if (known !== undefined && mac === undefined && !known.addresses.includes('unknown'))
    throw invalid(
      'name',
      `${wish.name} has no MAC address, so OVN would send it nothing.`,
      'Set one with `ovn-nbctl lsp-set-addresses`, or choose another name.',
    );
  return { name, node, mac: mac ?? macOf(withoutLength(address)), address, gateway, onSwitch, known: known ?? null };
}

const isIpv4 = (address: string) => isAddress(withoutLength(address)) && !isIpv6(address);
const wordsOf = ({ addresses, dynamic = '' }: LogicalPortView) => [...addresses, dynamic].join(' ').split(/\s+/);
const ipv4Of = (port: LogicalPortView) => wordsOf(port).filter(isIpv4);
const ipv6Of = (port: LogicalPortView) =>
  wordsOf(port).filter((word) => isAddress(withoutLength(word)) && isIpv6(word));

/** An address with the prefix length of its router, unless it has its own. */
function withLength(address: string, routers: readonly string[], usual: number): string {
  const length = routers.find((router) => contains(router, address))?.split('/')[1] ?? usual;
  return address.includes('/') ? address : `${address}/${length}`;
}

/** The name in OVN of the switch that has this name, there or for its owner. */
function switchNamed({ switches }: LogicalView, name: string): string {
  const named = switches.filter((one) => one.name === name);
  const found = named.length > 0 ? named : switches.filter(({ alias }) => alias === name);
  const fix =
    named.length > 0
      ? 'Rename one of them.'
      : `Choose ${listed(
          found.map((one) => one.name),
          'or',
        )}.`;
  if (found.length > 1) throw invalid('switch', `${found.length} switches have the name ${name}.`, fix);
  if (found[0] !== undefined) return found[0].name;
  const all = switches.map((one) => one.alias ?? one.name);
  const names = all.filter((one) => one !== '' && all.indexOf(one) === all.lastIndexOf(one)).slice(0, 8);
  throw new LabError('input/unknown', `There is no switch "${name}".`, {
    field: 'settings.switch',
    fix: names.length === 0 ? 'Create one with `ovn-nbctl ls-add`.' : `Choose e.g. ${listed(names, 'or')}.`,
  });
}

/** The same for a port. A name that no port has is that of a new one. @param own the ports of the switch */
function portNamed({ ports }: LogicalView, own: readonly LogicalPortView[], name: string): string {
  if (ports.some((one) => one.name === name)) return name;
  const found = own.filter(({ alias }) => alias === name).map((one) => one.name);
  if (found.length > 1)
    throw invalid('name', `${found.length} ports have the name ${name}.`, `Choose ${listed(found, 'or')}.`);
  return found[0] ?? ports.find(({ alias }) => alias === name)?.name ?? name;
}

function checkFree(
  { switches }: LogicalView,
  { name, alias = name, parent, type, node, childOf }: LogicalPortView,
  wish: Wish,
  again: boolean,
): void {
  const problem =
    parent !== wish.onSwitch
      ? `is a port of ${switches.find((one) => one.name === parent)?.alias ?? parent}`
      : type !== ''
        ? `is a port of the type ${type}`
        : node !== null && childOf === undefined && !(again && node === wish.node)
          ? `is already on ${node}`
          : null;
  if (problem !== null)
    throw new LabError('input/taken', `${alias} ${problem}.`, { field: 'settings.name', fix: 'Choose another name.' });
}

function freeName({ ports }: LogicalView, onSwitch: string): string {
  const names = new Set(ports.map(({ name }) => name));
  let number = 1;
  while (names.has(`${onSwitch}-${number}`)) number += 1;
  return `${onSwitch}-${number}`;
}

/** Without a router nothing says how large a subnet is. It is then taken to be a /24. */
function addressOf(wanted: string, routers: readonly string[], taken: readonly string[], onSwitch: string): string {
  if (wanted === '') {
    const subnet = subnetOf(routers[0] ?? `${taken[0]}/24`);
    if (subnet === null)
      throw invalid('address', `Nothing on ${onSwitch} has an IPv4 address yet.`, 'Give one, e.g. 10.3.0.10/24.');
    for (const host of hostsOf(subnet)) if (!taken.includes(host)) return `${host}/${subnet.split('/')[1]}`;
    throw invalid('address', `${subnet} has no free address.`);
  }
  const address = withLength(wanted, routers, 24);
  if (!isIpv4(address) || subnetOf(address) === null)
    throw invalid('address', `"${wanted}" is no IPv4 address.`, 'Write it like 10.3.0.10 or 10.3.0.10/24.');
  if (!isHostAddress(address))
    throw invalid('address', `${withoutLength(address)} is the network or broadcast address of ${subnetOf(address)}.`);
  if (!wanted.includes('/') && routers.length > 0 && !routers.some((router) => contains(router, wanted)))
    throw invalid(
      'address',
      `${wanted} is not in ${listed(
        routers.flatMap((router) => subnetOf(router) ?? []),
        'or',
      )}, so no router could reach it.`,
      'If you want that, add a prefix length.',
    );
  if (taken.includes(withoutLength(address)))
    throw new LabError('input/taken', `${withoutLength(address)} is in use on ${onSwitch}.`, {
      field: 'settings.address',
    });
  return address;
}

const invalid = (key: string, message: string, fix?: string) =>
  new LabError('input/invalid', message, { field: `settings.${key}`, ...(fix === undefined ? {} : { fix }) });
