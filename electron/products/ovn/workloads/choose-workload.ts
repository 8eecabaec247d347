import { stripPrefixLength } from '../../../../shared/network/network.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LogicalPortView, LogicalView } from '../../../../shared/model/logical-view.ts';
import { deriveMacAddress } from '../../../../shared/network/mac-address.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import {
  subnetContains,
  iterateHostAddresses,
  isIpAddress,
  isHostAddress,
  isIpv6,
  getSubnet,
} from '../../../lib/ip.ts';
import type { Workload } from './workload.ts';

/** The settings of the action `add-workload`. An empty name or address is chosen automatically. */
export interface WorkloadRequest {
  readonly node: string;
  readonly switchName: string;
  readonly name: string;
  readonly address: string;
}

/**
 * Resolves the user's request into a workload, choosing the name and address if they are left empty. If the name is
 * that of an existing port that is not bound to a node, the workload takes that port's addresses.
 * @param isRetry whether this is a retry, so that the port may already be on this node
 * @throws LabError 'input/*'
 */
export function chooseWorkload(
  logical: LogicalView,
  request: WorkloadRequest,
  isRetry: boolean,
): Workload & { readonly switchName: string; readonly existingPort: LogicalPortView | null } {
  const { node } = request;
  // `request.switchName` is what the user typed, and can be an alias: the name in Neutron or Kubernetes. Messages and
  // new port names use that. `switchName` is the name in OVN.
  const switchName = resolveSwitchName(logical, request.switchName);
  const switchPorts = logical.ports.filter(({ parent }) => parent === switchName);
  const name =
    request.name === ''
      ? chooseFreeName(logical, request.switchName)
      : resolvePortName(logical, switchPorts, request.name);
  const existingPort = logical.ports.find((port) => port.name === name);
  if (existingPort !== undefined) requireFreePort(logical, existingPort, { ...request, switchName }, isRetry);
  const { address, gateway } = chooseAddressAndGateway(logical, switchPorts, existingPort, request);
  const existingMac = existingPort === undefined ? undefined : getPortMac(existingPort, request);
  return {
    name,
    node,
    mac: existingMac ?? deriveMacAddress(stripPrefixLength(address)),
    address,
    gateway,
    switchName,
    existingPort: existingPort ?? null,
  };
}

/**
 * Chooses a workload's IP address, with its prefix length: that of the existing port, or else the requested one, or
 * else a free one. It is IPv4, unless the existing port only has IPv6 addresses. The gateway is the address of a
 * connected router in the same subnet, or null if there is none.
 * @param switchPorts the ports of the chosen switch
 */
function chooseAddressAndGateway(
  logical: LogicalView,
  switchPorts: readonly LogicalPortView[],
  existingPort: LogicalPortView | undefined,
  request: WorkloadRequest,
): { readonly address: string; readonly gateway: string | null } {
  const isOnlyIpv6 =
    existingPort !== undefined && listIpv4(existingPort).length === 0 && listIpv6(existingPort).length > 0;
  const listIps = isOnlyIpv6 ? listIpv6 : listIpv4;
  // A switch port's `peer` is the router port to which it is connected. A router's addresses have a prefix length,
  // e.g. `10.3.0.1/24`, so they also tell the subnets of the switch.
  const routerPorts = switchPorts.flatMap(({ peer }) => logical.ports.filter((port) => port.name === peer));
  const routerAddresses = routerPorts.flatMap(listIps);
  const takenAddresses = [
    ...routerAddresses,
    ...switchPorts.filter((port) => port !== existingPort).flatMap(listIps),
  ].map(stripPrefixLength);
  const [existingAddress = ''] = existingPort === undefined ? [] : listIps(existingPort);
  const contradictsExistingAddress =
    existingAddress !== '' &&
    request.address !== '' &&
    stripPrefixLength(request.address) !== stripPrefixLength(existingAddress);
  if (contradictsExistingAddress)
    throw invalidSetting(
      'address',
      `${request.name} already has the address ${existingAddress}.`,
      'Leave the address empty.',
    );
  const address = isOnlyIpv6
    ? withPrefixLength(existingAddress, routerAddresses, 64)
    : resolveAddress(request.address || existingAddress, routerAddresses, takenAddresses, request.switchName);
  const gatewayCidr = routerAddresses.find((routerAddress) =>
    subnetContains(routerAddress, stripPrefixLength(address)),
  );
  return { address, gateway: gatewayCidr === undefined ? null : stripPrefixLength(gatewayCidr) };
}

/**
 * Returns the MAC address of an existing port, and refuses a port without one. The exception is a port with the
 * address `unknown`, for which it returns undefined: OVN sends such a port the frames for all unknown MAC addresses.
 */
function getPortMac(port: LogicalPortView, request: WorkloadRequest): string | undefined {
  const mac = listAddressTokens(port).find(isMacAddress);
  if (mac === undefined && !port.addresses.includes('unknown'))
    throw invalidSetting(
      'name',
      `${request.name} has no MAC address, so OVN would send it nothing.`,
      'Set one with `ovn-nbctl lsp-set-addresses`, or choose another name.',
    );
  return mac;
}

const isMacAddress = (token: string) => /^([\da-f]{2}:){5}[\da-f]{2}$/i.test(token);
const isIpv4 = (address: string) => isIpAddress(stripPrefixLength(address)) && !isIpv6(address);
/**
 * Lists the MAC and IP addresses of a port, and keywords such as `unknown`. `dynamic` holds those that OVN has
 * assigned.
 */
const listAddressTokens = ({ addresses, dynamic = '' }: LogicalPortView) =>
  [...addresses, dynamic].join(' ').split(/\s+/);
const listIpv4 = (port: LogicalPortView) => listAddressTokens(port).filter(isIpv4);
const listIpv6 = (port: LogicalPortView) =>
  listAddressTokens(port).filter((token) => isIpAddress(stripPrefixLength(token)) && isIpv6(token));

/**
 * Adds a prefix length to an address that has none: that of the router address in whose subnet it lies, or else the
 * default.
 */
function withPrefixLength(address: string, routerAddresses: readonly string[], defaultLength: number): string {
  const length =
    routerAddresses.find((routerAddress) => subnetContains(routerAddress, address))?.split('/')[1] ?? defaultLength;
  return address.includes('/') ? address : `${address}/${length}`;
}

/** Resolves the name or alias of a switch to its name in OVN. */
function resolveSwitchName({ switches }: LogicalView, name: string): string {
  const switchesWithName = switches.filter((one) => one.name === name);
  const matches = switchesWithName.length > 0 ? switchesWithName : switches.filter(({ alias }) => alias === name);
  const ambiguityFix =
    switchesWithName.length > 0
      ? 'Rename one of them.'
      : `Choose ${formatList(
          matches.map((one) => one.name),
          'or',
        )}.`;
  if (matches.length > 1)
    throw invalidSetting('switch', `${matches.length} switches have the name ${name}.`, ambiguityFix);
  if (matches[0] !== undefined) return matches[0].name;
  // No switch matches, so suggest up to eight unambiguous names.
  const displayNames = switches.map((one) => one.alias ?? one.name);
  const uniqueNames = displayNames
    .filter((one) => one !== '' && displayNames.indexOf(one) === displayNames.lastIndexOf(one))
    .slice(0, 8);
  throw new LabError('input/unknown', `There is no switch "${name}".`, {
    field: 'settings.switch',
    fix:
      uniqueNames.length === 0
        ? 'Create one with `ovn-nbctl ls-add`.'
        : `Choose e.g. ${formatList(uniqueNames, 'or')}.`,
  });
}

/**
 * Resolves the name or alias of a port to its name in OVN. An alias on the chosen switch takes precedence over one on
 * another switch. A name that matches no port is returned unchanged, as the name of a new port.
 * @param switchPorts the ports of the chosen switch
 */
function resolvePortName({ ports }: LogicalView, switchPorts: readonly LogicalPortView[], name: string): string {
  if (ports.some((one) => one.name === name)) return name;
  const matches = switchPorts.filter(({ alias }) => alias === name).map((one) => one.name);
  if (matches.length > 1)
    throw invalidSetting(
      'name',
      `${matches.length} ports have the name ${name}.`,
      `Choose ${formatList(matches, 'or')}.`,
    );
  return matches[0] ?? ports.find(({ alias }) => alias === name)?.name ?? name;
}

/**
 * Refuses an existing port that is on another switch, is not a workload's port, or is already bound to a node.
 * @param request the request, with the switch's name in OVN
 */
function requireFreePort(
  { switches }: LogicalView,
  { name, alias = name, parent: portSwitch, type, node: boundNode, childOf: trunkParent }: LogicalPortView,
  request: WorkloadRequest,
  isRetry: boolean,
): void {
  // OVN gives ordinary ports an empty type, unlike e.g. `router` or `localnet` ports.
  const isWorkloadPort = type === '';
  const isBoundByEarlierAttempt = isRetry && boundNode === request.node;
  // A port in a trunk is only bound through its parent port, so it counts as free.
  const isBound = boundNode !== null && trunkParent === undefined;
  let problem: string | null = null;
  if (portSwitch !== request.switchName)
    problem = `is a port of ${switches.find((one) => one.name === portSwitch)?.alias ?? portSwitch}`;
  else if (!isWorkloadPort) problem = `is a port of the type ${type}`;
  else if (isBound && !isBoundByEarlierAttempt) problem = `is already on ${boundNode}`;
  if (problem !== null)
    throw new LabError('input/taken', `${alias} ${problem}.`, { field: 'settings.name', fix: 'Choose another name.' });
}

/** Returns the first unused port name of the form `SWITCH-1`, `SWITCH-2`, and so on. */
function chooseFreeName({ ports }: LogicalView, switchName: string): string {
  const names = new Set(ports.map(({ name }) => name));
  let number = 1;
  while (names.has(`${switchName}-${number}`)) number += 1;
  return `${switchName}-${number}`;
}

/**
 * Validates the requested IPv4 address or, if it is empty, chooses a free one. Without a router nothing shows how large
 * the subnet is, so it is taken to be a /24.
 */
function resolveAddress(
  requestedAddress: string,
  routerAddresses: readonly string[],
  takenAddresses: readonly string[],
  switchName: string,
): string {
  if (requestedAddress === '') {
    const subnet = getSubnet(routerAddresses[0] ?? `${takenAddresses[0]}/24`);
    if (subnet === null)
      throw invalidSetting(
        'address',
        `Nothing on ${switchName} has an IPv4 address yet.`,
        'Give one, e.g. 10.3.0.10/24.',
      );
    for (const host of iterateHostAddresses(subnet))
      if (!takenAddresses.includes(host)) return `${host}/${subnet.split('/')[1]}`;
    throw invalidSetting('address', `${subnet} has no free address.`);
  }
  const address = withPrefixLength(requestedAddress, routerAddresses, 24);
  if (!isIpv4(address) || getSubnet(address) === null)
    throw invalidSetting(
      'address',
      `"${requestedAddress}" is no IPv4 address.`,
      'Write it like 10.3.0.10 or 10.3.0.10/24.',
    );
  if (!isHostAddress(address))
    throw invalidSetting(
      'address',
      `${stripPrefixLength(address)} is the network or broadcast address of ${getSubnet(address)}.`,
    );
  const hasPrefixLength = requestedAddress.includes('/');
  const isOutsideRouterSubnets =
    routerAddresses.length > 0 &&
    !routerAddresses.some((routerAddress) => subnetContains(routerAddress, requestedAddress));
  if (!hasPrefixLength && isOutsideRouterSubnets)
    throw invalidSetting(
      'address',
      `${requestedAddress} is not in ${formatList(
        routerAddresses.flatMap((routerAddress) => getSubnet(routerAddress) ?? []),
        'or',
      )}, so no router could reach it.`,
      'If you want that, add a prefix length.',
    );
  if (takenAddresses.includes(stripPrefixLength(address)))
    throw new LabError('input/taken', `${stripPrefixLength(address)} is in use on ${switchName}.`, {
      field: 'settings.address',
    });
  return address;
}

const invalidSetting = (key: string, message: string, fix?: string) =>
  new LabError('input/invalid', message, { field: `settings.${key}`, ...(fix === undefined ? {} : { fix }) });
