import { LabError } from '../../../shared/errors.ts';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { detectEngine, notReady } from '../discovery/detect.ts';
import type { Engine } from '../engine.ts';
import { looking } from '../discovery/explain-failure.ts';
import type { Detected } from '../target.ts';

/**
 * Milliseconds between searches after the connection to an engine was lost. After the last one, the user has to start a
 * search.
 */
const retries = [500, 1000, 2000, 4000, 8000, 15_000, 30_000, 60_000, 60_000, 60_000];

/**
 * Keeps track of one engine. The search starts with the first `look`, and until it has finished the health is
 * `looking`, so nothing has to wait for it at startup. When the engine's event stream ends, the same engine is searched
 * for again for some minutes.
 */
export class EngineWatch {
  private health: EngineHealth = looking;
  private detected: Detected | null = null;
  private last: Detected | null = null;
  private searching: Promise<EngineHealth> | null = null;
  private retry: NodeJS.Timeout | null = null;
  private closed = false;
  private readonly listeners = new Set<(health: EngineHealth) => void>();

  /**
   * @param detect searches for an engine; tests pass their own
   * @param found what another search has already found
   */
  constructor(
    private readonly detect: () => Promise<Detected> = () => detectEngine(),
    found?: Detected,
  ) {
    if (found !== undefined) this.take(found);
  }

  current(): EngineHealth {
    return this.health;
  }

  /** Where the engine is, also after it was lost. Null if it was never found. */
  get found(): Detected | null {
    return this.last;
  }

  /** The current engine. @throws LabError 'engine/unreachable' | 'engine/denied' with the fix while there is none */
  engine(): Engine {
    if (this.detected?.engine) return this.detected.engine;
    throw notReady(this.health);
  }

  /** Checks the current engine, or searches for one. Simultaneous calls share one search. */
  look(): Promise<EngineHealth> {
    this.searching ??= this.search().finally(() => {
      this.searching = null;
    });
    return this.searching;
  }

  /** The same, and if there is no engine, searches again for some minutes. */
  async keepLooking(attempt = 0): Promise<EngineHealth> {
    const health = await this.look();
    const pause = retries[attempt];
    if (health.state !== 'ready' && pause !== undefined && !this.closed)
      this.retry = setTimeout(() => void this.keepLooking(attempt + 1), pause).unref();
    return health;
  }

  /** Calls the listener at each change of the health. Returns a function that removes it. */
  onChange(listener: (health: EngineHealth) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Resolves with the engine as soon as there is one. Rejects when the signal fires. */
  async whenReady(signal: AbortSignal): Promise<Engine> {
    if (this.detected?.engine) return this.detected.engine;
    return new Promise((resolve, reject) => {
      const done = () => {
        undo();
        signal.removeEventListener('abort', stop);
      };
      const undo = this.onChange(() => {
        if (!this.detected?.engine) return;
        done();
        resolve(this.detected.engine);
      });
      const stop = () => {
        done();
        reject(new LabError('cancelled', 'Cancelled.'));
      };
      signal.addEventListener('abort', stop, { once: true });
      if (signal.aborted) stop();
    });
  }

  /** Closes the engine, and the Podman service if this process started it. */
  async close(): Promise<void> {
    this.closed = true;
    if (this.retry !== null) clearTimeout(this.retry);
    await this.searching?.catch(() => undefined);
    // While the health is `ready`, callers such as `list` expect an engine.
    this.health = looking;
    await this.closeEngine();
  }

  private async search(): Promise<EngineHealth> {
    if (this.detected?.engine) {
      const health = await this.detected.engine.health();
      if (health.state === 'ready') return this.setHealth({ ...health, tried: this.health.tried });
      // There is no engine during the search, so the health must not stay `ready`.
      this.setHealth(looking);
      await this.closeEngine();
    }
    // Another engine does not have the labs of the one that was lost.
    const detected = await (this.last?.again ?? this.detect)();
    if (this.closed) {
      await detected.close();
      return this.health;
    }
    this.take(detected);
    return this.setHealth(detected.health);
  }

  private take(detected: Detected): void {
    this.detected = detected;
    this.health = detected.health;
    if (detected.target !== undefined) this.last = detected;
    if (detected.engine !== null) this.watchForLoss(detected.engine);
  }

  private watchForLoss(engine: Engine): void {
    const lost = () => void this.lost(engine);
    engine.events(() => undefined, lost, new AbortController().signal).catch(lost);
  }

  private async lost(engine: Engine): Promise<void> {
    if (!this.closed && this.detected?.engine === engine) await this.keepLooking();
  }

  private async closeEngine(): Promise<void> {
    const detected = this.detected;
    this.detected = null;
    await detected?.close();
  }

  private setHealth(health: EngineHealth): EngineHealth {
    this.health = health;
    for (const listener of [...this.listeners]) listener(health);
    return health;
  }
}
