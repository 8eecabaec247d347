import type { LogicalNetwork, LogicalRouter, LogicalSwitch, RouterPort, SwitchPort } from './network.ts';

/** A port with the switch or router that has it. */
export type OwnedPort =
  | { readonly kind: 'switch'; readonly owner: LogicalSwitch; readonly port: SwitchPort }
  | { readonly kind: 'router'; readonly owner: LogicalRouter; readonly port: RouterPort };

/** Two ports that are patched together. If only one of them belongs to a router, that one is `a`. */
export interface PortConnection {
  /** The ids of both ports. */
  readonly id: string;
  readonly a: OwnedPort;
  readonly b: OwnedPort;
}

/** Indexes all ports by name. As in ovn-northd, a switch port wins over a router port of the same name. */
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
export function getPortTitle(ports: ReadonlyMap<string, OwnedPort>, name: string): string {
  const ownedPort = ports.get(name);
  // A router port does not name the switch port that it is connected to, so search for a port that names it as its
  // peer.
  const reversePeer =
    ownedPort?.kind === 'router' ? [...ports.values()].find(({ port }) => port.peer === name) : undefined;
  const alias = ownedPort?.kind === 'switch' ? ownedPort.port.alias : undefined;
  const namedPeer = ports.get(ownedPort?.port.peer ?? '');
  const connectedPort = namedPeer ?? reversePeer;
  return alias ?? connectedPort?.owner.alias ?? name;
}

/** Lists each connection once, even if both of its ports name each other. A port whose peer does not exist has none. */
export function listPortConnections(network: LogicalNetwork): readonly PortConnection[] {
  const ports = indexPortsByName(network);
  const connections = new Map<string, PortConnection>();
  for (const ownedPort of ports.values()) {
    const peer = ports.get(ownedPort.port.peer ?? '');
    if (ownedPort.port.peer === null || peer === undefined) continue;
    const isValidPeer = peer !== ownedPort && peer.kind === getExpectedPeerKind(ownedPort);
    if (!isValidPeer) continue;
    // Order the two ends, so that the connection gets the same id from either end: a router's port first, and otherwise
    // by name.
    const comesBeforePeer =
      ownedPort.kind === peer.kind ? ownedPort.port.name < peer.port.name : ownedPort.kind === 'router';
    const [a, b] = comesBeforePeer ? [ownedPort, peer] : [peer, ownedPort];
    const id = `${a.port.id} ${b.port.id}`;
    connections.set(id, { id, a, b });
  }
  return [...connections.values()];
}

/** Whether the port itself is disabled, regardless of its router. */
export const isPortDisabled = ({ kind, port }: OwnedPort): boolean =>
  kind === 'router' ? !port.enabled : port.state === 'disabled';

/** Returns the kind that a port's peer must have. Only a switch port of type `switch` leads to another switch. */
const getExpectedPeerKind = (ownedPort: OwnedPort) =>
  ownedPort.kind === 'switch' && ownedPort.port.type === 'switch' ? 'switch' : 'router';
