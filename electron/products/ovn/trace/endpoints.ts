import { LabError } from '../../../../shared/errors.ts';
import type { OwnedPort } from '../../../../shared/network/graph.ts';
import {
  getRowTitle,
  stripPrefixLength,
  type LogicalNetwork,
  type LogicalRouter,
  type LogicalSwitch,
  type SwitchPort,
} from '../../../../shared/network/network.ts';
import type { TraceInput } from '../../../../shared/network/trace.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { subnetContains, parseEndpoint, iterateHostAddresses, isIpAddress, isIpv6 } from '../../../lib/ip.ts';

/** All logical ports of switches and routers, by their names in OVN. The `owner` of a port is its switch or router. */
export type PortsByName = ReadonlyMap<string, OwnedPort>;

/** The switch port from which a traced packet is sent, with its switch. */
export interface SendingPort {
  readonly owner: LogicalSwitch;
  readonly port: SwitchPort;
}

/** Whether two IP addresses are equal, however they are written. An address counts as a subnet of one. */
const isSameAddress = (a: string, b: string): boolean => subnetContains(a, b);

/** Lists the IP addresses of a port, without prefix lengths. */
export const listPortIps = (ownedPort: OwnedPort): readonly string[] =>
  ownedPort.kind === 'switch' ? ownedPort.port.ips : ownedPort.port.networks.map(stripPrefixLength);

/** Lists the router ports that a switch is connected to. */
export const listConnectedRouterPorts = (ports: PortsByName, logicalSwitch: LogicalSwitch) =>
  logicalSwitch.ports
    .flatMap(({ peer }) => ports.get(peer ?? '') ?? [])
    .filter((peerPort) => peerPort.kind === 'router');

/** Lists the addresses that a router translates: those of its NAT rules and load balancers. */
export function listVirtualAddresses(
  network: LogicalNetwork,
  { nat, loadBalancers }: LogicalRouter,
): readonly string[] {
  const balancers = network.loadBalancers.filter(({ id }) => loadBalancers.includes(id));
  const vips = balancers.flatMap((balancer) => balancer.vips.map(({ vip }) => parseEndpoint(vip).address));
  return [...nat.map(({ externalIp }) => externalIp), ...vips];
}

/**
 * Finds the port with this name in OVN, or with this alias.
 * @throws LabError 'input/invalid' if several have the alias
 */
export function findTracePort(ports: PortsByName, field: 'from' | 'to', name: string): OwnedPort | undefined {
  const portsWithAlias = [...ports.values()].filter(
    (ownedPort) => ownedPort.kind === 'switch' && ownedPort.port.alias === name,
  );
  return ports.get(name) ?? getOnlyCandidate(portsWithAlias, field, `the name ${name}`);
}

/**
 * Resolves the port at which a packet starts. `from` is tried as a port's name, then as a port's address, and then as
 * an address outside OVN. A packet from outside starts at a localnet port, which connects a switch to a physical
 * network.
 * @throws LabError 'input/*' unless exactly one port matches, or if that port leads to a router or switch
 */
export function resolveSender(
  network: LogicalNetwork,
  ports: PortsByName,
  { from, to }: Pick<TraceInput, 'from' | 'to'>,
): SendingPort {
  const listPortsWithAddress = () =>
    [...ports.values()].filter((ownedPort) => listPortIps(ownedPort).some((ip) => isSameAddress(ip, from)));
  const sender =
    findTracePort(ports, 'from', from) ??
    getOnlyCandidate(listPortsWithAddress(), 'from', from) ??
    getOnlyCandidate(listIngressPorts(network, ports, from, to), 'from', `a way from ${from}`);
  if (sender === undefined) throw unknownPortError('from', from);
  // Only the ports of workloads and localnet ports can send. A switch port with a `peer` leads to a router or switch.
  if (sender.kind === 'router' || sender.port.peer !== null)
    throw invalidTraceInput(
      'from',
      `${sender.port.name} connects a router or switch. A trace starts at the port of a workload.`,
    );
  return sender;
}

/** Lists the localnet ports through which a packet from an outside address could enter. */
function listIngressPorts(network: LogicalNetwork, ports: PortsByName, from: string, to: string): readonly OwnedPort[] {
  if (!isIpAddress(from)) return [];
  const localnetPorts = [...ports.values()].flatMap((ownedPort) =>
    ownedPort.kind === 'switch' && ownedPort.port.type === 'localnet' ? [ownedPort] : [],
  );
  const isInSwitchSubnet = ({ subnets }: LogicalSwitch, address: string) =>
    subnets.some((subnet) => subnetContains(subnet, address));
  // An address in the subnet of a switch can only enter through that switch's own localnet port. If the switch has
  // none, the list is empty, because the address is then more likely a typo than a host outside.
  const hasRouterThatTranslatesDestination = (logicalSwitch: LogicalSwitch) =>
    listConnectedRouterPorts(ports, logicalSwitch).some(({ owner }) =>
      listVirtualAddresses(network, owner).some((virtualAddress) => isSameAddress(virtualAddress, to)),
    );
  if (network.switches.some((logicalSwitch) => isInSwitchSubnet(logicalSwitch, from))) {
    // Several switches can lead to one physical network, each for its own router.
    const inSubnet = localnetPorts.filter(({ owner }) => isInSwitchSubnet(owner, from));
    const translating = inSubnet.filter(({ owner }) => hasRouterThatTranslatesDestination(owner));
    return translating.length > 0 ? translating : inSubnet;
  }
  // Otherwise try, in this order: the switches with the destination's subnet, the only localnet port, and the switches
  // whose router translates the destination.
  const onDestinationSubnet = localnetPorts.filter(({ owner }) => isInSwitchSubnet(owner, to));
  if (onDestinationSubnet.length > 0) return onDestinationSubnet;
  if (localnetPorts.length === 1) return localnetPorts;
  return localnetPorts.filter(({ owner }) => hasRouterThatTranslatesDestination(owner));
}

/**
 * Finds an address for a port that has none: the first unused one in an IPv4 subnet of its switch. Returns null if
 * there is none.
 */
export function findFreeAddress(
  network: LogicalNetwork,
  ports: PortsByName,
  logicalSwitch: LogicalSwitch,
  excludedAddress: string,
): string | null {
  const routerPorts = listConnectedRouterPorts(ports, logicalSwitch);
  const taken = new Set([
    excludedAddress,
    ...logicalSwitch.ports.flatMap(({ ips }) => ips),
    ...routerPorts.flatMap((ownedPort) => [
      ...listPortIps(ownedPort),
      ...listVirtualAddresses(network, ownedPort.owner),
    ]),
  ]);
  for (const subnet of logicalSwitch.subnets.filter((cidr) => !isIpv6(cidr)))
    for (const host of iterateHostAddresses(subnet)) if (!taken.has(host)) return host;
  return null;
}

/**
 * Returns the only candidate, or undefined if there is none. Throws a validation error if there are several.
 * @param sharedProperty what all candidates have, for the message, e.g. `the name vm1`
 */
function getOnlyCandidate(
  candidates: readonly OwnedPort[],
  field: string,
  sharedProperty: string,
): OwnedPort | undefined {
  if (candidates.length <= 1) return candidates[0];
  const names = candidates.slice(0, 5).map(({ port, owner }) => `${port.name} on ${getRowTitle(owner)}`);
  throw invalidTraceInput(
    field,
    `${candidates.length} ports have ${sharedProperty}.`,
    `Give the name of one, e.g. ${formatList(names, 'or')}.`,
  );
}

/** Creates a validation error for a field of the trace request. */
export const invalidTraceInput = (field: string, message: string, fix?: string): LabError =>
  new LabError('input/invalid', message, { field, ...(fix === undefined ? {} : { fix }) });

/** Creates the error for a name or address that no port has. */
export const unknownPortError = (field: string, name: string): LabError =>
  new LabError('input/unknown', `No port has the name or address ${name}.`, {
    field,
    fix: '`ovn-nbctl show` lists the ports.',
  });
