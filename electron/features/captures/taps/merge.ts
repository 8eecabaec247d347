import type { Packet, Tap } from './tap.ts';

/** Milliseconds that a packet waits for an older one from a tap that is silent. */
export const holdTime = 400;
const batchSize = 500;

/**
 * Takes the packets from the taps that can be passed on now, oldest first.
 * @param now as `performance.now()`
 * @returns also the milliseconds until the next one is due; null if none waits
 */
export function takeOldest(
  taps: readonly Pick<Tap, 'head' | 'shift' | 'hasEnded' | 'isFull'>[],
  now: number,
): { readonly packets: readonly Packet[]; readonly dueIn: number | null } {
  const packets: Packet[] = [];
  while (packets.length < batchSize) {
    const oldest = taps.reduce((a, b) => (timeOf(b) < timeOf(a) ? b : a));
    if (oldest.head === undefined) return { packets, dueIn: null };
    const dueIn = oldest.head.arrivedAt + holdTime - now;
    const isSure = taps.every(({ head, hasEnded }) => head !== undefined || hasEnded);
    // Waiting would make the kernel drop packets.
    const isUrgent = taps.some(({ isFull }) => isFull);
    if (dueIn > 0 && !isSure && !isUrgent) return { packets, dueIn };
    packets.push(oldest.head.packet);
    oldest.shift();
  }
  return { packets, dueIn: 0 };
}

const timeOf = ({ head }: Pick<Tap, 'head'>) => head?.packet.micros ?? Infinity;
