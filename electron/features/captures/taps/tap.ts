import type { Attached } from '../../../engines/node-access.ts';
import { deferred } from '../../../lib/deferred.ts';
import { PcapReader, type Frame } from '../../../lib/pcap.ts';
import { withFallback } from '../../../lib/with-timeout.ts';

/** An interface of a node. */
export interface TapPoint {
  readonly node: string;
  /** `NetworkView.role`. */
  readonly network: string;
}

/** A frame, and where it was seen. */
export type Packet = Frame & TapPoint;

/** A program that prints pcap and ends with its input. Its other output is that of tcpdump. */
export type TapSource = Omit<Attached, 'write' | 'resize'>;

/**
 * Bytes that wait for the reader. Beyond that the source is paused, and it is the kernel that drops packets and counts
 * them.
 */
const mostWaiting = 4 * 2 ** 20;
/** What a waiting frame costs apart from its bytes. */
const frameOverhead = 200;
/** Milliseconds that a source gets to print the rest and its statistics. */
const grace = 5000;

/** The frames of one interface, until they are taken. */
export class Tap {
  /** The frame at `#first` is the oldest that waits. */
  #queue: { readonly packet: Packet; readonly arrivedAt: number }[] = [];
  #first = 0;
  #bytes = 0;
  #isPaused = false;
  #hasEnded = false;
  #stopping: Promise<void> | null = null;
  #output = '';
  #failure: string | null = null;
  readonly #listening = deferred<boolean>();
  readonly #ended = deferred();

  /** @param onChange called when frames have arrived, and at the end */
  constructor(
    readonly point: TapPoint,
    private readonly source: TapSource,
    onChange: () => void,
  ) {
    const reader = new PcapReader();
    source.onData((bytes) => {
      if (this.#failure === null) this.#read(reader, bytes);
      onChange();
    });
    source.onError((bytes) => (this.#output = (this.#output + Buffer.from(bytes).toString()).slice(-4000)));
    source.onEnd(() => {
      this.#hasEnded = true;
      this.#listening.resolve(false);
      this.#ended.resolve();
      onChange();
    });
  }

  #read(reader: PcapReader, bytes: Uint8Array): void {
    const arrivedAt = performance.now();
    try {
      for (const frame of reader.push(bytes)) {
        this.#queue.push({ packet: { ...frame, ...this.point }, arrivedAt });
        this.#bytes += frame.bytes.length + frameOverhead;
      }
    } catch (error) {
      this.#failure = (error as Error).message;
      this.source.endInput();
    }
    if (reader.hasBegun) this.#listening.resolve(true);
    if (this.#bytes <= mostWaiting || this.#isPaused || this.#stopping !== null) return;
    this.#isPaused = true;
    this.source.pause();
  }

  /** False if the source has ended before it listened. */
  get listening(): Promise<boolean> {
    return this.#listening.promise;
  }
  get hasEnded(): boolean {
    return this.#hasEnded;
  }
  get isFull(): boolean {
    return this.#isPaused;
  }
  /** The oldest frame, and when it arrived here by `performance.now()`. */
  get head(): { readonly packet: Packet; readonly arrivedAt: number } | undefined {
    return this.#queue[this.#first];
  }
  /** What the source has complained about, without its greeting and statistics. */
  get complaint(): string {
    const lines = this.#output.split('\n').filter((line) => !/^(tcpdump: listening on|\d+ packets? )/.test(line));
    return this.#failure ?? lines.join('\n').trim();
  }
  /** Null until the source has said it. */
  get dropped(): number | null {
    const [, count] = [...this.#output.matchAll(/^(\d+) packets? dropped by (?:kernel|switch)$/gm)].at(-1) ?? [];
    return count === undefined ? null : Number(count);
  }

  /** Removes {@link head}. */
  shift(): void {
    this.#bytes -= (this.head?.packet.bytes.length ?? 0) + frameOverhead;
    if (++this.#first * 2 >= this.#queue.length) [this.#queue, this.#first] = [this.#queue.slice(this.#first), 0];
    if (this.#bytes < mostWaiting / 2) this.#resume();
  }

  #resume(): void {
    if (this.#isPaused) this.source.resume();
    this.#isPaused = false;
  }

  /** Ends the source. What it has printed by then can still be taken. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #stop(): Promise<void> {
    if (!this.#hasEnded) this.source.endInput();
    this.#resume();
    await withFallback(this.#ended.promise, grace, undefined);
    try {
      if (!this.#hasEnded) await this.source.kill();
    } finally {
      this.#hasEnded = true;
    }
  }
}
