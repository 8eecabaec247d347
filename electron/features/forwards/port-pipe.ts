import type { Socket } from 'node:net';
import { FrameReader, encodeFrame } from '../../engines/commands/frames.ts';
import { buildNodeProgramCommand } from '../../engines/commands/program.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { AttachedProcess } from '../../engines/node-access.ts';
import { PipedConnection, resetConnection, type PipeChannel } from './piped-connection.ts';

/**
 * The most connections to one node, across all its ports. It bounds the memory that forwarding takes from the node's
 * servers.
 */
export const maxConnectionsPerNode = 512;

/**
 * Builds the command that starts `pipe.pl`, the program that relays forwarded connections inside a node. Its arguments
 * are the ports and the node's addresses.
 */
export const buildPipeCommand = (
  { attachedNetworks }: Pick<FoundNode, 'attachedNetworks'>,
  ports: readonly number[],
): readonly string[] => [
  ...buildNodeProgramCommand('pipe'),
  ports.join(','),
  ...attachedNetworks.map(({ address }) => address),
];

/** The callbacks through which a {@link PortPipe} reports its state. */
export interface PipeEvents {
  /** Reports the ports on which something listens in the node: once when the program starts, then at each change. */
  onListening(ports: ReadonlySet<number>): void;
  /** A client was reset before it reached the server. @param reason worded as the end of a sentence */
  onRefused(port: number, reason: string): void;
  /**
   * The program has exited. Called before the clients are reset.
   * @param reason its error output or exit code; null if the node has died, or the connection to it broke
   */
  onEnded(reason: string | null): void;
}

/**
 * Multiplexes all forwarded connections to one node over the stdin and stdout of one `resources/node-programs/pipe.pl`
 * process. Both streams carry frames: messages with a type letter, the ID of a connection, and content.
 */
export class PortPipe {
  readonly #connections = new Map<number, PipedConnection>();
  readonly #channel: PipeChannel;
  #nextId = 1;

  constructor(
    private readonly pipeProcess: AttachedProcess,
    private readonly events: PipeEvents,
  ) {
    this.#channel = {
      inFlightBytes: 0,
      send: (type, id, content) =>
        pipeProcess.write(encodeFrame(type, id, typeof content === 'number' ? Buffer.from(String(content)) : content)),
      unregister: (id) => void this.#connections.delete(id),
    };
    const reader = new FrameReader((type, id, bytes) => this.#receive(type, id, bytes));
    // The last 500 characters of the program's stderr.
    let errorOutput = '';
    pipeProcess.onStderr((bytes) => (errorOutput = (errorOutput + Buffer.from(bytes).toString()).slice(-500)));
    pipeProcess.onData((bytes) => {
      // An engine that cannot start the program prints the reason instead of frames.
      const nonFrameOutput = reader.feed(bytes);
      if (nonFrameOutput === null) return;
      errorOutput = nonFrameOutput;
      pipeProcess.endInput();
    });
    pipeProcess.onEnd((exitCode) => {
      const exitReason = exitCode === null ? null : errorOutput.trim() || `exit code ${exitCode}`;
      events.onEnded(exitReason);
      for (const connection of this.#connections.values()) connection.fail();
    });
  }

  /**
   * Connects a client to a port, or resets it if there are too many connections.
   * @param client a paused socket with `allowHalfOpen` and an error listener
   */
  connect(port: number, client: Socket): void {
    if (this.#connections.size >= maxConnectionsPerNode) {
      resetConnection(client);
      return this.events.onRefused(port, `the limit of ${maxConnectionsPerNode} connections to one node is reached`);
    }
    const id = this.#nextId++;
    this.#connections.set(id, new PipedConnection(this.#channel, id, port, client));
  }

  /** Makes the program exit by closing its input. In a paused node, it exits once the node resumes. */
  close(): void {
    this.pipeProcess.endInput();
  }

  #receive(type: string, id: number, bytes: Buffer): void {
    // A frame of type `L` lists the ports on which something listens.
    if (type === 'L') return this.events.onListening(new Set(bytes.toString().match(/\d+/g)?.map(Number)));
    const connection = this.#connections.get(id);
    // A frame of type `F` says why the connection to the server has failed.
    if (type === 'F' && connection !== undefined) this.events.onRefused(connection.port, bytes.toString());
    connection?.receive(type, bytes);
  }
}
