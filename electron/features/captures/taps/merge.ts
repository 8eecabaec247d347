import type { TappedPacket, PacketTap } from './tap.ts';

/** How long a packet waits in case an idle tap still delivers an older one. */
export const reorderWindowMs = 400;
const batchSize = 500;

/**
 * Merges the packets of a capture's taps (one for each interface) by time: removes and returns those that can be passed
 * on, oldest first.
 * @param now as `performance.now()`
 * @returns the packets, and in `dueIn` the milliseconds until the next one is due; null if none is waiting
 */
export function takeOldestPackets(
  taps: readonly Pick<PacketTap, 'head' | 'shift' | 'hasEnded' | 'isFull'>[],
  now: number,
): { readonly packets: readonly TappedPacket[]; readonly dueIn: number | null } {
  const packets: TappedPacket[] = [];
  while (packets.length < batchSize) {
    const oldest = taps.reduce((a, b) => (getHeadMicros(b) < getHeadMicros(a) ? b : a));
    if (oldest.head === undefined) return { packets, dueIn: null };
    const dueIn = oldest.head.arrivedAt + reorderWindowMs - now;
    // `head` is a tap's oldest queued packet. Only a running tap with an empty queue could still deliver an older one.
    const isCertainlyOldest = taps.every(({ head, hasEnded }) => head !== undefined || hasEnded);
    // Do not wait if a tap is full, because the kernel would drop packets.
    const isUrgent = taps.some(({ isFull }) => isFull);
    if (dueIn > 0 && !isCertainlyOldest && !isUrgent) return { packets, dueIn };
    packets.push(oldest.head.packet);
    oldest.shift();
  }
  return { packets, dueIn: 0 };
}

const getHeadMicros = ({ head }: Pick<PacketTap, 'head'>) => head?.packet.micros ?? Infinity;
