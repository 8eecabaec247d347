import { currentEngine } from './current-engine.ts';
import type { Engine, Found } from '../engine.ts';
import type { EngineWatch } from './engine-watch.ts';
import type { KeptLabs } from './kept-labs.ts';
import type { Place } from '../place.ts';

const nothing: Found = { nodes: [], networks: [], missing: [] };

/** An engine in use. */
export class Member {
  /** Passes each call to the engine found at that moment, and throws `engine/unreachable` or `engine/denied` while there is none. */
  readonly engine: Engine;
  #last: Found;
  /** Names of its labs that do not count, because an engine before this one has labs with the same names. */
  hidden: readonly string[] = [];

  constructor(
    readonly watch: EngineWatch,
    private readonly kept: KeptLabs | null,
    last = nothing,
  ) {
    this.engine = currentEngine(watch, async () => {
      if (this.place !== null) await kept?.expectLab(this.place.name);
    });
    this.#last = last;
  }

  /** Also while the engine does not respond; null if it was never found. */
  get place(): Pick<Place, 'name' | 'title'> | null {
    return this.watch.found?.place ?? null;
  }

  get isReady(): boolean {
    return this.watch.current().state === 'ready';
  }

  /** What the engine had when it last responded. */
  get last(): Found {
    return this.#last;
  }

  /** @param askedAt when the engine was asked, in milliseconds */
  keep(found: Found, askedAt: number): void {
    this.#last = found;
    // Snapshots of destroyed labs are also a reason to ask this engine next time.
    const hasSnapshots = async () => (await this.engine.listSnapshots()).length > 0;
    if (this.place !== null) this.kept?.write(this.place.name, found, askedAt, hasSnapshots);
  }

  /** The next process does not ask this engine. */
  forget(): void {
    if (this.place !== null) this.kept?.write(this.place.name, nothing, Date.now());
  }

  /** Whether both are ways to the same engine. */
  isSame({ watch, place }: Member): boolean {
    const identity = this.watch.found?.identity;
    if (place === null || this.place === null) return false;
    return place.name === this.place.name || (identity !== undefined && watch.found?.identity === identity);
  }
}
