import { titleOf, type Named, type SwitchPort } from '../../../../shared/network/network.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';
import type { Indexed } from '../objects.ts';

/** The ports of one switch or router that a trace can begin or end at. */
export interface EndGroup {
  readonly id: string;
  readonly title: string;
  readonly ports: readonly (Named & { readonly isUp: boolean })[];
}

/**
 * A packet begins at a switch port, also at one to the outside. It goes to a port with an IP address, also of a router.
 */
export function endsOf(network: Indexed | null): Readonly<Record<'from' | 'to', readonly EndGroup[]>> {
  const switches = (fits: (port: SwitchPort) => boolean) =>
    (network?.switches ?? []).map((one) => ({
      id: one.id,
      title: titleOf(one),
      ports: one.ports
        .filter((port) => port.peer === null && fits(port))
        .map((port) => ({ ...port, isUp: port.state === 'up' })),
    }));
  const routers = (network?.routers ?? []).map((one) => ({
    id: one.id,
    title: titleOf(one),
    ports: one.ports
      .filter(({ networks }) => networks.length > 0)
      .map(({ id, name }) => ({ id, name, alias: network?.peers.get(id)?.owner.alias ?? name, isUp: false })),
  }));
  const listed = (groups: readonly EndGroup[]) =>
    groups
      .filter(({ ports }) => ports.length > 0)
      .map((group) => ({ ...group, ports: group.ports.toSorted((a, b) => compareNames(titleOf(a), titleOf(b))) }))
      .toSorted((a, b) => compareNames(a.title, b.title));
  return {
    from: listed(switches(({ addresses }) => addresses.length > 0)),
    to: [...listed(switches(({ ips }) => ips.length > 0)), ...listed(routers)],
  };
}

/**
 * The chosen port if it still exists. Otherwise the first one that is up, or the first one at all. Empty if there is
 * none.
 */
export function choiceOf(groups: readonly EndGroup[], chosen: string | null, except = ''): string {
  const ports = groups.flatMap((group) => group.ports);
  const others = ports.filter(({ name }) => name !== except);
  return (ports.find(({ name }) => name === chosen) ?? others.find(({ isUp }) => isUp) ?? others[0])?.name ?? '';
}
