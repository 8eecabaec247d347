import { LabError } from '../../../shared/errors.ts';
import { nodeProgram } from '../../engines/commands/program.ts';
import type { LabListing } from '../../engines/engine.ts';
import type { Attached, NodeAccess } from '../../engines/node-access.ts';
import { runningNodeOf } from '../../nodes/running-node.ts';

/**
 * Starts the program for the next connection to a port before that comes. Starting it can take over a second on a busy, remote or emulated
 * engine, and some clients give up a TLS handshake by then.
 */
export class SparePipes {
  /** By node. Null if it could not be started. */
  readonly #spares = new Map<string, Promise<Attached | null>>();
  #isClosed = false;

  constructor(
    private readonly engine: LabListing & Pick<NodeAccess, 'attach'>,
    private readonly lab: string,
    private readonly port: number,
  ) {}

  /** Resolves when the node has a spare, or cannot be used. A connection to it then says why. */
  async prepare(node: string): Promise<void> {
    if (this.#isClosed || this.#spares.has(node)) return void (await this.#spares.get(node));
    const forget = () => void (this.#spares.get(node) === spare && this.#spares.delete(node));
    const spare: Promise<Attached | null> = this.#start(node).then(
      (attached) => (attached.onEnd(forget), attached),
      (error: unknown) => {
        if (!(error instanceof LabError)) throw error;
        forget();
        return null;
      },
    );
    this.#spares.set(node, spare);
    await spare;
  }

  /** A program that connects after its first byte of input. @throws LabError 'node/not-running' | 'input/unknown' | 'engine/*' */
  async take(node: string): Promise<Attached> {
    const spare = this.#spares.get(node);
    this.#spares.delete(node);
    const attached = (await spare) ?? (await this.#start(node));
    void this.prepare(node);
    return attached;
  }

  close(): void {
    this.#isClosed = true;
    for (const spare of this.#spares.values()) void spare.then((attached) => attached?.endInput());
  }

  async #start(node: string): Promise<Attached> {
    const { id, attached } = await runningNodeOf(this.engine, this.lab, node);
    const words = [...nodeProgram('pipe'), String(this.port), ...attached.map(({ address }) => address)];
    return this.engine.attach(id, words, { tty: false });
  }
}
