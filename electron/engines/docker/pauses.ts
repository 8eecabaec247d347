import { setTimeout } from 'node:timers/promises';
import { LabError } from '../../../shared/errors.ts';
import type { DockerApi } from './api.ts';

/**
 * Milliseconds. `unstarted`: after this long, a command that was created but not started counts as left behind by its
 * client.
 */
const usualLimits = { all: 30_000, unstarted: 500, poll: 10 };

/** A node or a command that is gone has no fields. */
const reading = { what: 'pause the node', accept: [404] };

/**
 * Keeps pauses apart from the starts of commands. If a node is paused during a start, `runc init` is frozen while
 * `runc exec` waits for it. Docker then never responds about this container again, not even to resume it (seen with
 * Docker 20.10 and runc 1.1).
 */
export class Pauses {
  readonly #starts = new Set<{ readonly id: string; readonly done: Promise<unknown> }>();
  readonly #pauses = new Map<string, Promise<void>>();

  constructor(
    private readonly api: Pick<DockerApi, 'ask'>,
    private readonly limits = usualLimits,
  ) {}

  /** Calls `start` when the node is not being paused. */
  async start<T>(id: string, start: () => Promise<T>): Promise<T> {
    while (this.#pauses.has(id)) await Promise.allSettled([this.#pauses.get(id)]);
    const own = { id, done: start() };
    this.#starts.add(own);
    return own.done.finally(() => this.#starts.delete(own));
  }

  /**
   * Calls `pause` when no command is being started in the node, by this or another program.
   * @throws LabError 'engine/refused' if there is no such moment
   */
  pause(id: string, pause: () => Promise<void>): Promise<void> {
    const paused =
      this.#pauses.get(id) ??
      this.#untilStarted(id)
        .then(pause)
        .finally(() => this.#pauses.delete(id));
    this.#pauses.set(id, paused);
    return paused;
  }

  async #untilStarted(id: string): Promise<void> {
    await Promise.allSettled([...this.#starts].filter((one) => one.id === id).map(({ done }) => done));
    const deadline = Date.now() + this.limits.all;
    const started = new Set<string>();
    // The list is read last, so that other programs have no time to create and start a command before the pause.
    for (;;) {
      const { ExecIDs: all } = await this.api.ask(reading, (docker) => docker.getContainer(id).inspect());
      const others = (all ?? []).filter((exec) => !started.has(exec));
      if (others.length === 0) return;
      await Promise.all(others.map((exec) => this.#untilRunning(exec, deadline)));
      for (const exec of others) started.add(exec);
    }
  }

  async #untilRunning(exec: string, deadline: number): Promise<void> {
    const leftBehindAt = Date.now() + this.limits.unstarted;
    while (Date.now() < deadline) {
      const {
        Running: runs,
        ExitCode: code,
        Pid: pid,
      } = await this.api.ask(reading, (docker) => docker.getExec(exec).inspect());
      // Its process id is 0 until runc has started it.
      const isStarting = runs === true ? pid === 0 : code === null && Date.now() < leftBehindAt;
      if (!isStarting) return;
      await setTimeout(this.limits.poll);
    }
    throw new LabError(
      'engine/refused',
      `The node was not paused, because commands were still being started in it after ${this.limits.all / 1000} s.`,
      { fix: 'Stop the programs that run `docker exec` on this node, then try again.' },
    );
  }
}
