import type { WireError } from '../../../shared/errors.ts';
import { terminalCredit } from '../../../shared/rpc/terminal-stream.ts';
import type { TerminalSink } from '../../lib/rpc/handlers.ts';

/**
 * Sends a terminal's output to one attached page of the user interface, with flow control. At most `windowBytes` may be
 * unacknowledged, and the rest is queued. The credit is how many more bytes may be sent now.
 */
export class TerminalFeed {
  readonly #sink: TerminalSink;
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #unackedBytes = 0;
  /** True while nothing may be sent: before the snapshot of the screen has arrived, and after the stream has ended. */
  #isInactive = true;
  #end: { readonly error: WireError | null } | null = null;

  constructor(sink: TerminalSink) {
    this.#sink = sink;
  }

  /**
   * Whether bytes are waiting for credit, so that the program should be paused. False while the feed waits for its
   * snapshot.
   */
  get isLagging(): boolean {
    return !this.#isInactive && this.#queuedBytes > 0;
  }

  /** Sends the snapshot of the screen, then everything that was pushed since the feed was created. */
  begin(snapshot: Uint8Array): void {
    this.#queue.unshift(snapshot);
    this.#queuedBytes += snapshot.length;
    this.#isInactive = false;
    this.#send();
  }

  push(bytes: Uint8Array): void {
    this.#queue.push(bytes);
    this.#queuedBytes += bytes.length;
    this.#send();
  }

  /** Processes the page's acknowledgement, which returns credit, at most as much as was used. */
  ack(byteCount: number): void {
    this.#unackedBytes = Math.max(0, this.#unackedBytes - byteCount);
    this.#send();
  }

  /** Ends the page's stream once everything queued has been sent. */
  finish(error: WireError | null): void {
    this.#end = { error };
    this.#send();
  }

  /** Sends as much of the queue as the credit allows. Once the queue is empty after `finish`, ends the stream. */
  #send(): void {
    while (!this.#isInactive) {
      const oldest = this.#queue[0];
      if (!oldest) break;
      const credit = terminalCredit.windowBytes - this.#unackedBytes;
      if (credit <= 0) return;
      const piece = oldest.subarray(0, credit);
      if (piece.length === oldest.length) this.#queue.shift();
      else this.#queue[0] = oldest.subarray(piece.length);
      this.#queuedBytes -= piece.length;
      if (piece.length === 0) continue;
      this.#unackedBytes += piece.length;
      this.#sink.data(piece);
    }
    if (this.#isInactive || !this.#end) return;
    this.#isInactive = true;
    this.#sink.end(this.#end.error);
  }
}
