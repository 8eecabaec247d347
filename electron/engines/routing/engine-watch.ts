import { LabError } from '../../../shared/errors.ts';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { detectEngine, createNotReadyError } from '../discovery/detect.ts';
import type { Engine } from '../engine.ts';
import { detectionPendingHealth } from '../discovery/explain-failure.ts';
import type { DetectedEngine } from '../target.ts';

/**
 * The delays between attempts to detect an engine after its connection was lost. After the last one, the user has to
 * ask for another attempt.
 */
const retryDelaysMs = [500, 1000, 2000, 4000, 8000, 15_000, 30_000, 60_000, 60_000, 60_000];

/**
 * Maintains the connection to one engine and tracks its health. Detection, the search for the engine, starts with the
 * first `check`. It runs in the background, and meanwhile the health state is `looking`. When the engine's event stream
 * closes, the engine may be lost, so it is checked again, with retries for some minutes.
 */
export class EngineWatch {
  private health: EngineHealth = detectionPendingHealth;
  private detection: DetectedEngine | null = null;
  private lastSuccessfulDetection: DetectedEngine | null = null;
  private pendingCheck: Promise<EngineHealth> | null = null;
  private retryTimer: NodeJS.Timeout | null = null;
  private isClosed = false;
  private readonly listeners = new Set<(health: EngineHealth) => void>();

  /**
   * @param detect searches for an engine; tests pass their own
   * @param initialDetection the result of a detection that has already run
   */
  constructor(
    private readonly detect: () => Promise<DetectedEngine> = () => detectEngine(),
    initialDetection?: DetectedEngine,
  ) {
    if (initialDetection !== undefined) this.adopt(initialDetection);
  }

  getHealth(): EngineHealth {
    return this.health;
  }

  /** The last detection that found an engine, even if that engine has since been lost. Null if none was ever found. */
  get lastDetected(): DetectedEngine | null {
    return this.lastSuccessfulDetection;
  }

  /**
   * Returns the current engine.
   * @throws LabError 'engine/unreachable' | 'engine/denied' if no engine is ready
   */
  requireEngine(): Engine {
    if (this.detection?.engine) return this.detection.engine;
    throw createNotReadyError(this.health);
  }

  /** Checks the health of the current engine, or runs detection if there is none. Concurrent calls share one check. */
  check(): Promise<EngineHealth> {
    this.pendingCheck ??= this.checkOrDetect().finally(() => {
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
    if (this.detection?.engine) return this.detection.engine;
    return new Promise((resolve, reject) => {
      const cleanUp = () => {
        unsubscribe();
        signal.removeEventListener('abort', onAbort);
      };
      const unsubscribe = this.onChange(() => {
        if (!this.detection?.engine) return;
        cleanUp();
        resolve(this.detection.engine);
      });
      const onAbort = () => {
        cleanUp();
        reject(new LabError('cancelled', 'Cancelled.'));
      };
      signal.addEventListener('abort', onAbort, { once: true });
      if (signal.aborted) onAbort();
    });
  }

  /** Closes the engine, and the Podman service if this process started it. */
  async close(): Promise<void> {
    this.isClosed = true;
    if (this.retryTimer !== null) clearTimeout(this.retryTimer);
    await this.pendingCheck?.catch(() => undefined);
    // Reset the health first, because callers expect an engine for as long as the health is `ready`.
    this.health = detectionPendingHealth;
    await this.closeEngine();
  }

  /** Checks the current engine. If there is none, or it is no longer ready, closes it and runs detection. */
  private async checkOrDetect(): Promise<EngineHealth> {
    if (this.detection?.engine) {
      const health = await this.detection.engine.health();
      if (health.state === 'ready') return this.setHealth({ ...health, tried: this.health.tried });
      // There is no engine during detection, so the health must not stay `ready`.
      this.setHealth(detectionPendingHealth);
      await this.closeEngine();
    }
    // Search for the same engine again, since a different one would not have the same labs.
    const detection = await (this.lastSuccessfulDetection?.redetect ?? this.detect)();
    if (this.isClosed) {
      await detection.close();
      return this.health;
    }
    this.adopt(detection);
    return this.setHealth(detection.health);
  }

  private adopt(detection: DetectedEngine): void {
    this.detection = detection;
    this.health = detection.health;
    if (detection.target !== undefined) this.lastSuccessfulDetection = detection;
    if (detection.engine !== null) this.watchForLoss(detection.engine);
  }

  /** Subscribes to the engine's events only to learn when the stream closes. */
  private watchForLoss(engine: Engine): void {
    const onLost = () => void this.handleLoss(engine);
    engine.events(() => undefined, onLost, new AbortController().signal).catch(onLost);
  }

  private async handleLoss(engine: Engine): Promise<void> {
    if (!this.isClosed && this.detection?.engine === engine) await this.checkWithRetries();
  }

  private async closeEngine(): Promise<void> {
    const detection = this.detection;
    this.detection = null;
    await detection?.close();
  }

  private setHealth(health: EngineHealth): EngineHealth {
    this.health = health;
    for (const listener of [...this.listeners]) listener(health);
    return health;
  }
}
