import type { TappedPacket, PacketTap } from './tap.ts';

/** How long a packet waits in case an idle tap still delivers an older one. */
export const reorderWindowMs = 400;
const maxBatchSize = 500;

/**
 * Merges the packets of a capture's taps (one for each interface) by time: removes and returns those that can be passed
 * on, oldest first.
 * @param now as `performance.now()`
 * @returns the packets, and when to call again: at once (0) after a full batch, or null if no packet is queued
 */
export function takeOldestPackets(
  taps: readonly Pick<PacketTap, 'oldestQueued' | 'shift' | 'hasEnded' | 'isFull'>[],
  now: number,
): { readonly packets: readonly TappedPacket[]; readonly nextDueInMs: number | null } {
  const packets: TappedPacket[] = [];
  while (packets.length < maxBatchSize) {
    const oldestTap = taps.reduce((a, b) => (getOldestTimestampMicros(b) < getOldestTimestampMicros(a) ? b : a));
    if (oldestTap.oldestQueued === undefined) return { packets, nextDueInMs: null };
    const nextDueInMs = oldestTap.oldestQueued.arrivedAt + reorderWindowMs - now;
    // Only a running tap with an empty queue could still deliver an older packet.
    const isCertainlyOldest = taps.every(({ oldestQueued, hasEnded }) => oldestQueued !== undefined || hasEnded);
    // Do not wait if a tap is full, because the kernel would drop packets.
    const isUrgent = taps.some(({ isFull }) => isFull);
    if (nextDueInMs > 0 && !isCertainlyOldest && !isUrgent) return { packets, nextDueInMs };
    packets.push(oldestTap.oldestQueued.packet);
    oldestTap.shift();
  }
  return { packets, nextDueInMs: 0 };
}

const getOldestTimestampMicros = ({ oldestQueued }: Pick<PacketTap, 'oldestQueued'>) =>
  oldestQueued?.packet.epochMicros ?? Infinity;
