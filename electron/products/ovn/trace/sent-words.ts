import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import type { Hop, SentPacket } from '../../../../shared/network/trace.ts';
import type { Packet } from './probe.ts';
import type { Arrival } from './send-packet.ts';

/** A packet that was not sent. */
export const notSent = (why: string): SentPacket => ({
  arrived: null,
  agrees: null,
  text: `Nothing was sent: ${why}.`,
});

/** Compares what became of the real packet with the trace. */
export function sentWords(
  network: LogicalNetwork,
  hops: readonly Hop[],
  { destination, protocol }: Pick<Packet, 'destination' | 'protocol'>,
  arrival: Arrival,
): SentPacket {
  const [first] = hops;
  if (arrival === 'no-sender') return notSent(`${first?.name} is no internal port of Open vSwitch`);
  if (arrival === 'no-post')
    return notSent(`no running node has an interface where a packet for ${destination} could arrive`);
  const arrived = arrival !== 'lost';
  const agrees = arrived === hops.every(({ state }) => state === 'passed');
  // Any other packet that comes to its sender was sent there by NAT or a load balancer.
  const pinger = protocol === 'icmp' ? first?.name : undefined;
  const what = arrival === 'lost' ? 'A real packet did not arrive' : `A real packet ${whereTo(arrival, pinger)}`;
  if (agrees) return { arrived, agrees, text: `${what}, as the trace says.` };
  const matched = new Set(hops.flatMap((hop) => hop.matched));
  const picks = network.loadBalancers.some(
    ({ id, vips }) => matched.has(id) && vips.some(({ backends }) => backends.length > 1),
  );
  const hint = picks
    ? 'The load balancer may have picked another backend.'
    : 'The trace follows the Southbound. Check that ovn-controller runs on each node on the way, and that the interfaces are up.';
  const answer = !arrived && hops.at(-1)?.kind === 'router' ? "An ACL may have dropped the router's answer. " : '';
  const text = `${what}, although the trace ${arrived ? 'drops' : 'delivers'} it. ${answer}${hint}`;
  return { arrived, agrees, text };
}

function whereTo({ at: { node, spot } }: Extract<Arrival, object>, pinger: string | undefined): string {
  if ('address' in spot) return `arrived at ${spot.address} on ${node.node}`;
  return spot.port === pinger ? 'was answered' : `arrived at ${spot.port} on ${node.node}`;
}
