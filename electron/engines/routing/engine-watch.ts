import { LabError } from '../../../shared/errors.ts';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { detectEngine, createNotReadyError } from '../discovery/detect.ts';
import type { Engine } from '../engine.ts';
import { discoveryPendingHealth } from '../discovery/explain-failure.ts';
import type { DetectedEngine } from '../target.ts';

/**
 * The delays between discovery attempts after the connection to an engine was lost. After the last one, the user has to
 * trigger discovery.
 */
const retryDelaysMs = [500, 1000, 2000, 4000, 8000, 15_000, 30_000, 60_000, 60_000, 60_000];

/**
 * Maintains the connection to one engine and tracks its health. Discovery, the search for the engine, starts with the
 * first `check`. Until it has finished, the health state is `looking`, so nothing has to wait for it at startup. When
 * the engine's event stream closes, the engine may be lost, so it is checked again, with retries for some minutes.
 */
export class EngineWatch {
  private health: EngineHealth = discoveryPendingHealth;
  private detected: DetectedEngine | null = null;
  private lastFound: DetectedEngine | null = null;
  private pendingCheck: Promise<EngineHealth> | null = null;
  private retryTimer: NodeJS.Timeout | null = null;
  private isClosed = false;
  private readonly listeners = new Set<(health: EngineHealth) => void>();

  /**
   * @param detect discovers an engine; tests pass their own
   * @param found the result of a discovery that has already run
   */
  constructor(
    private readonly detect: () => Promise<DetectedEngine> = () => detectEngine(),
    found?: DetectedEngine,
  ) {
    if (found !== undefined) this.adopt(found);
  }

  current(): EngineHealth {
    return this.health;
  }

  /** The last discovery result that had a target, even after the engine was lost. Null if it was never found. */
  get lastDetected(): DetectedEngine | null {
    return this.lastFound;
  }

  /**
   * Returns the current engine.
   * @throws LabError 'engine/unreachable' | 'engine/denied' with the fix while there is none
   */
  engine(): Engine {
    if (this.detected?.engine) return this.detected.engine;
    throw createNotReadyError(this.health);
  }

  /** Checks the health of the current engine, or runs discovery if there is none. Concurrent calls share one check. */
  check(): Promise<EngineHealth> {
    this.pendingCheck ??= this.checkOrDiscover().finally(() => {
      this.pendingCheck = null;
    });
    return this.pendingCheck;
  }

  /** Like {@link check}, but if no engine is ready, keeps retrying in the background for some minutes. */
  async checkWithRetries(attempt = 0): Promise<EngineHealth> {
    const health = await this.check();
    const delayMs = retryDelaysMs[attempt];
    if (health.state !== 'ready' && delayMs !== undefined && !this.isClosed)
      this.retryTimer = setTimeout(() => void this.checkWithRetries(attempt + 1), delayMs).unref();
    return health;
  }

  /** Calls the listener at each change of the health. Returns a function that unsubscribes. */
  onChange(listener: (health: EngineHealth) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Resolves with the engine as soon as there is one. Rejects when the signal aborts. */
  async whenReady(signal: AbortSignal): Promise<Engine> {
    if (this.detected?.engine) return this.detected.engine;
    return new Promise((resolve, reject) => {
      const cleanUp = () => {
        unsubscribe();
        signal.removeEventListener('abort', stop);
      };
      const unsubscribe = this.onChange(() => {
        if (!this.detected?.engine) return;
        cleanUp();
        resolve(this.detected.engine);
      });
      const stop = () => {
        cleanUp();
        reject(new LabError('cancelled', 'Cancelled.'));
      };
      signal.addEventListener('abort', stop, { once: true });
      if (signal.aborted) stop();
    });
  }

  /** Closes the engine, and the Podman service if this process started it. */
  async close(): Promise<void> {
    this.isClosed = true;
    if (this.retryTimer !== null) clearTimeout(this.retryTimer);
    await this.pendingCheck?.catch(() => undefined);
    // Reset the health first, because callers such as `list` expect an engine while it is `ready`.
    this.health = discoveryPendingHealth;
    await this.closeEngine();
  }

  /** Checks the current engine. If there is none, or it is no longer ready, closes it and runs discovery. */
  private async checkOrDiscover(): Promise<EngineHealth> {
    if (this.detected?.engine) {
      const health = await this.detected.engine.health();
      if (health.state === 'ready') return this.setHealth({ ...health, tried: this.health.tried });
      // There is no engine during discovery, so the health must not stay `ready`.
      this.setHealth(discoveryPendingHealth);
      await this.closeEngine();
    }
    // Search for the same engine again, since a different one would not have its labs.
    const detected = await (this.lastFound?.redetect ?? this.detect)();
    if (this.isClosed) {
      await detected.close();
      return this.health;
    }
    this.adopt(detected);
    return this.setHealth(detected.health);
  }

  private adopt(detected: DetectedEngine): void {
    this.detected = detected;
    this.health = detected.health;
    if (detected.target !== undefined) this.lastFound = detected;
    if (detected.engine !== null) this.watchForLoss(detected.engine);
  }

  /** Subscribes to the engine's events only to learn when the stream closes. */
  private watchForLoss(engine: Engine): void {
    const onLost = () => void this.handleLoss(engine);
    engine.events(() => undefined, onLost, new AbortController().signal).catch(onLost);
  }

  private async handleLoss(engine: Engine): Promise<void> {
    if (!this.isClosed && this.detected?.engine === engine) await this.checkWithRetries();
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
