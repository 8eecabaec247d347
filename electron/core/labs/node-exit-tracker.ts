import type { NodeExitReason } from '../../../shared/model/node.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { EngineEvent } from '../../engines/found-resources.ts';

/**
 * An out-of-memory kill only counts as the cause if the node exits within this time. Otherwise the node has survived
 * without that program.
 */
const fatalOomWindowMs = 3000;

/** A node that still runs this long after a signal has survived it. A stop ends with SIGKILL after 10 s. */
const exitWindowMs = 15_000;

/**
 * Tracks why each node exited, and when it was paused. This is derived from the order of the engine's events: `kill`
 * and `oom` come before `die`, and `stop` comes after it (a stop also sends a `kill`). A busy engine can also send
 * `kill` after `die`, and both only seconds after the node's servers have ended.
 */
export class NodeExitTracker {
  readonly #killedIds = new Set<string>();
  readonly #exitedIds = new Set<string>();
  readonly #signalledAtById = new Map<string, Millis>();
  readonly #outOfMemoryAtById = new Map<string, Millis>();
  readonly #exitReasons = new Map<string, NodeExitReason>();
  readonly #pausedAtById = new Map<string, Millis>();

  /** Takes note of one event of the engine. */
  record({ action, id, exitCode, at }: EngineEvent): void {
    const sinceStart = [this.#killedIds, this.#exitedIds, this.#signalledAtById, this.#outOfMemoryAtById];
    if (action === 'oom') this.#outOfMemoryAtById.set(id, at);
    else if (action === 'kill') {
      this.#killedIds.add(id);
      this.expectExit(id, at);
      if (this.#exitedIds.delete(id)) this.#exitReasons.set(id, this.#findKillReason(id, at) ?? 'killed');
    } else if (action === 'die') {
      this.#exitedIds.add(id);
      this.#exitReasons.set(id, this.#findKillReason(id, at) ?? `exit code ${exitCode ?? 'unknown'}`);
    } else if (action === 'stop') {
      this.#exitedIds.delete(id);
      this.#exitReasons.set(id, 'stopped');
    } else if (action === 'start') for (const collection of sinceStart) collection.delete(id);
    else if (action === 'pause') this.#pausedAtById.set(id, at);
    else if (action === 'unpause') this.#pausedAtById.delete(id);
    else if (action === 'destroy')
      for (const collection of [...sinceStart, this.#exitReasons, this.#pausedAtById]) collection.delete(id);
  }

  /** Takes note that the engine has been asked to kill or stop a node. */
  expectExit(id: string, at: Millis): void {
    this.#signalledAtById.set(id, at);
  }

  /** Whether a node was signalled a moment ago, so that the engine may list it as running although it is ending. */
  isExitExpected(id: string, now: Millis): boolean {
    return now - (this.#signalledAtById.get(id) ?? -Infinity) <= exitWindowMs;
  }

  #findKillReason(id: string, exitedAt: Millis): NodeExitReason | null {
    const oomKillAt = this.getLastOomKillTime(id);
    const followsOomKill = oomKillAt !== null && exitedAt - oomKillAt <= fatalOomWindowMs;
    if (followsOomKill) return 'out of memory';
    return this.#killedIds.has(id) ? 'killed' : null;
  }

  /** Returns when the kernel last killed a program of this node for lack of memory, since the node's start. */
  getLastOomKillTime(id: string): Millis | null {
    return this.#outOfMemoryAtById.get(id) ?? null;
  }

  /**
   * Returns why a node exited: `killed`, `stopped`, `out of memory` or e.g. `exit code 1`. Null if it has not exited
   * since this backend started.
   */
  getExitReason(id: string): NodeExitReason | null {
    return this.#exitReasons.get(id) ?? null;
  }

  pausedSince(id: string): Millis | null {
    return this.#pausedAtById.get(id) ?? null;
  }
}
