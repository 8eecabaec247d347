import { LabError } from '../../../shared/errors.ts';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { detectEngine, createNotReadyError } from '../discovery/detect.ts';
import type { Engine } from '../engine.ts';
import { detectionPendingHealth } from '../discovery/explain-failure.ts';
import type { DetectedEngine } from '../target.ts';

/** The delay between two attempts to find an engine doubles from `initial` to `usual`. */
const retryDelayMs = { initial: 500, usual: 5000, costly: 60_000 };
/** A slow attempt is followed by a delay of this many times its duration, up to `costly`. */
const delayPerAttemptDuration = 10;

/**
 * Maintains the connection to one engine and tracks its health. Detection, the search for the engine, starts with the
 * first `check`. It runs in the background, and meanwhile the health state is `looking`. When the engine's event stream
 * closes, the engine may be lost, so it is checked again. While there is no engine, detection is repeated until
 * the watch is closed.
 */
export class EngineWatch {
  private health: EngineHealth = detectionPendingHealth;
  private detection: DetectedEngine | null = null;
  private lastSuccessfulDetection: DetectedEngine | null = null;
  private pendingCheck: Promise<EngineHealth> | null = null;
  private retryTimer: NodeJS.Timeout | undefined;
  private nextRetryDelayMs = retryDelayMs.initial;
  /** Whether the current engine's event stream is open, so that the loss of the engine would be noticed. */
  private isWatchingForLoss = false;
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
    const startedAt = performance.now();
    this.pendingCheck ??= this.checkOrDetect().finally(() => {
      this.pendingCheck = null;
      this.scheduleRetryIfNeeded(performance.now() - startedAt);
    });
    return this.pendingCheck;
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
    clearTimeout(this.retryTimer);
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
      this.nextRetryDelayMs = retryDelayMs.initial;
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
    this.isWatchingForLoss = false;
    if (detection.engine !== null) this.watchForLoss(detection.engine);
    detection.engine?.preflight?.onResult((health) => {
      if (this.detection === detection && health.state === 'ready')
        this.setHealth({ ...health, tried: this.health.tried });
    });
  }

  /** Subscribes to the engine's events only to learn when the stream closes. */
  private watchForLoss(engine: Engine): void {
    this.isWatchingForLoss = true;
    const onLost = () => {
      if (this.isClosed || this.detection?.engine !== engine) return;
      this.isWatchingForLoss = false;
      void this.check();
    };
    engine.events(() => undefined, onLost, new AbortController().signal).catch(onLost);
  }

  /** Schedules another check if there is no engine, or a new subscription if the engine has only closed its stream. */
  private scheduleRetryIfNeeded(attemptDurationMs: number): void {
    clearTimeout(this.retryTimer);
    if (this.isClosed) return;
    const engine = this.detection?.engine ?? null;
    if (engine !== null && this.isWatchingForLoss) {
      this.nextRetryDelayMs = retryDelayMs.initial;
      return;
    }
    // A server can ban a client whose logins keep failing.
    const mayBeBanned = this.health.state === 'denied' || this.health.tried.some((line) => line.startsWith('ssh://'));
    const minDelayMs = mayBeBanned ? Infinity : attemptDurationMs * delayPerAttemptDuration;
    const isBackingOff = this.nextRetryDelayMs < retryDelayMs.usual;
    const delayMs = Math.max(this.nextRetryDelayMs, isBackingOff ? 0 : Math.min(minDelayMs, retryDelayMs.costly));
    this.nextRetryDelayMs = Math.min(2 * this.nextRetryDelayMs, retryDelayMs.usual);
    const retry = () =>
      engine !== null && this.detection?.engine === engine ? this.watchForLoss(engine) : this.check();
    this.retryTimer = setTimeout(() => void retry(), delayMs).unref();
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
