import { withoutLength } from '../../../../shared/network/network.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LogicalPortView, LogicalView } from '../../../../shared/model/logical-view.ts';
import { macOf } from '../../../../shared/network/mac-address.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { contains, hostsOf, isAddress, isHostAddress, isIpv6, subnetOf } from '../../../lib/ip.ts';
import type { Workload } from './workload.ts';

/** The settings of the action `add-workload`. An empty name or address is chosen automatically. */
export interface Wish {
  readonly node: string;
  readonly onSwitch: string;
  readonly name: string;
  readonly address: string;
}

/**
 * Resolves the user's request into a workload, choosing the name and address if they are left open. A port that exists
 * and is not bound keeps its addresses, and is returned as `known`.
 * @param isRetry whether this is a retry, so that the port may already be on this node
 * @throws LabError 'input/*'
 */
export function chooseWorkload(
  logical: LogicalView,
  request: Wish,
  isRetry: boolean,
): Workload & { readonly onSwitch: string; readonly known: LogicalPortView | null } {
  const { node } = request;
  const onSwitch = resolveSwitchName(logical, request.onSwitch);
  const ports = logical.ports.filter(({ parent }) => parent === onSwitch);
  const name =
    request.name === '' ? chooseFreeName(logical, request.onSwitch) : resolvePortName(logical, ports, request.name);
  const known = logical.ports.find((port) => port.name === name);
  if (known !== undefined) checkFree(logical, known, { ...request, onSwitch }, isRetry);
  const isOnlyIpv6 = known !== undefined && listIpv4(known).length === 0 && listIpv6(known).length > 0;
  const listIps = isOnlyIpv6 ? listIpv6 : listIpv4;
  const routers = ports.flatMap(({ peer }) => logical.ports.filter((port) => port.name === peer)).flatMap(listIps);
  const taken = [...routers, ...ports.filter((port) => port !== known).flatMap(listIps)].map(withoutLength);
  const [existingAddress = ''] = known === undefined ? [] : listIps(known);
  if (
    existingAddress !== '' &&
    request.address !== '' &&
    withoutLength(request.address) !== withoutLength(existingAddress)
  )
    throw invalid('address', `${request.name} already has the address ${existingAddress}.`, 'Leave the address empty.');
  const address = isOnlyIpv6
    ? withLength(existingAddress, routers, 64)
    : resolveAddress(request.address || existingAddress, routers, taken, request.onSwitch);
  const gateway =
    routers.map((router) => (contains(router, withoutLength(address)) ? withoutLength(router) : null)).find(Boolean) ??
    null;
  const mac = known && listAddressTokens(known).find((word) => /^([\da-f]{2}:){5}[\da-f]{2}$/i.test(word));
  if (known !== undefined && mac === undefined && !known.addresses.includes('unknown'))
    throw invalid(
      'name',
      `${request.name} has no MAC address, so OVN would send it nothing.`,
      'Set one with `ovn-nbctl lsp-set-addresses`, or choose another name.',
    );
  return { name, node, mac: mac ?? macOf(withoutLength(address)), address, gateway, onSwitch, known: known ?? null };
}

const isIpv4 = (address: string) => isAddress(withoutLength(address)) && !isIpv6(address);
const listAddressTokens = ({ addresses, dynamic = '' }: LogicalPortView) =>
  [...addresses, dynamic].join(' ').split(/\s+/);
const listIpv4 = (port: LogicalPortView) => listAddressTokens(port).filter(isIpv4);
const listIpv6 = (port: LogicalPortView) =>
  listAddressTokens(port).filter((word) => isAddress(withoutLength(word)) && isIpv6(word));

/** Adds a prefix length to an address that has none: that of its router, or else the default. */
function withLength(address: string, routers: readonly string[], defaultLength: number): string {
  const length = routers.find((router) => contains(router, address))?.split('/')[1] ?? defaultLength;
  return address.includes('/') ? address : `${address}/${length}`;
}

/** Resolves the name or alias of a switch to its name in OVN. */
function resolveSwitchName({ switches }: LogicalView, name: string): string {
  const named = switches.filter((one) => one.name === name);
  const matches = named.length > 0 ? named : switches.filter(({ alias }) => alias === name);
  const fix =
    named.length > 0
      ? 'Rename one of them.'
      : `Choose ${listed(
          matches.map((one) => one.name),
          'or',
        )}.`;
  if (matches.length > 1) throw invalid('switch', `${matches.length} switches have the name ${name}.`, fix);
  if (matches[0] !== undefined) return matches[0].name;
  const displayNames = switches.map((one) => one.alias ?? one.name);
  const names = displayNames
    .filter((one) => one !== '' && displayNames.indexOf(one) === displayNames.lastIndexOf(one))
    .slice(0, 8);
  throw new LabError('input/unknown', `There is no switch "${name}".`, {
    field: 'settings.switch',
    fix: names.length === 0 ? 'Create one with `ovn-nbctl ls-add`.' : `Choose e.g. ${listed(names, 'or')}.`,
  });
}

/**
 * Resolves the name or alias of a port to its name in OVN. A name that no port has is that of a new port.
 * @param switchPorts the ports of the chosen switch
 */
function resolvePortName({ ports }: LogicalView, switchPorts: readonly LogicalPortView[], name: string): string {
  if (ports.some((one) => one.name === name)) return name;
  const matches = switchPorts.filter(({ alias }) => alias === name).map((one) => one.name);
  if (matches.length > 1)
    throw invalid('name', `${matches.length} ports have the name ${name}.`, `Choose ${listed(matches, 'or')}.`);
  return matches[0] ?? ports.find(({ alias }) => alias === name)?.name ?? name;
}

function checkFree(
  { switches }: LogicalView,
  { name, alias = name, parent, type, node, childOf }: LogicalPortView,
  request: Wish,
  isRetry: boolean,
): void {
  const problem =
    parent !== request.onSwitch
      ? `is a port of ${switches.find((one) => one.name === parent)?.alias ?? parent}`
      : type !== ''
        ? `is a port of the type ${type}`
        : node !== null && childOf === undefined && !(isRetry && node === request.node)
          ? `is already on ${node}`
          : null;
  if (problem !== null)
    throw new LabError('input/taken', `${alias} ${problem}.`, { field: 'settings.name', fix: 'Choose another name.' });
}

function chooseFreeName({ ports }: LogicalView, onSwitch: string): string {
  const names = new Set(ports.map(({ name }) => name));
  let number = 1;
  while (names.has(`${onSwitch}-${number}`)) number += 1;
  return `${onSwitch}-${number}`;
}

/**
 * Validates the requested IPv4 address, or chooses a free one. Without a router nothing shows how large the subnet is,
 * so it is taken to be a /24.
 */
function resolveAddress(
  requestedAddress: string,
  routers: readonly string[],
  taken: readonly string[],
  onSwitch: string,
): string {
  if (requestedAddress === '') {
    const subnet = subnetOf(routers[0] ?? `${taken[0]}/24`);
    if (subnet === null)
      throw invalid('address', `Nothing on ${onSwitch} has an IPv4 address yet.`, 'Give one, e.g. 10.3.0.10/24.');
    for (const host of hostsOf(subnet)) if (!taken.includes(host)) return `${host}/${subnet.split('/')[1]}`;
    throw invalid('address', `${subnet} has no free address.`);
  }
  const address = withLength(requestedAddress, routers, 24);
  if (!isIpv4(address) || subnetOf(address) === null)
    throw invalid('address', `"${requestedAddress}" is no IPv4 address.`, 'Write it like 10.3.0.10 or 10.3.0.10/24.');
  if (!isHostAddress(address))
    throw invalid('address', `${withoutLength(address)} is the network or broadcast address of ${subnetOf(address)}.`);
  if (
    !requestedAddress.includes('/') &&
    routers.length > 0 &&
    !routers.some((router) => contains(router, requestedAddress))
  )
    throw invalid(
      'address',
      `${requestedAddress} is not in ${listed(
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
