import type { Ending } from '../../../shared/model/node.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { EngineEvent } from '../../engines/found.ts';

/**
 * Milliseconds within which a node ends if the kernel's kill was the cause. After any other, it goes on without that
 * program.
 */
const fatalWithin = 3000;

/**
 * How nodes ended, and when they were paused. This is derived from the order of the engine's events: `kill` and `oom`
 * come before `die`, and `stop` comes after it (a stop also sends a `kill`).
 */
export class Endings {
  readonly #killed = new Set<string>();
  readonly #outOfMemory = new Map<string, Millis>();
  readonly #ended = new Map<string, Ending>();
  readonly #paused = new Map<string, Millis>();

  note({ action, id, exitCode, at }: EngineEvent): void {
    if (action === 'oom') this.#outOfMemory.set(id, at);
    else if (action === 'kill') this.#killed.add(id);
    else if (action === 'die') this.#ended.set(id, this.#causeAt(id, at) ?? `exit code ${exitCode ?? 'unknown'}`);
    else if (action === 'stop') this.#ended.set(id, 'stopped');
    else if (action === 'start') for (const map of [this.#killed, this.#outOfMemory]) map.delete(id);
    else if (action === 'pause') this.#paused.set(id, at);
    else if (action === 'unpause') this.#paused.delete(id);
    else if (action === 'destroy')
      for (const map of [this.#killed, this.#outOfMemory, this.#ended, this.#paused]) map.delete(id);
  }

  #causeAt(id: string, at: Millis): Ending | null {
    if (at - (this.outOfMemoryAt(id) ?? -Infinity) <= fatalWithin) return 'out of memory';
    return this.#killed.has(id) ? 'killed' : null;
  }

  /** When the kernel has last killed a program of this node for memory, since the node's start. */
  outOfMemoryAt(id: string): Millis | null {
    return this.#outOfMemory.get(id) ?? null;
  }

  /** `killed`, `stopped`, `out of memory` or e.g. `exit code 1`; null if it happened before this backend started. */
  ended(id: string): Ending | null {
    return this.#ended.get(id) ?? null;
  }

  pausedSince(id: string): Millis | null {
    return this.#paused.get(id) ?? null;
  }
}
