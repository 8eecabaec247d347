import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { LabError } from '../../../shared/errors.ts';
import type { LabSummary } from '../../../shared/model/lab.ts';
import type { LabListing } from '../../engines/engine.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { runningNodeOf } from '../../engines/nodes/running-node.ts';
import { reset } from './piped-connection.ts';
import { pipeCommand, PortPipe } from './port-pipe.ts';

/** Milliseconds until the program is started again in a node that is said to run. */
const retryAfter = 1000;
/** Milliseconds for the program's first frame, on a node that is not emulated. */
const startLimit = 15_000;

/** `starting` is only the first attempt. `why` is a sentence. */
type Reach =
  | { readonly is: 'starting' }
  | { readonly is: 'down'; readonly why: string }
  | { readonly is: 'up'; readonly pipe: PortPipe; readonly listening: ReadonlySet<number> };

interface Events {
  /** {@link NodePipes.obstacle} may have changed. */
  change: [];
  /** A sentence about a client that was reset. */
  refused: [message: string];
}

/** Keeps a {@link PortPipe} in each node that is asked for, and starts it again when the node is back. */
export class NodePipes extends EventEmitter<Events> {
  readonly #reach = new Map<string, Reach>();
  /** Nodes in which the program runs or starts, with the pipe once there is one. */
  readonly #active = new Map<string, PortPipe | null>();
  readonly #retry = setInterval(() => this.#restart(), retryAfter).unref();
  #running: ReadonlySet<string> = new Set();
  #isClosed = false;

  constructor(
    private readonly engine: LabListing & Pick<NodeAccess, 'attach'>,
    private readonly lab: string,
    private readonly ports: readonly number[],
  ) {
    super();
  }

  /** Begins to keep a pipe in a node. Resolves when it is known whether that works. */
  async open(node: string): Promise<void> {
    if (this.#reach.has(node)) return;
    this.#reach.set(node, { is: 'starting' });
    await this.#start(node);
  }

  /** Tells which nodes run, so that the engine is not asked about the others. */
  follow(nodes: LabSummary['nodes']): void {
    const before = this.#running;
    this.#running = new Set(nodes.filter(({ state }) => state === 'running').map(({ name }) => name));
    if ([...this.#running].some((node) => !before.has(node))) this.#restart();
  }

  /** Why a node cannot be reached at all, or else this port of it, as a sentence. Null if it can. */
  obstacle(node: string, port?: number): string | null {
    const reach = this.#reach.get(node);
    if (reach?.is !== 'up') return reach?.is === 'down' ? reach.why : `${node} has not responded yet.`;
    return port === undefined || reach.listening.has(port) ? null : `Nothing listens on port ${port} of ${node}.`;
  }

  /** Connects a client, or resets it. @param client paused, with `allowHalfOpen` and a listener for errors */
  connect(node: string, port: number, client: Socket): void {
    const reach = this.#reach.get(node);
    if (reach?.is === 'up') reach.pipe.connect(port, client);
    else reset(client);
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#retry);
    for (const pipe of this.#active.values()) pipe?.close();
  }

  #restart(): void {
    for (const node of this.#reach.keys())
      if (this.#running.has(node) && !this.#active.has(node)) void this.#start(node);
  }

  async #start(node: string): Promise<void> {
    if (this.#isClosed) return;
    this.#active.set(node, null);
    try {
      await this.#attach(node);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#active.delete(node);
      this.#set(node, { is: 'down', why: error.message });
    }
  }

  async #attach(node: string): Promise<void> {
    const found = await runningNodeOf(this.engine, this.lab, node);
    const attached = await this.engine.attach(found.id, pipeCommand(found, this.ports), { tty: false });
    if (this.#isClosed) return attached.endInput();
    const limit = startLimit * (found.timeoutFactor ?? 1);
    await new Promise<void>((resolve) => {
      const settle = (reach: Reach) => {
        clearTimeout(late);
        this.#set(node, reach);
        resolve();
      };
      const silent = `${node} did not respond within ${limit / 1000} s.`;
      const late = setTimeout(() => settle({ is: 'down', why: silent }), limit).unref();
      const pipe: PortPipe = new PortPipe(attached, {
        listening: (listening) => settle({ is: 'up', pipe, listening }),
        refused: (port, why) => this.emit('refused', `A connection to port ${port} of ${node} was reset: ${why}.`),
        ended: (why) => {
          this.#active.delete(node);
          settle({
            is: 'down',
            why:
              why === null ? `Quorate has lost its connection to ${node}.` : `Forwarding in ${node} has ended: ${why}.`,
          });
        },
      });
      // The program can have ended already.
      if (this.#active.has(node)) this.#active.set(node, pipe);
    });
  }

  #set(node: string, reach: Reach): void {
    this.#reach.set(node, reach);
    if (!this.#isClosed) this.emit('change');
  }
}
