import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { LabError } from '../../../shared/errors.ts';
import type { LabSummary } from '../../../shared/model/lab.ts';
import type { LabListing } from '../../engines/engine.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { requireRunningNode } from '../../engines/nodes/running-node.ts';
import { resetConnection } from './piped-connection.ts';
import { buildPipeCommand, PortPipe } from './port-pipe.ts';

/**
 * The interval between attempts to restart a *pipe*: the program `pipe.pl`, which relays forwarded connections inside a
 * node.
 */
const retryIntervalMs = 1000;
/** How long to wait for the first message of `pipe.pl`, before the node's timeout factor is applied. */
const startTimeoutMs = 15_000;

/** The state of the pipe to a node. `starting` applies only to the first attempt. `reason` is a full sentence. */
type PipeState =
  | { readonly kind: 'starting' }
  | { readonly kind: 'down'; readonly reason: string }
  | { readonly kind: 'up'; readonly pipe: PortPipe; readonly listeningPorts: ReadonlySet<number> };

interface Events {
  /** The result of {@link NodePipes.explainUnreachable} may have changed. */
  change: [];
  /** A client's connection was reset. The message says why. */
  refused: [message: string];
}

/**
 * Maintains the pipes of a forward, one in each requested node. A pipe is restarted when its node comes back.
 */
export class NodePipes extends EventEmitter<Events> {
  readonly #states = new Map<string, PipeState>();
  /** The pipes that are running or starting, by node. The value is null until the `PortPipe` exists. */
  readonly #activePipes = new Map<string, PortPipe | null>();
  readonly #retryTimer = setInterval(() => this.#restartMissingPipes(), retryIntervalMs).unref();
  #runningNodes: ReadonlySet<string> = new Set();
  #isClosed = false;

  constructor(
    private readonly engine: LabListing & Pick<NodeAccess, 'attach'>,
    private readonly lab: string,
    private readonly ports: readonly number[],
  ) {
    super();
  }

  /** Starts maintaining a pipe to a node. Resolves when the first attempt has succeeded or failed. */
  async open(node: string): Promise<void> {
    if (this.#states.has(node)) return;
    this.#states.set(node, { kind: 'starting' });
    await this.#start(node);
  }

  /** Updates which nodes are running, so that restarts are only attempted in those. */
  updateRunningNodes(nodes: LabSummary['nodes']): void {
    const previouslyRunning = this.#runningNodes;
    this.#runningNodes = new Set(nodes.filter(({ state }) => state === 'running').map(({ name }) => name));
    if ([...this.#runningNodes].some((node) => !previouslyRunning.has(node))) this.#restartMissingPipes();
  }

  /**
   * Returns a sentence that says why a node, or the given port of that node, cannot be reached. Returns null if it can
   * be reached.
   */
  explainUnreachable(node: string, port?: number): string | null {
    const state = this.#states.get(node);
    if (state?.kind === 'down') return state.reason;
    if (state?.kind !== 'up') return `${node} has not responded yet.`;
    return port === undefined || state.listeningPorts.has(port) ? null : `Nothing listens on port ${port} of ${node}.`;
  }

  /**
   * Connects a client to a port of a node, or resets it if the pipe is not up.
   * @param client a paused socket with `allowHalfOpen` and an error listener
   */
  connect(node: string, port: number, client: Socket): void {
    const state = this.#states.get(node);
    if (state?.kind === 'up') state.pipe.connect(port, client);
    else resetConnection(client);
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#retryTimer);
    for (const pipe of this.#activePipes.values()) pipe?.close();
  }

  #restartMissingPipes(): void {
    for (const node of this.#states.keys())
      if (this.#runningNodes.has(node) && !this.#activePipes.has(node)) void this.#start(node);
  }

  /** Makes one attempt to start the pipe to a node. A failure sets the node's state to `down`. */
  async #start(node: string): Promise<void> {
    if (this.#isClosed) return;
    this.#activePipes.set(node, null);
    try {
      await this.#attach(node);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#activePipes.delete(node);
      this.#setState(node, { kind: 'down', reason: error.message });
    }
  }

  /**
   * Runs `pipe.pl` in a node. Resolves when the program first reports its ports, exits or times out. Its later
   * reports and its exit continue to update the node's state.
   */
  async #attach(node: string): Promise<void> {
    const runningNode = await requireRunningNode(this.engine, this.lab, node);
    const pipeProcess = await this.engine.attach(runningNode.id, buildPipeCommand(runningNode, this.ports), {
      tty: false,
    });
    if (this.#isClosed) return pipeProcess.endInput();
    const timeoutMs = startTimeoutMs * (runningNode.timeoutFactor ?? 1);
    await new Promise<void>((resolve) => {
      const setStateAndResolve = (state: PipeState) => {
        clearTimeout(timer);
        this.#setState(node, state);
        resolve();
      };
      const timeoutMessage = `${node} did not respond within ${timeoutMs / 1000} s.`;
      const timer = setTimeout(() => setStateAndResolve({ kind: 'down', reason: timeoutMessage }), timeoutMs).unref();
      const pipe: PortPipe = new PortPipe(pipeProcess, {
        onListening: (listeningPorts) => setStateAndResolve({ kind: 'up', pipe, listeningPorts }),
        onRefused: (port, why) => this.emit('refused', `A connection to port ${port} of ${node} was reset: ${why}.`),
        onEnded: (why) => {
          this.#activePipes.delete(node);
          setStateAndResolve({
            kind: 'down',
            reason:
              why === null ? `Quorate has lost its connection to ${node}.` : `Forwarding in ${node} has ended: ${why}.`,
          });
        },
      });
      // Register the pipe, unless `onEnded` has already removed the node's entry.
      if (this.#activePipes.has(node)) this.#activePipes.set(node, pipe);
    });
  }

  #setState(node: string, state: PipeState): void {
    this.#states.set(node, state);
    if (!this.#isClosed) this.emit('change');
  }
}
