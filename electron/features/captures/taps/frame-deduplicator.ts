import type { CapturedFrame } from '../../../lib/pcap.ts';

/** Identical frames within this time can be the same frame. A bridge needs far less to forward one. */
const sameFrameWindowMicros = 250_000;
/** The length of the prefix that identifies a frame. It is enough for the TCP header inside a tunnel. */
const comparedBytes = 160;
const maxFramesPerGeneration = 20_000;

interface Entry {
  micros: number;
  /** `passed`: how many copies of the frame were passed on. `seen`: how many each node has captured. */
  passed: number;
  readonly seen: Map<string, number>;
}

/**
 * Removes duplicates from a packet capture: a frame between two captured nodes is seen by both. A frame that is really
 * sent twice is passed on twice, because one node then sees it twice.
 */
export class FrameDeduplicator {
  // Two generations of frames bound the memory: when the recent one is full, it replaces the older one.
  #recent = new Map<string, Entry>();
  #older = new Map<string, Entry>();

  /**
   * Records a captured frame, and returns false if another node has already reported it. A node's nth sighting of a
   * frame is new only if fewer than n copies have been passed on.
   */
  isFirst({ bytes, length, micros, node }: CapturedFrame & { readonly node: string }): boolean {
    const key = `${length} ${bytes.toString('latin1', 0, comparedBytes)}`;
    const earlier = this.#recent.get(key) ?? this.#older.get(key);
    const isSame = earlier !== undefined && Math.abs(micros - earlier.micros) <= sameFrameWindowMicros;
    const entry = isSame ? earlier : { micros, passed: 0, seen: new Map<string, number>() };
    if (this.#recent.size >= maxFramesPerGeneration)
      [this.#older, this.#recent] = [this.#recent, new Map<string, Entry>()];
    this.#recent.set(key, entry);
    const sightingsByNode = (entry.seen.get(node) ?? 0) + 1;
    entry.seen.set(node, sightingsByNode);
    entry.micros = micros;
    if (sightingsByNode <= entry.passed) return false;
    entry.passed = sightingsByNode;
    return true;
  }
}
