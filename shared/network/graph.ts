import type { LogicalNetwork, LogicalRouter, LogicalSwitch, RouterPort, SwitchPort } from './network.ts';

/** A port with the switch or router that has it. */
export type OwnedPort =
  | { readonly kind: 'switch'; readonly owner: LogicalSwitch; readonly port: SwitchPort }
  | { readonly kind: 'router'; readonly owner: LogicalRouter; readonly port: RouterPort };

/** Two ports that are patched together. If one of them is the port of a router, that is `a`. */
export interface PortConnection {
  /** The ids of both ports. */
  readonly id: string;
  readonly a: OwnedPort;
  readonly b: OwnedPort;
}

/** Indexes all ports by name. ovn-northd ignores a router port that has the name of a switch port, and so does this. */
export function indexPortsByName({ routers, switches }: LogicalNetwork): ReadonlyMap<string, OwnedPort> {
  return new Map<string, OwnedPort>([
    ...routers.flatMap((owner) => owner.ports.map((port) => [port.name, { kind: 'router', owner, port }] as const)),
    ...switches.flatMap((owner) => owner.ports.map((port) => [port.name, { kind: 'switch', owner, port }] as const)),
  ]);
}

/**
 * Returns the name to display for a port: its own alias, or else the alias of the switch or router that it leads to, or
 * else its name. OpenStack Neutron gives no alias to the ports of a connection.
 */
export function portTitle(ports: ReadonlyMap<string, OwnedPort>, name: string): string {
  const owned = ports.get(name);
  // A router port does not name the switch port that it is connected to, so look for the port that names it.
  const peerPort = owned?.kind === 'router' ? [...ports.values()].find(({ port }) => port.peer === name) : undefined;
  const alias = owned?.kind === 'switch' ? owned.port.alias : undefined;
  const connectedPort = ports.get(owned?.port.peer ?? '') ?? peerPort;
  return alias ?? connectedPort?.owner.alias ?? name;
}

/** Lists each connection once, even if both of its ports name each other. A port whose peer does not exist has none. */
export function listPortConnections(network: LogicalNetwork): readonly PortConnection[] {
  const ports = indexPortsByName(network);
  const connections = new Map<string, PortConnection>();
  for (const owned of ports.values()) {
    const peer = ports.get(owned.port.peer ?? '');
    if (owned.port.peer === null || peer === undefined) continue;
    const isValidPeer = peer !== owned && peer.kind === peerKind(owned);
    if (!isValidPeer) continue;
    // Order the two ends, so that both give the same id: a router's port first, and otherwise by name.
    const isFirst = owned.kind === peer.kind ? owned.port.name < peer.port.name : owned.kind === 'router';
    const [a, b] = isFirst ? [owned, peer] : [peer, owned];
    const id = `${a.port.id} ${b.port.id}`;
    connections.set(id, { id, a, b });
  }
  return [...connections.values()];
}

/** Whether the port itself is disabled, regardless of its router. */
export const isPortDisabled = ({ kind, port }: OwnedPort): boolean =>
  kind === 'router' ? !port.enabled : port.state === 'disabled';

/** Returns the kind that a port's peer must have. Only a switch port of type `switch` leads to another switch. */
const peerKind = (one: OwnedPort) => (one.kind === 'switch' && one.port.type === 'switch' ? 'switch' : 'router');
