import type { CapturedFrame } from '../../../lib/pcap.ts';

/** Identical frames within this time can be the same frame. A bridge needs far less to forward one. */
const sameFrameWindowMicros = 250_000;
/** The length of the prefix that identifies a frame. It is enough for the TCP header inside a tunnel. */
const comparedBytes = 160;
const maxFramesPerGeneration = 20_000;

interface FrameRecord {
  lastSeenMicros: number;
  /** How many times the frame was passed on as new. */
  passedOnCount: number;
  readonly sightingsByNode: Map<string, number>;
}

/**
 * Removes duplicates from a packet capture: a frame between two captured nodes is seen by both. A frame that is really
 * sent twice is passed on twice, because one node then sees it twice.
 */
export class FrameDeduplicator {
  // Two generations of frames bound the memory: when the recent one is full, it replaces the older one.
  #recent = new Map<string, FrameRecord>();
  #older = new Map<string, FrameRecord>();

  /**
   * Records a captured frame, and returns false if another node has already reported it. A node's nth sighting of a
   * frame is new only if fewer than n copies have been passed on.
   */
  recordAndCheckIfNew({ bytes, wireLength, epochMicros, node }: CapturedFrame & { readonly node: string }): boolean {
    const key = `${wireLength} ${bytes.toString('latin1', 0, comparedBytes)}`;
    const earlier = this.#recent.get(key) ?? this.#older.get(key);
    const isSame = earlier !== undefined && Math.abs(epochMicros - earlier.lastSeenMicros) <= sameFrameWindowMicros;
    const entry = isSame
      ? earlier
      : { lastSeenMicros: epochMicros, passedOnCount: 0, sightingsByNode: new Map<string, number>() };
    if (this.#recent.size >= maxFramesPerGeneration)
      [this.#older, this.#recent] = [this.#recent, new Map<string, FrameRecord>()];
    this.#recent.set(key, entry);
    const sightings = (entry.sightingsByNode.get(node) ?? 0) + 1;
    entry.sightingsByNode.set(node, sightings);
    entry.lastSeenMicros = epochMicros;
    if (sightings <= entry.passedOnCount) return false;
    entry.passedOnCount = sightings;
    return true;
  }
}
