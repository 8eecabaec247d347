import type { OwnedPort } from '../../../shared/network/graph.ts';
import type { ChassisLocation, RouterPort, SwitchPort } from '../../../shared/network/network.ts';
import type { IndexedNetwork } from './objects.ts';
import { networkWords as words } from './words.ts';

/**
 * A short status text for an object in the Network view. The tone `idle` means that the object does not work, but
 * nothing has failed.
 */
export interface NetworkObjectStatus {
  readonly text: string;
  readonly tone: 'plain' | 'idle' | 'fault';
}

/** Returns the name of a chassis's node, or of the chassis itself if it is not a node of the lab. */
export const getChassisLabel = ({ node, chassis }: ChassisLocation): string => node ?? chassis;

/**
 * Describes where a port is bound, or what is wrong with the port. It never names the port's peer, which the caller can
 * add.
 */
export function getPortStatus(network: IndexedNetwork, { kind, port }: OwnedPort): NetworkObjectStatus {
  const isUnconnected = !network.peers.has(port.id);
  if (kind === 'switch') return getSwitchPortStatus(port, isUnconnected);
  if (!port.enabled) return { text: words.states.disabled, tone: 'idle' };
  if (isUnconnected) return { text: words.notConnected, tone: 'fault' };
  return getGatewayStatus(network, port) ?? { text: '', tone: 'plain' };
}

/** @param isUnconnected whether the port has no peer. Only ports of the types `router` and `switch` need one. */
function getSwitchPortStatus({ state, boundTo, type }: SwitchPort, isUnconnected: boolean): NetworkObjectStatus {
  const node = boundTo === null ? '' : getChassisLabel(boundTo);
  switch (state) {
    case 'up':
      return { text: node, tone: 'plain' };
    case 'node-down':
      return { text: words.nodeIsDown(node), tone: 'fault' };
    case 'down':
      return { text: words.states.down, tone: 'fault' };
    // A port that no single chassis binds, such as a router port, has no state.
    case null:
      return isUnconnected && (type === 'router' || type === 'switch')
        ? { text: words.notConnected, tone: 'fault' }
        : { text: type, tone: 'plain' };
    default:
      return { text: words.states[state], tone: 'idle' };
  }
}

/**
 * Describes on which node a distributed gateway port is active. Such a router port has a list of gateway chassis, of
 * which one is active at a time. Returns null for any other router port.
 */
export function getGatewayStatus(
  { southbound }: IndexedNetwork,
  { gateways, activeOn }: RouterPort,
): NetworkObjectStatus | null {
  if (gateways.length === 0) return null;
  if (!southbound.answers) return { text: words.gatewayUnknown, tone: 'idle' };
  if (activeOn === null) return { text: words.noGateway, tone: 'fault' };
  const node = getChassisLabel(activeOn);
  const { runs: isNodeRunning } = activeOn;
  return isNodeRunning
    ? { text: words.gatewayOn(node), tone: 'plain' }
    : { text: words.nodeIsDown(node), tone: 'fault' };
}

/** Summarises the ports that do not work, e.g. `1 down, 2 unbound`. The text is empty if all ports work. */
export function summarisePortProblems(ports: readonly SwitchPort[]): NetworkObjectStatus {
  const countPorts = (...states: SwitchPort['state'][]) => ports.filter(({ state }) => states.includes(state)).length;
  const downCount = countPorts('down', 'node-down');
  const countsWithLabel = [
    [downCount, words.states['node-down']],
    [countPorts('unbound'), words.states.unbound],
    [countPorts('disabled'), words.states.disabled],
    [countPorts('unknown'), words.states.unknown],
  ] as const;
  const text = countsWithLabel.flatMap(([count, label]) => (count === 0 ? [] : `${count} ${label}`)).join(', ');
  return { text, tone: downCount > 0 ? 'fault' : 'idle' };
}
