import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeKind, NodeAddresses } from '../../core/recipes/lab-objects.ts';
import { networks } from '../postgres/commands.ts';

/** How many hosts know each other's names from the beginning. */
const knownHosts = 9;

const shortName = (number: number) => `openattic${String(number).padStart(2, '0')}`;

/** E.g. `openattic02.yourdomain.com` for `node-2`, as in openATTIC's documentation. */
export const hostNameOf = (node: string): string => `${shortName(Number(node.replace('node-', '')))}.yourdomain.com`;

/** A host that knows the names of all others, as with DNS. */
export const nodeKind = (image: string): NodeKind => ({
  image,
  networks,
  needs: ['become-users'],
  pids: 256,
  names: (place) => ({ hostname: hostNameOf(place.node), hosts: otherHosts(place) }),
});

function otherHosts({ number, address }: NodeAddresses): Readonly<Record<string, string>> {
  const subnet = (address['mgmt'] ?? '').replace(/\d+$/, '');
  const others = Array.from({ length: knownHosts }, (_, index) => index + 1).filter((other) => other !== number);
  return Object.fromEntries(others.map((other) => [hostNameOf(`node-${other}`), `${subnet}${10 + other}`]));
}

/** Nodes in the shared list of hosts. */
export const registered = (view: LabView | null): readonly string[] => (view?.members ?? []).map(({ name }) => name);
