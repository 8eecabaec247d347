import type { Ending, Millis } from '../../shared/model/lab.ts';
import type { EngineEvent } from '../engines/found.ts';

/**
 * How nodes ended, and when they were paused. This is derived from the order of the engine's events: `kill` and `oom` come before `die`,
 * and `stop` comes after it (a stop also sends a `kill`).
 */
export class Endings {
  readonly #cause = new Map<string, 'killed' | 'out of memory'>();
  readonly #ended = new Map<string, Ending>();
  readonly #paused = new Map<string, Millis>();

  note({ action, id, exitCode, at }: EngineEvent): void {
    if (action === 'oom') this.#cause.set(id, 'out of memory');
    else if (action === 'kill' && !this.#cause.has(id)) this.#cause.set(id, 'killed');
    else if (action === 'die') this.#ended.set(id, this.#cause.get(id) ?? `exit code ${exitCode ?? 'unknown'}`);
    else if (action === 'stop') this.#ended.set(id, 'stopped');
    else if (action === 'start') this.#cause.delete(id);
    else if (action === 'pause') this.#paused.set(id, at);
    else if (action === 'unpause') this.#paused.delete(id);
    else if (action === 'destroy') for (const map of [this.#cause, this.#ended, this.#paused]) map.delete(id);
  }

  /** `killed`, `stopped`, `out of memory` or e.g. `exit code 1`; null if it happened before this backend started. */
  ended(id: string): Ending | null {
    return this.#ended.get(id) ?? null;
  }

  pausedSince(id: string): Millis | null {
    return this.#paused.get(id) ?? null;
  }
}
