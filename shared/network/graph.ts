import type { LogicalNetwork, LogicalRouter, LogicalSwitch, RouterPort, SwitchPort } from './network.ts';

/** A port with the switch or router that has it. */
export type OwnedPort =
  | { readonly kind: 'switch'; readonly owner: LogicalSwitch; readonly port: SwitchPort }
  | { readonly kind: 'router'; readonly owner: LogicalRouter; readonly port: RouterPort };

/** Two ports that are patched together. If one of them is the port of a router, that is `a`. */
export interface Connection {
  /** The ids of both ports. */
  readonly id: string;
  readonly a: OwnedPort;
  readonly b: OwnedPort;
}

/** All ports by name. ovn-northd ignores a router port that has the name of a switch port, and so does this. */
export function portsByName({ routers, switches }: LogicalNetwork): ReadonlyMap<string, OwnedPort> {
  return new Map<string, OwnedPort>([
    ...routers.flatMap((owner) => owner.ports.map((port) => [port.name, { kind: 'router', owner, port }] as const)),
    ...switches.flatMap((owner) => owner.ports.map((port) => [port.name, { kind: 'switch', owner, port }] as const)),
  ]);
}

/**
 * What to call the port with this name. Neutron gives none to the ports of a connection, so they take that of what they
 * lead to.
 */
export function portTitle(ports: ReadonlyMap<string, OwnedPort>, name: string): string {
  const one = ports.get(name);
  const back = one?.kind === 'router' ? [...ports.values()].find(({ port }) => port.peer === name) : undefined;
  const own = one?.kind === 'switch' ? one.port.alias : undefined;
  return own ?? (ports.get(one?.port.peer ?? '') ?? back)?.owner.alias ?? name;
}

/** Each connection once, also if both of its ports name each other. A peer that does not exist gives none. */
export function connectionsOf(network: LogicalNetwork): readonly Connection[] {
  const ports = portsByName(network);
  const found = new Map<string, Connection>();
  for (const one of ports.values()) {
    const other = ports.get(one.port.peer ?? '');
    if (one.port.peer === null || other === undefined || other === one || other.kind !== peerKind(one)) continue;
    const isFirst = one.kind === other.kind ? one.port.name < other.port.name : one.kind === 'router';
    const [a, b] = isFirst ? [one, other] : [other, one];
    const id = `${a.port.id} ${b.port.id}`;
    found.set(id, { id, a, b });
  }
  return [...found.values()];
}

/** The port itself, whatever its router is. */
export const isDisabled = ({ kind, port }: OwnedPort): boolean =>
  kind === 'router' ? !port.enabled : port.state === 'disabled';

const peerKind = (one: OwnedPort) => (one.kind === 'switch' && one.port.type === 'switch' ? 'switch' : 'router');
