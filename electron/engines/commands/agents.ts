import { randomUUID } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import { buildNodeProgramCommand } from './program.ts';
import { NodeAgent } from './agent.ts';
import type { ExecOptions } from '../node-access.ts';
import { execMarkerVariable, type NodeProcess, type NodeSessions, type SessionOptions } from '../node-sessions.ts';

/** How long an idle agent waits for the next command before it is closed. */
const defaultIdleTimeoutMs = 2000;

type StartOptions = Omit<SessionOptions, 'tty'> & Pick<ExecOptions, 'isPoll'>;

/**
 * Starts commands that need no terminal. Each node gets one long-lived agent (`NodeAgent`) that runs its commands; on a
 * node without Perl, they go through the engine's exec API instead.
 */
export class NodeAgents {
  /** The agents by node id. A promise resolves to null if the agent did not start. */
  readonly #agents = new Map<string, Promise<NodeAgent | null>>();
  #isClosed = false;

  constructor(
    private readonly sessions: NodeSessions,
    private readonly idleTimeoutMs = defaultIdleTimeoutMs,
  ) {}

  /** Starts a command in a node. @throws LabError 'node/not-running' if the node is stopped or paused, 'engine/*' */
  async start(id: string, argv: readonly string[], options: StartOptions): Promise<NodeProcess> {
    const agent = await this.#getAgent(id, options.isPoll === true);
    if (options.signal?.aborted === true) throw new LabError('cancelled', 'Cancelled.');
    if (agent === null) return this.sessions.start(id, argv, { ...options, tty: false });
    // The mark in the command's environment identifies its processes, so that they can be killed later.
    const mark = randomUUID();
    const environment = { ...options.environment, [execMarkerVariable]: mark };
    return { mark, ...agent.start({ argv, environment, readsStdin: options.stdin }) };
  }

  close(): void {
    this.#isClosed = true;
    for (const agent of this.#agents.values()) void agent.then((started) => started?.close()).catch(() => undefined);
  }

  /** Returns the node's cached agent if it is still usable, or else starts a new one. Null if no agent can start. */
  async #getAgent(id: string, isPoll: boolean): Promise<NodeAgent | null> {
    const cached = this.#agents.get(id);
    // Check with the engine that the node is running: on a paused node, the agent would run the command only after the
    // node is resumed. A poll skips this check, because it is read-only and may simply time out.
    if (cached !== undefined && (isPoll || (await this.#isRunning(id)))) {
      const agent = await cached;
      if (agent === null || !agent.ended) return agent;
    }
    if (cached !== undefined && this.#agents.get(id) === cached) this.#agents.delete(id);
    // A concurrent call may have opened a new agent in the meantime.
    const agentPromise = this.#agents.get(id) ?? this.#open(id);
    this.#agents.set(id, agentPromise);
    try {
      return await agentPromise;
    } catch (error) {
      if (this.#agents.get(id) === agentPromise) this.#agents.delete(id);
      throw error;
    }
  }

  async #isRunning(id: string): Promise<boolean> {
    return (await this.sessions.inspectNode(id))?.state === 'running';
  }

  /**
   * Starts an agent in a node, with a timer that closes the agent once it is idle. Returns null if the agent does not
   * start. In that case the cache entry is deleted so that the next command tries again, unless the node has no Perl.
   */
  async #open(id: string): Promise<NodeAgent | null> {
    const process = await this.sessions.start(id, buildNodeProgramCommand('agent'), { tty: false, stdin: true });
    const getCached = () => this.#agents.get(id);
    // By now, the caller has cached the promise of this call. Only that entry may be deleted here, not a newer one.
    const ownCacheEntry = getCached();
    // Set if the image has no Perl. That is permanent, so the null result stays cached.
    let hasNoPerl = false;
    let stopIdleTimer = () => {};
    const startIdleTimer = () => {
      stopIdleTimer();
      const timer = setTimeout(() => {
        if (!agent.idle || hasNoPerl) return;
        if (getCached() === ownCacheEntry) this.#agents.delete(id);
        agent.close();
      }, this.idleTimeoutMs);
      timer.unref();
      stopIdleTimer = () => clearTimeout(timer);
    };
    const agent = new NodeAgent(process.stream, startIdleTimer);
    if (this.#isClosed) agent.close();
    if (await agent.started) {
      // Start the idle timer, because the command that needed the agent may have been cancelled.
      startIdleTimer();
      return agent;
    }
    const { code } = await process.exitCode();
    // 126 means "cannot execute", and 127 "command not found".
    hasNoPerl = code === 126 || code === 127;
    if (!hasNoPerl && getCached() === ownCacheEntry) this.#agents.delete(id);
    return null;
  }
}
