import { titleOf } from '../../../../shared/network/network.ts';
import type { Indexed } from '../objects.ts';

/** The ports of one switch or router that a trace can begin or end at. */
export interface EndGroup {
  readonly id: string;
  readonly title: string;
  readonly ports: readonly { readonly id: string; readonly name: string; readonly isUp: boolean }[];
}

/** A packet begins at a switch port with an IP address. It can also be sent to the port of a router. */
export function endsOf(network: Indexed | null): Readonly<Record<'from' | 'to', readonly EndGroup[]>> {
  const switches = (network?.switches ?? []).map((one) => ({
    id: one.id,
    title: titleOf(one),
    ports: one.ports
      .filter(({ ips, peer }) => ips.length > 0 && peer === null)
      .map(({ id, name, state }) => ({ id, name, isUp: state === 'up' })),
  }));
  const routers = (network?.routers ?? []).map((one) => ({
    id: one.id,
    title: titleOf(one),
    ports: one.ports.filter(({ networks }) => networks.length > 0).map(({ id, name }) => ({ id, name, isUp: false })),
  }));
  const filled = (groups: readonly EndGroup[]) => groups.filter(({ ports }) => ports.length > 0);
  return { from: filled(switches), to: filled([...switches, ...routers]) };
}

/** The chosen port if it still exists. Otherwise the first one that is up, or the first one at all. Empty if there is none. */
export function choiceOf(groups: readonly EndGroup[], chosen: string | null, except = ''): string {
  const ports = groups.flatMap((group) => group.ports);
  const others = ports.filter(({ name }) => name !== except);
  return (ports.find(({ name }) => name === chosen) ?? others.find(({ isUp }) => isUp) ?? others[0])?.name ?? '';
}
