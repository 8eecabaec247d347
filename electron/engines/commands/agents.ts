import { randomUUID } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import { repeatOnEngineTimeout } from '../../lib/deadline.ts';
import { buildNodeProgramCommand } from './program.ts';
import { NodeAgent, type AgentCommand } from './agent.ts';
import type { ExecOptions } from '../node-access.ts';
import { execMarkVariable, type NodeProcess, type NodeSessions, type SessionOptions } from '../node-sessions.ts';

/** How long an idle agent waits for the next command before it is closed. */
const defaultIdleTimeoutMs = 2000;

type StartOptions = Omit<SessionOptions, 'tty'> &
  Pick<ExecOptions, 'isPoll' | 'deadline'> &
  Pick<AgentCommand, 'unattendedTimeoutMs'>;

/**
 * Starts commands that need no terminal. Each node gets one long-lived agent (`NodeAgent`) that runs its commands; on a
 * node without Perl, they go through the engine's exec API instead.
 */
export class NodeAgents {
  /**
   * The agents by node id. A promise resolves to null if the agent did not start. Such an entry only stays if the node
   * has no Perl, which is permanent, so that no later command tries again.
   */
  readonly #agentCache = new Map<string, Promise<NodeAgent | null>>();
  #isClosed = false;

  constructor(
    private readonly sessions: NodeSessions,
    private readonly idleTimeoutMs = defaultIdleTimeoutMs,
  ) {}

  /** Starts a command in a node. @throws LabError 'node/not-running' if the node is stopped or paused, 'engine/*' */
  async start(nodeId: string, argv: readonly string[], options: StartOptions): Promise<NodeProcess> {
    // No command has been sent yet, so this is safe to repeat.
    const agent = await repeatOnEngineTimeout(() => this.#getAgent(nodeId, options.isPoll === true), options);
    if (options.signal?.aborted === true) throw new LabError('cancelled', 'Cancelled.');
    if (agent === null) return this.sessions.start(nodeId, argv, { ...options, tty: false });
    // The tag in the command's environment identifies its processes, so that they can be killed later.
    const execTag = randomUUID();
    const environment = { ...options.environment, [execMarkVariable]: execTag };
    const { stdin: readsStdin, unattendedTimeoutMs } = options;
    return { execTag, ...agent.start({ argv, environment, readsStdin, unattendedTimeoutMs }) };
  }

  close(): void {
    this.#isClosed = true;
    for (const agent of this.#agentCache.values())
      void agent.then((startedAgent) => startedAgent?.close()).catch(() => undefined);
  }

  /** Returns the node's cached agent if it is still usable, or else starts a new one. Null if no agent can start. */
  async #getAgent(nodeId: string, isPoll: boolean): Promise<NodeAgent | null> {
    const cached = this.#agentCache.get(nodeId);
    if (cached !== undefined) {
      // Only reuse an agent if the node is running, because the agent of a paused node would run the command after the
      // node is resumed. A poll skips this check, because it is read-only and may simply time out.
      if (isPoll || (await this.#isNodeRunning(nodeId))) {
        const agent = await cached;
        const hasAgentEnded = agent?.hasEnded === true;
        if (!hasAgentEnded) return agent;
      }
      this.#evict(nodeId, cached);
    }
    // A concurrent call may have started a new agent in the meantime.
    const agentPromise = this.#agentCache.get(nodeId) ?? this.#startAgent(nodeId);
    this.#agentCache.set(nodeId, agentPromise);
    try {
      return await agentPromise;
    } catch (error) {
      this.#evict(nodeId, agentPromise);
      throw error;
    }
  }

  /** Deletes a node's entry from the cache, unless a concurrent call has already replaced it with a newer one. */
  #evict(nodeId: string, entry: Promise<NodeAgent | null> | undefined): void {
    if (this.#agentCache.get(nodeId) === entry) this.#agentCache.delete(nodeId);
  }

  async #isNodeRunning(nodeId: string): Promise<boolean> {
    return (await this.sessions.inspectNode(nodeId))?.state === 'running';
  }

  /**
   * Starts an agent in a node, with a timer that closes the agent once it is idle. Returns null if it does not start.
   */
  async #startAgent(nodeId: string): Promise<NodeAgent | null> {
    const agentProcess = await this.sessions.start(nodeId, buildNodeProgramCommand('agent'), {
      tty: false,
      stdin: true,
    });

    // The promise of this very call, which `#getAgent` has cached during the `await` above.
    const ownCacheEntry = this.#agentCache.get(nodeId);
    let hasNoPerl = false;
    let stopIdleTimer = () => {};
    const startIdleTimer = () => {
      stopIdleTimer();
      const timer = setTimeout(() => {
        // Without Perl, the timer starts too, because the process exits at once. The null entry must then stay cached.
        if (!agent.isIdle || hasNoPerl) return;
        this.#evict(nodeId, ownCacheEntry);
        agent.close();
      }, this.idleTimeoutMs);
      timer.unref();
      stopIdleTimer = () => clearTimeout(timer);
    };
    // The agent calls `startIdleTimer` when its last command has exited, and when its own process has.
    const agent = new NodeAgent(agentProcess.stream, startIdleTimer);
    if (this.#isClosed) agent.close();
    if (await agent.hasStarted) {
      // Start the idle timer now. If the command that needed the agent was cancelled, nothing else would start it.
      startIdleTimer();
      return agent;
    }
    const { code } = await agentProcess.readExitStatus();
    // 126 means "cannot execute", and 127 "command not found".
    hasNoPerl = code === 126 || code === 127;
    if (!hasNoPerl) this.#evict(nodeId, ownCacheEntry);
    return null;
  }
}
