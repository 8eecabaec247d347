import { randomUUID } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import { nodeProgram } from './program.ts';
import { NodeAgent } from './agent.ts';
import type { ExecOptions } from '../node-access.ts';
import { markName, type NodeProcess, type NodeSessions, type SessionOptions } from '../node-sessions.ts';

/** How long an agent waits for the next command before it ends, in ms. */
const defaultLinger = 2000;

type StartOptions = Omit<SessionOptions, 'tty'> & Pick<ExecOptions, 'isPoll'>;

/**
 * Starts commands that need no terminal: through the agent of their node, or through the engine if the node has
 * no Perl.
 */
export class NodeAgents {
  readonly #agents = new Map<string, Promise<NodeAgent | null>>();
  #isClosed = false;

  constructor(
    private readonly sessions: NodeSessions,
    private readonly linger = defaultLinger,
  ) {}

  /** @throws LabError 'node/not-running' if the node is stopped or paused, 'engine/*' */
  async start(id: string, words: readonly string[], options: StartOptions): Promise<NodeProcess> {
    const agent = await this.#agentOf(id, options.isPoll === true);
    if (options.signal?.aborted === true) throw new LabError('cancelled', 'Cancelled.');
    if (agent === null) return this.sessions.start(id, words, { ...options, tty: false });
    const mark = randomUUID();
    const environment = { ...options.environment, [markName]: mark };
    return { mark, ...agent.start({ words, environment, reads: options.stdin }) };
  }

  close(): void {
    this.#isClosed = true;
    for (const agent of this.#agents.values()) void agent.then((one) => one?.close()).catch(() => undefined);
  }

  async #agentOf(id: string, isPoll: boolean): Promise<NodeAgent | null> {
    const known = this.#agents.get(id);
    // Ask the engine whether the node is running: on a paused node, the agent would only run the command later.
    if (known !== undefined && (isPoll || (await this.#runs(id)))) {
      const agent = await known;
      if (agent === null || !agent.ended) return agent;
    }
    if (known !== undefined && this.#agents.get(id) === known) this.#agents.delete(id);
    const opened = this.#agents.get(id) ?? this.#open(id);
    this.#agents.set(id, opened);
    try {
      return await opened;
    } catch (error) {
      if (this.#agents.get(id) === opened) this.#agents.delete(id);
      throw error;
    }
  }

  async #runs(id: string): Promise<boolean> {
    return (await this.sessions.look(id))?.state === 'running';
  }

  async #open(id: string): Promise<NodeAgent | null> {
    const process = await this.sessions.start(id, nodeProgram('agent'), { tty: false, stdin: true });
    const opened = () => this.#agents.get(id);
    const mine = opened();
    // Set if the image has no Perl. That does not change.
    let hasNoPerl = false;
    let stop = () => {};
    const startTimer = () => {
      stop();
      const timer = setTimeout(() => {
        if (!agent.idle || hasNoPerl) return;
        if (opened() === mine) this.#agents.delete(id);
        agent.close();
      }, this.linger);
      timer.unref();
      stop = () => clearTimeout(timer);
    };
    const agent = new NodeAgent(process.stream, startTimer);
    if (this.#isClosed) agent.close();
    if (await agent.works) {
      // The command that needed the agent may have been cancelled.
      startTimer();
      return agent;
    }
    const { code } = await process.exitCode();
    hasNoPerl = code === 126 || code === 127;
    if (!hasNoPerl && opened() === mine) this.#agents.delete(id);
    return null;
  }
}
