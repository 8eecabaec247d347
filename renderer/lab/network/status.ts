import type { OwnedPort } from '../../../shared/network/graph.ts';
import type { ChassisPlace, RouterPort, SwitchPort } from '../../../shared/network/network.ts';
import type { Indexed } from './objects.ts';
import { networkWords as words } from './words.ts';

/**
 * A short status text for an object in the Network view. The tone `idle` means that it does not work, but nothing has
 * failed.
 */
export interface Status {
  readonly text: string;
  readonly tone: 'plain' | 'idle' | 'fault';
}

/** Returns the name of a chassis's node, or of the chassis itself if it is not a node of the lab. */
export const placeName = ({ node, chassis }: ChassisPlace): string => node ?? chassis;

/**
 * Describes where a port is bound, or what is wrong with it. For a connected port, naming the switch or router at the
 * other end is left to the caller.
 */
export function portStatus(network: Indexed, { kind, port }: OwnedPort): Status {
  const isUnconnected = !network.peers.has(port.id);
  if (kind === 'switch') return getSwitchPortStatus(port, isUnconnected);
  if (!port.enabled) return { text: words.states.disabled, tone: 'idle' };
  if (isUnconnected) return { text: words.notConnected, tone: 'fault' };
  return gatewayStatus(network, port) ?? { text: '', tone: 'plain' };
}

function getSwitchPortStatus({ state, boundTo, type }: SwitchPort, isUnconnected: boolean): Status {
  const node = boundTo === null ? '' : placeName(boundTo);
  switch (state) {
    case 'up':
      return { text: node, tone: 'plain' };
    case 'node-down':
      return { text: words.isDown(node), tone: 'fault' };
    case 'down':
      return { text: words.states.down, tone: 'fault' };
    case null:
      return isUnconnected && (type === 'router' || type === 'switch')
        ? { text: words.notConnected, tone: 'fault' }
        : { text: type, tone: 'plain' };
    default:
      return { text: words.states[state], tone: 'idle' };
  }
}

/** Describes on which node a distributed gateway port is active. Returns null for any other router port. */
export function gatewayStatus({ southbound }: Indexed, { gateways, activeOn }: RouterPort): Status | null {
  if (gateways.length === 0) return null;
  if (!southbound.answers) return { text: words.gatewayUnknown, tone: 'idle' };
  if (activeOn === null) return { text: words.unclaimed, tone: 'fault' };
  const node = placeName(activeOn);
  return activeOn.runs ? { text: words.gatewayOn(node), tone: 'plain' } : { text: words.isDown(node), tone: 'fault' };
}

/** Summarises the ports that do not work, e.g. `1 down, 2 unbound`. The text is empty if all ports work. */
export function troubleOf(ports: readonly SwitchPort[]): Status {
  const countPorts = (...states: SwitchPort['state'][]) => ports.filter(({ state }) => states.includes(state)).length;
  const down = countPorts('down', 'node-down');
  const parts = [
    [down, words.states['node-down']],
    [countPorts('unbound'), words.states.unbound],
    [countPorts('disabled'), words.states.disabled],
    [countPorts('unknown'), words.states.unknown],
  ] as const;
  const text = parts.flatMap(([number, word]) => (number === 0 ? [] : `${number} ${word}`)).join(', ');
  return { text, tone: down > 0 ? 'fault' : 'idle' };
}
