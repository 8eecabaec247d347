import type { WireError } from '../../../shared/errors.ts';
import { terminalCredit } from '../../../shared/rpc/terminal-stream.ts';
import type { TerminalSink } from '../../lib/rpc/handlers.ts';

/**
 * Sends a terminal's output to one attached page of the user interface, with flow control. The page first gets the
 * current screen, and then new output. At most `windowBytes` may be unacknowledged, and the rest is queued. The credit
 * is how many more bytes may be sent now.
 */
export class TerminalFeed {
  readonly #sink: TerminalSink;
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #unackedBytes = 0;
  /** False before the current screen has arrived, and after the stream has ended. */
  #canSend = false;
  /** Set by `finish`. */
  #requestedEnd: { readonly error: WireError | null } | null = null;

  constructor(sink: TerminalSink) {
    this.#sink = sink;
  }

  /**
   * Whether bytes are waiting for credit, so that the program should be paused. False while the feed waits for the
   * current screen.
   */
  get isLagging(): boolean {
    return this.#canSend && this.#queuedBytes > 0;
  }

  /** Sends the current screen, then everything that was pushed since the feed was created. */
  begin(screen: Uint8Array): void {
    this.#queue.unshift(screen);
    this.#queuedBytes += screen.length;
    this.#canSend = true;
    this.#send();
  }

  push(bytes: Uint8Array): void {
    this.#queue.push(bytes);
    this.#queuedBytes += bytes.length;
    this.#send();
  }

  /** Processes the page's acknowledgement of bytes, which frees credit. */
  ack(byteCount: number): void {
    this.#unackedBytes = Math.max(0, this.#unackedBytes - byteCount);
    this.#send();
  }

  /** Ends the page's stream once everything queued has been sent. */
  finish(error: WireError | null): void {
    this.#requestedEnd = { error };
    this.#send();
  }

  /** Sends as much of the queue as the credit allows. Once the queue is empty after `finish`, ends the stream. */
  #send(): void {
    while (this.#canSend) {
      const oldestChunk = this.#queue[0];
      if (!oldestChunk) break;
      const credit = terminalCredit.windowBytes - this.#unackedBytes;
      if (credit <= 0) return;
      const sendableBytes = oldestChunk.subarray(0, credit);
      if (sendableBytes.length === oldestChunk.length) this.#queue.shift();
      else this.#queue[0] = oldestChunk.subarray(sendableBytes.length);
      this.#queuedBytes -= sendableBytes.length;
      if (sendableBytes.length === 0) continue;
      this.#unackedBytes += sendableBytes.length;
      this.#sink.onOutput(sendableBytes);
    }
    if (!this.#canSend || !this.#requestedEnd) return;
    this.#canSend = false;
    this.#sink.onEnd(this.#requestedEnd.error);
  }
}
