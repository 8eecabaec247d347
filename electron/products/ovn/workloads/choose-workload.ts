import { stripPrefixLength } from '../../../../shared/network/network.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LogicalPortView, LogicalView } from '../../../../shared/model/logical-view.ts';
import { deriveMacAddress } from '../../../../shared/network/mac-address.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { isInSubnet, iterateHostAddresses, isIpAddress, isHostAddress, isIpv6, getSubnet } from '../../../lib/ip.ts';
import type { Workload } from './workload.ts';

/** The settings of the action `add-workload`. An empty name or address is chosen automatically. */
export interface WorkloadRequest {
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
  request: WorkloadRequest,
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
  const taken = [...routers, ...ports.filter((port) => port !== known).flatMap(listIps)].map(stripPrefixLength);
  const [existingAddress = ''] = known === undefined ? [] : listIps(known);
  if (
    existingAddress !== '' &&
    request.address !== '' &&
    stripPrefixLength(request.address) !== stripPrefixLength(existingAddress)
  )
    throw invalid('address', `${request.name} already has the address ${existingAddress}.`, 'Leave the address empty.');
  const address = isOnlyIpv6
    ? withLength(existingAddress, routers, 64)
    : resolveAddress(request.address || existingAddress, routers, taken, request.onSwitch);
  const gateway =
    routers
      .map((router) => (isInSubnet(router, stripPrefixLength(address)) ? stripPrefixLength(router) : null))
      .find(Boolean) ?? null;
  const mac = known && listAddressTokens(known).find((word) => /^([\da-f]{2}:){5}[\da-f]{2}$/i.test(word));
  if (known !== undefined && mac === undefined && !known.addresses.includes('unknown'))
    throw invalid(
      'name',
      `${request.name} has no MAC address, so OVN would send it nothing.`,
      'Set one with `ovn-nbctl lsp-set-addresses`, or choose another name.',
    );
  return {
    name,
    node,
    mac: mac ?? deriveMacAddress(stripPrefixLength(address)),
    address,
    gateway,
    onSwitch,
    known: known ?? null,
  };
}

const isIpv4 = (address: string) => isIpAddress(stripPrefixLength(address)) && !isIpv6(address);
const listAddressTokens = ({ addresses, dynamic = '' }: LogicalPortView) =>
  [...addresses, dynamic].join(' ').split(/\s+/);
const listIpv4 = (port: LogicalPortView) => listAddressTokens(port).filter(isIpv4);
const listIpv6 = (port: LogicalPortView) =>
  listAddressTokens(port).filter((word) => isIpAddress(stripPrefixLength(word)) && isIpv6(word));

/** Adds a prefix length to an address that has none: that of its router, or else the default. */
function withLength(address: string, routers: readonly string[], defaultLength: number): string {
  const length = routers.find((router) => isInSubnet(router, address))?.split('/')[1] ?? defaultLength;
  return address.includes('/') ? address : `${address}/${length}`;
}

/** Resolves the name or alias of a switch to its name in OVN. */
function resolveSwitchName({ switches }: LogicalView, name: string): string {
  const named = switches.filter((one) => one.name === name);
  const matches = named.length > 0 ? named : switches.filter(({ alias }) => alias === name);
  const fix =
    named.length > 0
      ? 'Rename one of them.'
      : `Choose ${formatList(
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
    fix: names.length === 0 ? 'Create one with `ovn-nbctl ls-add`.' : `Choose e.g. ${formatList(names, 'or')}.`,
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
    throw invalid('name', `${matches.length} ports have the name ${name}.`, `Choose ${formatList(matches, 'or')}.`);
  return matches[0] ?? ports.find(({ alias }) => alias === name)?.name ?? name;
}

function checkFree(
  { switches }: LogicalView,
  { name, alias = name, parent, type, node, childOf }: LogicalPortView,
  request: WorkloadRequest,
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
    const subnet = getSubnet(routers[0] ?? `${taken[0]}/24`);
    if (subnet === null)
      throw invalid('address', `Nothing on ${onSwitch} has an IPv4 address yet.`, 'Give one, e.g. 10.3.0.10/24.');
    for (const host of iterateHostAddresses(subnet))
      if (!taken.includes(host)) return `${host}/${subnet.split('/')[1]}`;
    throw invalid('address', `${subnet} has no free address.`);
  }
  const address = withLength(requestedAddress, routers, 24);
  if (!isIpv4(address) || getSubnet(address) === null)
    throw invalid('address', `"${requestedAddress}" is no IPv4 address.`, 'Write it like 10.3.0.10 or 10.3.0.10/24.');
  if (!isHostAddress(address))
    throw invalid(
      'address',
      `${stripPrefixLength(address)} is the network or broadcast address of ${getSubnet(address)}.`,
    );
  if (
    !requestedAddress.includes('/') &&
    routers.length > 0 &&
    !routers.some((router) => isInSubnet(router, requestedAddress))
  )
    throw invalid(
      'address',
      `${requestedAddress} is not in ${formatList(
        routers.flatMap((router) => getSubnet(router) ?? []),
        'or',
      )}, so no router could reach it.`,
      'If you want that, add a prefix length.',
    );
  if (taken.includes(stripPrefixLength(address)))
    throw new LabError('input/taken', `${stripPrefixLength(address)} is in use on ${onSwitch}.`, {
      field: 'settings.address',
    });
  return address;
}

const invalid = (key: string, message: string, fix?: string) =>
  new LabError('input/invalid', message, { field: `settings.${key}`, ...(fix === undefined ? {} : { fix }) });
