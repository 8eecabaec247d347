import { setTimeout } from 'node:timers/promises';
import { LabError } from '../../../shared/errors.ts';
import type { DockerApi } from './api.ts';

const defaultDurationsMs = {
  /** How long a pause waits for all execs (Docker's name for commands in a container) to start. */
  all: 30_000,
  /** After this long, an exec that was created but not started counts as abandoned by its client. */
  unstarted: 500,
  pollInterval: 10,
};

/**
 * The options for inspecting a container or an exec. If it is gone, the 404 is accepted and the response has no fields.
 */
const inspectOptions = { purpose: 'pause the node', acceptedStatuses: [404] };

/**
 * Ensures that a node is never paused while a command is being started in it. Otherwise `runc init` is frozen while
 * `runc exec` waits for it, and Docker never responds about this container again, not even to a request to resume it
 * (seen with Docker 20.10 and runc 1.1).
 */
export class PauseCoordinator {
  readonly #pendingStarts = new Set<{ readonly id: string; readonly done: Promise<unknown> }>();
  readonly #pendingPausesByNode = new Map<string, Promise<void>>();

  constructor(
    private readonly api: Pick<DockerApi, 'withClient'>,
    private readonly durationsMs = defaultDurationsMs,
  ) {}

  /** Calls `startCommand` once no pause of the node is in progress. */
  async start<T>(id: string, startCommand: () => Promise<T>): Promise<T> {
    while (this.#pendingPausesByNode.has(id)) await Promise.allSettled([this.#pendingPausesByNode.get(id)]);
    const pendingStart = { id, done: startCommand() };
    this.#pendingStarts.add(pendingStart);
    return pendingStart.done.finally(() => this.#pendingStarts.delete(pendingStart));
  }

  /**
   * Calls `pauseNode` once no command is being started in the node, by this or any other program.
   * @throws LabError 'engine/refused' if that does not happen in time
   */
  pause(id: string, pauseNode: () => Promise<void>): Promise<void> {
    const paused =
      this.#pendingPausesByNode.get(id) ??
      this.#waitForPendingExecs(id)
        .then(pauseNode)
        .finally(() => this.#pendingPausesByNode.delete(id));
    this.#pendingPausesByNode.set(id, paused);
    return paused;
  }

  /** Waits for the starts of this process, and then until the engine lists no exec that might still be starting. */
  async #waitForPendingExecs(id: string): Promise<void> {
    await Promise.allSettled([...this.#pendingStarts].filter((start) => start.id === id).map(({ done }) => done));
    const deadlineAt = Date.now() + this.durationsMs.all;
    const startedExecIds = new Set<string>();
    // The list of execs is read last, to leave other programs as little time as possible to start one before the pause.
    for (;;) {
      const { ExecIDs: execIds } = await this.api.withClient(inspectOptions, (docker) =>
        docker.getContainer(id).inspect(),
      );
      const newExecIds = (execIds ?? []).filter((execId) => !startedExecIds.has(execId));
      if (newExecIds.length === 0) return;
      await Promise.all(newExecIds.map((execId) => this.#waitForExecStart(execId, deadlineAt)));
      for (const execId of newExecIds) startedExecIds.add(execId);
    }
  }

  /** Polls until one exec has started, exited or been abandoned. Throws at the deadline. */
  async #waitForExecStart(execId: string, deadlineAt: number): Promise<void> {
    const abandonedAt = Date.now() + this.durationsMs.unstarted;
    while (Date.now() < deadlineAt) {
      const {
        Running: isRunning,
        ExitCode: exitCode,
        Pid: pid,
      } = await this.api.withClient(inspectOptions, (docker) => docker.getExec(execId).inspect());
      const isRunningWithoutProcess = isRunning === true && pid === 0;
      const isOnlyCreated = isRunning !== true && exitCode === null;
      const isStarting = isRunningWithoutProcess || (isOnlyCreated && Date.now() < abandonedAt);
      if (!isStarting) return;
      await setTimeout(this.durationsMs.pollInterval);
    }
    throw new LabError(
      'engine/refused',
      `The node was not paused, because commands were still being started in it after ${this.durationsMs.all / 1000} s.`,
      { fix: 'Stop the programs that run `docker exec` on this node, then try again.' },
    );
  }
}
