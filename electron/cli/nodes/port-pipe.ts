import type { Socket } from 'node:net';
import { FrameReader, frameOf } from '../../engines/commands/frames.ts';
import { nodeProgram } from '../../engines/commands/program.ts';
import type { FoundNode } from '../../engines/found.ts';
import type { Attached } from '../../engines/node-access.ts';
import { PipedConnection, reset, type Carrier } from './piped-connection.ts';

/**
 * Most connections to one node, of all its ports together. It bounds the memory that forwarding takes from the node's
 * servers.
 */
export const connectionLimit = 512;

/** The command that a {@link PortPipe} talks to. */
export const pipeCommand = ({ attached }: Pick<FoundNode, 'attached'>, ports: readonly number[]): readonly string[] => [
  ...nodeProgram('pipe'),
  ports.join(','),
  ...attached.map(({ address }) => address),
];

/** What happens in a {@link PortPipe}. */
export interface PipeEvents {
  /** The ports on which something listens in the node: first when the program runs, then at each change. */
  listening(ports: ReadonlySet<number>): void;
  /** A client was reset before it reached the server. @param why the end of a sentence */
  refused(port: number, why: string): void;
  /** Called before the clients are reset. @param why null if the node has died, or the connection to it broke */
  ended(why: string | null): void;
}

/** All connections to the ports of one node, through one run of `resources/node-programs/pipe.pl`. */
export class PortPipe {
  readonly #connections = new Map<number, PipedConnection>();
  readonly #carrier: Carrier;
  #nextId = 1;

  constructor(
    private readonly attached: Attached,
    private readonly events: PipeEvents,
  ) {
    this.#carrier = {
      underWay: 0,
      send: (type, id, content) =>
        attached.write(frameOf(type, id, typeof content === 'number' ? Buffer.from(String(content)) : content)),
      forget: (id) => void this.#connections.delete(id),
    };
    const reader = new FrameReader((type, id, bytes) => this.#receive(type, id, bytes));
    let errors = '';
    attached.onError((bytes) => (errors = (errors + Buffer.from(bytes).toString()).slice(-500)));
    attached.onData((bytes) => {
      // An engine that cannot start the program prints the reason in place of its output.
      const other = reader.feed(bytes);
      if (other === null) return;
      errors = other;
      attached.endInput();
    });
    attached.onEnd((code) => {
      events.ended(code === null ? null : errors.trim() || `exit code ${code}`);
      for (const connection of this.#connections.values()) connection.break();
    });
  }

  /** Connects a client to a port, or resets it. @param client paused, with `allowHalfOpen` and a listener for errors */
  connect(port: number, client: Socket): void {
    if (this.#connections.size >= connectionLimit) {
      reset(client);
      return this.events.refused(port, `the limit of ${connectionLimit} connections to one node is reached`);
    }
    const id = this.#nextId++;
    this.#connections.set(id, new PipedConnection(this.#carrier, id, port, client));
  }

  /** Ends the program. In a paused node, it ends later. */
  close(): void {
    this.attached.endInput();
  }

  #receive(type: string, id: number, bytes: Buffer): void {
    if (type === 'L') return this.events.listening(new Set(bytes.toString().match(/\d+/g)?.map(Number)));
    const connection = this.#connections.get(id);
    if (type === 'F' && connection !== undefined) this.events.refused(connection.port, bytes.toString());
    connection?.receive(type, bytes);
  }
}
