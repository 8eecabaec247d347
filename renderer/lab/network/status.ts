import type { OwnedPort } from '../../../shared/network/graph.ts';
import type { ChassisPlace, RouterPort, SwitchPort } from '../../../shared/network/network.ts';
import type { Indexed } from './objects.ts';
import { networkWords as words } from './words.ts';

/** A few words about the state of something. `idle`: it does not work, but nothing has failed. */
export interface Status {
  readonly text: string;
  readonly tone: 'plain' | 'idle' | 'fault';
}

/** The name of its node, or of the chassis if that is no node of the lab. */
export const placeName = ({ node, chassis }: ChassisPlace): string => node ?? chassis;

/**
 * Where a port is, or what is wrong with it. For a connected port, the switch or router at the other end is left to the
 * caller.
 */
export function portStatus(network: Indexed, { kind, port }: OwnedPort): Status {
  const isLoose = !network.peers.has(port.id);
  if (kind === 'switch') return switchPortStatus(port, isLoose);
  if (!port.enabled) return { text: words.states.disabled, tone: 'idle' };
  if (isLoose) return { text: words.notConnected, tone: 'fault' };
  return gatewayStatus(network, port) ?? { text: '', tone: 'plain' };
}

function switchPortStatus({ state, boundTo, type }: SwitchPort, isLoose: boolean): Status {
  const node = boundTo === null ? '' : placeName(boundTo);
  switch (state) {
    case 'up':
      return { text: node, tone: 'plain' };
    case 'node-down':
      return { text: words.isDown(node), tone: 'fault' };
    case 'down':
      return { text: words.states.down, tone: 'fault' };
    case null:
      return isLoose && (type === 'router' || type === 'switch')
        ? { text: words.notConnected, tone: 'fault' }
        : { text: type, tone: 'plain' };
    default:
      return { text: words.states[state], tone: 'idle' };
  }
}

/** Null unless it is a distributed gateway port. */
export function gatewayStatus({ southbound }: Indexed, { gateways, activeOn }: RouterPort): Status | null {
  if (gateways.length === 0) return null;
  if (!southbound.answers) return { text: words.gatewayUnknown, tone: 'idle' };
  if (activeOn === null) return { text: words.unclaimed, tone: 'fault' };
  const node = placeName(activeOn);
  return activeOn.runs ? { text: words.gatewayOn(node), tone: 'plain' } : { text: words.isDown(node), tone: 'fault' };
}

/** E.g. `1 down, 2 unbound`. The text is empty if all ports work. */
export function troubleOf(ports: readonly SwitchPort[]): Status {
  const numberOf = (...states: SwitchPort['state'][]) => ports.filter(({ state }) => states.includes(state)).length;
  const down = numberOf('down', 'node-down');
  const parts = [
    [down, words.states['node-down']],
    [numberOf('unbound'), words.states.unbound],
    [numberOf('disabled'), words.states.disabled],
    [numberOf('unknown'), words.states.unknown],
  ] as const;
  const text = parts.flatMap(([number, word]) => (number === 0 ? [] : `${number} ${word}`)).join(', ');
  return { text, tone: down > 0 ? 'fault' : 'idle' };
}
