import { getRowTitle, type NamedRow, type SwitchPort } from '../../../../shared/network/network.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';
import type { IndexedNetwork } from '../objects.ts';

/** The ports of one switch or router that can be the source or destination of a packet trace. */
export interface TraceEndpointGroup {
  readonly id: string;
  readonly title: string;
  readonly ports: readonly (NamedRow & { readonly isUp: boolean })[];
}

/**
 * Lists the choices for a trace's source (`from`) and destination (`to`). The source is a switch port with any address.
 * The destination is a switch port or router port with an IP address.
 */
export function listTraceEndpoints(
  network: IndexedNetwork | null,
): Readonly<Record<'from' | 'to', readonly TraceEndpointGroup[]>> {
  // A port with a `peer` only connects its switch to a router or another switch, so it is not offered.
  const listSwitchGroups = (isEligible: (port: SwitchPort) => boolean) =>
    (network?.switches ?? []).map((logicalSwitch) => ({
      id: logicalSwitch.id,
      title: getRowTitle(logicalSwitch),
      ports: logicalSwitch.ports
        .filter((port) => port.peer === null && isEligible(port))
        .map((port) => ({ ...port, isUp: port.state === 'up' })),
    }));
  // A router port is titled by the alias of the switch or router that it leads to, or else by its own name.
  const routerGroups = (network?.routers ?? []).map((router) => ({
    id: router.id,
    title: getRowTitle(router),
    ports: router.ports
      .filter(({ networks: ipNetworks }) => ipNetworks.length > 0)
      .map(({ id, name }) => ({ id, name, alias: network?.peers.get(id)?.owner.alias ?? name, isUp: false })),
  }));
  const sortNonEmptyGroups = (groups: readonly TraceEndpointGroup[]) =>
    groups
      .filter(({ ports }) => ports.length > 0)
      .map((group) => ({
        ...group,
        ports: group.ports.toSorted((a, b) => compareNames(getRowTitle(a), getRowTitle(b))),
      }))
      .toSorted((a, b) => compareNames(a.title, b.title));
  return {
    from: sortNonEmptyGroups(listSwitchGroups(({ addresses }) => addresses.length > 0)),
    to: [...sortNonEmptyGroups(listSwitchGroups(({ ips }) => ips.length > 0)), ...sortNonEmptyGroups(routerGroups)],
  };
}

/**
 * Returns the name of the port to use: the chosen one if it still exists, or else the first that is up, or else the
 * first. Returns an empty string if there is no port.
 * @param otherEndpoint the port at the other end of the trace, which is never the default
 */
export function resolveTraceEndpoint(
  groups: readonly TraceEndpointGroup[],
  chosenName: string | null,
  otherEndpoint = '',
): string {
  const ports = groups.flatMap((group) => group.ports);
  const defaultCandidates = ports.filter(({ name }) => name !== otherEndpoint);
  const chosenPort = ports.find(({ name }) => name === chosenName);
  return (chosenPort ?? defaultCandidates.find(({ isUp }) => isUp) ?? defaultCandidates[0])?.name ?? '';
}
