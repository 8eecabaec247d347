import { Duplex } from 'node:stream';

/**
 * The flow-control window: how many bytes of input may be unacknowledged. The agent acknowledges in batches, so the
 * window must be larger than a batch.
 */
const inputWindowBytes = 1024 * 1024;
/** The maximum input per frame. It is small because the agent holds several copies of a frame in the node's memory. */
const maxFrameBytes = 64 * 1024;

const frameTypes = { input: 'I', endOfInput: 'E', pauseOutput: 'P', resumeOutput: 'G', close: 'C' } as const;

/**
 * The stdin and output of one command that runs under a node's agent (`resources/node-programs/agent.pl`), with flow
 * control in both directions.
 * Input: writes are sent in frames, and wait while too many bytes are unacknowledged.
 * Output: the agent is paused while the reader falls behind. Each piece of output gets a header that says whether it is
 * stdout or stderr, as in an engine's exec; see `commands/demux.ts`.
 */
export class AgentStream extends Duplex {
  #isOutputPaused = false;
  #hasEnded = false;
  #unacknowledgedBytes = 0;
  /** Resumes the write that is waiting for space in the window. */
  #resumeWrite: (() => void) | null = null;

  /** @param sendFrame sends a frame about this command to the agent */
  constructor(private readonly sendFrame: (type: string, bytes?: Uint8Array) => void) {
    super({ allowHalfOpen: false, readableHighWaterMark: 64 * 1024 });
  }

  /**
   * Pushes output from the command to the reader, and pauses the agent if the reader falls behind.
   * @param streamNumber 1 for stdout, 2 for stderr
   */
  pushOutput(streamNumber: 1 | 2, bytes: Buffer): void {
    // The multiplexing header: the stream number, three zero bytes, and the length.
    const header = Buffer.alloc(8);
    header[0] = streamNumber;
    header.writeUInt32BE(bytes.length, 4);
    if (this.destroyed) return;
    const readerWantsMore = this.push(Buffer.concat([header, bytes]));
    if (readerWantsMore) return;
    if (!this.#isOutputPaused) this.sendFrame(frameTypes.pauseOutput);
    this.#isOutputPaused = true;
  }

  /** Handles the agent's acknowledgement that it has consumed `bytes` of input. */
  acknowledge(bytes: number): void {
    this.#unacknowledgedBytes -= bytes;
    const isWindowFull = this.#unacknowledgedBytes >= inputWindowBytes;
    if (!isWindowFull || this.#hasEnded) this.#resumeWaitingWrite();
  }

  #resumeWaitingWrite(): void {
    const resumeWrite = this.#resumeWrite;
    this.#resumeWrite = null;
    resumeWrite?.();
  }

  /** Ends the output. */
  endOutput(): void {
    this.#hasEnded = true;
    this.#resumeWaitingWrite();
    if (!this.destroyed) this.push(null);
  }

  override _read(): void {
    if (this.#isOutputPaused) this.sendFrame(frameTypes.resumeOutput);
    this.#isOutputPaused = false;
  }

  override _write(chunk: Buffer, encoding: BufferEncoding, done: () => void): void {
    for (let offset = 0; offset < chunk.length && !this.#hasEnded && !this.destroyed; offset += maxFrameBytes) {
      if (this.#unacknowledgedBytes >= inputWindowBytes) {
        this.#resumeWrite = () => this._write(chunk.subarray(offset), encoding, done);
        return;
      }
      const piece = chunk.subarray(offset, offset + maxFrameBytes);
      this.sendFrame(frameTypes.input, piece);
      this.#unacknowledgedBytes += piece.length;
    }
    done();
  }

  override _final(done: () => void): void {
    if (!this.#hasEnded) this.sendFrame(frameTypes.endOfInput);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (!this.#hasEnded) this.sendFrame(frameTypes.close);
    done(error);
  }
}
