import type { Frame } from '../../../lib/pcap.ts';

/** Microseconds. A bridge needs far less to pass a frame on. */
const window = 250_000;
/** Enough for the headers of TCP inside a tunnel. */
const comparedBytes = 160;
const mostFrames = 20_000;

interface Entry {
  micros: number;
  /** How often it was passed on, and how often each node has seen it. */
  passed: number;
  readonly seen: Map<string, number>;
}

/**
 * A frame between two captured nodes is seen by both. This tells the first sighting from the others, and from a frame
 * that is really sent twice.
 */
export class Sightings {
  #recent = new Map<string, Entry>();
  #older = new Map<string, Entry>();

  isFirst({ bytes, length, micros, node }: Frame & { readonly node: string }): boolean {
    const key = `${length} ${bytes.toString('latin1', 0, comparedBytes)}`;
    const known = this.#recent.get(key) ?? this.#older.get(key);
    const isSame = known !== undefined && Math.abs(micros - known.micros) <= window;
    const entry = isSame ? known : { micros, passed: 0, seen: new Map<string, number>() };
    if (this.#recent.size >= mostFrames) [this.#older, this.#recent] = [this.#recent, new Map<string, Entry>()];
    this.#recent.set(key, entry);
    const count = (entry.seen.get(node) ?? 0) + 1;
    entry.seen.set(node, count);
    entry.micros = micros;
    if (count <= entry.passed) return false;
    entry.passed = count;
    return true;
  }
}
