import type { AttachedProcess } from '../../../engines/node-access.ts';
import { deferred } from '../../../lib/deferred.ts';
import { PcapReader, type CapturedFrame } from '../../../lib/pcap.ts';
import { withFallback } from '../../../lib/with-timeout.ts';

/** A node's network interface. */
export interface TapPoint {
  readonly node: string;
  /** The network's role, as in `NetworkView.role`. */
  readonly network: string;
}

/** A captured frame, and the interface on which it was captured. "Packet" and "frame" mean the same here. */
export type TappedPacket = CapturedFrame & TapPoint;

/** The capture process. It writes pcap to stdout, and its stderr has the format of tcpdump's. */
export interface TapSource extends Omit<AttachedProcess, 'write' | 'resize' | 'endInput'> {
  /** Asks it to write its remaining frames and its statistics, and to exit. */
  requestStop(): void;
}

/** When the queued frames exceed this size, the source is paused, so that the kernel drops packets and counts them. */
const maxQueuedBytes = 4 * 2 ** 20;
/** The memory that a queued frame costs in addition to its bytes. */
const frameOverheadBytes = 200;
/** The time that a stopped source gets to write its remaining frames and its statistics. */
const stopGraceMs = 5000;
/** How much of the end of the source's stderr is retained. */
const maxStderrChars = 4000;

/**
 * Reads the pcap output of the capture on one interface, and queues the frames until they are taken. It pauses its
 * source when the queue is full.
 */
export class PacketTap {
  /** The queued frames. The oldest is at `#headIndex`. */
  #queue: { readonly packet: TappedPacket; readonly arrivedAt: number }[] = [];
  #headIndex = 0;
  #queuedBytes = 0;
  #isPaused = false;
  #hasEnded = false;
  #shutdownPromise: Promise<void> | null = null;
  #stderr = '';
  #parseError: string | null = null;
  readonly #whenListening = deferred<boolean>();
  readonly #whenEnded = deferred();

  /** @param onChange called when frames have arrived, and when the source exits */
  constructor(
    readonly point: TapPoint,
    private readonly source: TapSource,
    onChange: () => void,
  ) {
    const reader = new PcapReader();
    source.onData((bytes) => {
      if (this.#parseError === null) this.#enqueueFrames(reader, bytes);
      onChange();
    });
    source.onStderr((bytes) => {
      this.#stderr = (this.#stderr + Buffer.from(bytes).toString()).slice(-maxStderrChars);
    });
    source.onEnd(() => {
      this.#hasEnded = true;
      this.#whenListening.resolve(false);
      this.#whenEnded.resolve();
      onChange();
    });
  }

  /**
   * Queues the frames in a chunk of pcap, and pauses the source if the queue is full. Invalid pcap stops the source.
   */
  #enqueueFrames(reader: PcapReader, bytes: Uint8Array): void {
    const arrivedAt = performance.now();
    try {
      for (const frame of reader.push(bytes)) {
        this.#queue.push({ packet: { ...frame, ...this.point }, arrivedAt });
        this.#queuedBytes += frame.bytes.length + frameOverheadBytes;
      }
    } catch (error) {
      this.#parseError = (error as Error).message;
      this.source.requestStop();
    }
    if (reader.hasReadHeader) this.#whenListening.resolve(true);
    const shouldPause = this.#queuedBytes > maxQueuedBytes && !this.#isPaused && this.#shutdownPromise === null;
    if (!shouldPause) return;
    this.#isPaused = true;
    this.source.pause();
  }

  /** Resolves to true once the source is listening, or to false if it exits before that. */
  get whenListening(): Promise<boolean> {
    return this.#whenListening.promise;
  }
  get hasEnded(): boolean {
    return this.#hasEnded;
  }
  get isFull(): boolean {
    return this.#isPaused;
  }
  /** The oldest queued frame, and when it arrived in this process, by `performance.now()`. */
  get oldestQueued(): { readonly packet: TappedPacket; readonly arrivedAt: number } | undefined {
    return this.#queue[this.#headIndex];
  }
  /** The error from parsing the pcap, or else the source's stderr without its banner and statistics. */
  get errorOutput(): string {
    const lines = this.#stderr.split('\n').filter((line) => !/^(tcpdump: listening on|\d+ packets? )/.test(line));
    return this.#parseError ?? lines.join('\n').trim();
  }
  /** The number of frames that the kernel or switch dropped. Null until the source has reported it. */
  get droppedCount(): number | null {
    // The last line like `3 packets dropped by kernel` has the current total.
    const [, count] = [...this.#stderr.matchAll(/^(\d+) packets? dropped by (?:kernel|switch)$/gm)].at(-1) ?? [];
    return count === undefined ? null : Number(count);
  }

  /** Removes {@link oldestQueued}. */
  shift(): void {
    this.#queuedBytes -= (this.oldestQueued?.packet.bytes.length ?? 0) + frameOverheadBytes;
    this.#headIndex++;
    // Compact the array once half of its frames have been taken, which is cheaper than shifting it each time.
    if (this.#headIndex * 2 >= this.#queue.length) {
      this.#queue = this.#queue.slice(this.#headIndex);
      this.#headIndex = 0;
    }
    if (this.#queuedBytes < maxQueuedBytes / 2) this.#resume();
  }

  #resume(): void {
    if (this.#isPaused) this.source.resume();
    this.#isPaused = false;
  }

  /** Stops the source. The frames that it has written by then can still be taken. */
  stop(): Promise<void> {
    this.#shutdownPromise ??= this.#shutDownSource();
    return this.#shutdownPromise;
  }

  /** Asks the source to stop, lets it write its remaining output, and kills it if it outlasts the grace period. */
  async #shutDownSource(): Promise<void> {
    if (!this.#hasEnded) this.source.requestStop();
    this.#resume();
    await withFallback(this.#whenEnded.promise, stopGraceMs, undefined);
    try {
      if (!this.#hasEnded) await this.source.kill();
    } finally {
      this.#hasEnded = true;
    }
  }
}
