import { Duplex } from 'node:stream';

/** Bytes of input that may be on their way to the command. It must exceed those after which the agent reports. */
const inputWindow = 1024 * 1024;
/** Bytes of input in one frame. The agent holds several copies of a frame, in the memory of its node. */
const frameBytes = 64 * 1024;

/**
 * Input and output of a command that a node's agent runs. The output has the same frames as that of an engine,
 * see `commands/demux.ts`.
 */
export class AgentStream extends Duplex {
  #isPaused = false;
  #hasEnded = false;
  #underWay = 0;
  /** Continues the write that waits for room in the window. */
  #release: (() => void) | null = null;

  /**
   * @param send sends a frame about this command to the agent: `I`, `E`, `P`, `G` or `C`, see
   * `resources/node-programs/agent.pl`
   */
  constructor(private readonly send: (type: string, bytes?: Uint8Array) => void) {
    super({ allowHalfOpen: false, readableHighWaterMark: 64 * 1024 });
  }

  /** @param stream 1: stdout, 2: stderr */
  deliver(stream: 1 | 2, bytes: Buffer): void {
    const header = Buffer.alloc(8);
    header[0] = stream;
    header.writeUInt32BE(bytes.length, 4);
    if (this.destroyed || this.push(Buffer.concat([header, bytes]))) return;
    if (!this.#isPaused) this.send('P');
    this.#isPaused = true;
  }

  /** The agent no longer holds so many bytes of the input. */
  taken(bytes: number): void {
    this.#underWay -= bytes;
    if (this.#underWay >= inputWindow && !this.#hasEnded) return;
    const release = this.#release;
    this.#release = null;
    release?.();
  }

  /** Ends the output. */
  finish(): void {
    this.#hasEnded = true;
    this.taken(0);
    if (!this.destroyed) this.push(null);
  }

  override _read(): void {
    if (this.#isPaused) this.send('G');
    this.#isPaused = false;
  }

  override _write(chunk: Buffer, encoding: BufferEncoding, done: () => void): void {
    for (let at = 0; at < chunk.length && !this.#hasEnded && !this.destroyed; at += frameBytes) {
      if (this.#underWay >= inputWindow) {
        this.#release = () => this._write(chunk.subarray(at), encoding, done);
        return;
      }
      const piece = chunk.subarray(at, at + frameBytes);
      this.send('I', piece);
      this.#underWay += piece.length;
    }
    done();
  }

  override _final(done: () => void): void {
    if (!this.#hasEnded) this.send('E');
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (!this.#hasEnded) this.send('C');
    done(error);
  }
}
