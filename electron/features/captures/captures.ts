import { LabError, toWireError } from '../../../shared/errors.ts';
import { captureLimits, type CaptureRequest, type CaptureState } from '../../../shared/model/capture.ts';
import { CaptureStore } from './capture-store.ts';
import type { OpenCapture } from './open-capture.ts';

/** The minimum interval between two updates to a listener. */
const pushIntervalMs = 200;
/** Beyond this number, the oldest finished captures are dropped from memory, e.g. those of destroyed labs. */
const maxCaptures = 4;
const notStoredMessage = 'This capture was not stored in Results.';

/**
 * The app's packet captures, at most one for each lab. A capture continues when its window is closed, until it reaches
 * a limit. Each capture is held in memory by a `CaptureStore`. When it ends, it is also stored on disk in Results, the
 * app's list of finished tests and captures. It stays in memory until it is dismissed, replaced by the lab's next
 * capture, or dropped because there are more than `maxCaptures`. Listeners get a lab's capture state, with updates
 * throttled.
 */
export class Captures {
  readonly #byLab = new Map<string, CaptureStore>();
  /**
   * For each capture, the outcome of storing it in Results. The promise resolves after the capture has ended: to the
   * error message, or to null if there was no error.
   */
  readonly #storeOutcomes = new WeakMap<CaptureStore, Promise<string | null>>();
  /** The captures that could not be stored, and that already have a note about the failure. */
  readonly #unstored = new WeakSet<CaptureStore>();
  /** The progress text of each capture that is still starting, by lab. */
  readonly #starting = new Map<string, string>();
  readonly #listeners = new Set<{ readonly lab: string; readonly push: (state: CaptureState) => void }>();
  readonly #notificationTimers = new Map<string, NodeJS.Timeout>();
  readonly #closing = new AbortController();
  #pendingStores: Promise<unknown> = Promise.resolve();

  /** @param storeResult stores a finished capture that has packets */
  constructor(
    private readonly open: OpenCapture,
    private readonly storeResult: (lab: string, capture: CaptureStore) => Promise<void> = () => Promise.resolve(),
  ) {}

  /**
   * Starts a capture. As soon as the new capture is listening, it replaces the lab's previous one.
   * @throws LabError 'lab/busy', and the errors of `openCapture`
   */
  async start(lab: string, requested: CaptureRequest, signal: AbortSignal): Promise<void> {
    if (this.#starting.has(lab)) throw new LabError('lab/busy', `A capture of ${lab} is already being started.`);
    // The capture is held in memory, so cap its size whatever was requested.
    const { bytes, packets } = captureLimits.kept;
    const request = {
      ...requested,
      bytes: Math.min(requested.bytes ?? bytes, bytes),
      packets: Math.min(requested.packets ?? packets, packets),
    };
    const onChange = () => this.#scheduleNotification(lab);
    const notes: string[] = [];
    const onProgress = (line: string) => {
      this.#starting.set(lab, line);
      onChange();
    };
    const onNote = (text: string) => {
      notes.push(text);
      onChange();
    };
    onProgress('Starting tcpdump');
    try {
      const startOptions = { signal: AbortSignal.any([signal, this.#closing.signal]), onProgress, onNote };
      const capture = await this.open(lab, request, startOptions);
      const previous = this.#byLab.get(lab);
      // Delete first, so that the new entry goes to the end of the map, which stays ordered by age.
      this.#byLab.delete(lab);
      const captureStore = new CaptureStore(capture, { request, notes }, onChange);
      this.#byLab.set(lab, captureStore);
      const storeOutcome = this.#storeWhenEnded(lab, captureStore, onNote);
      this.#storeOutcomes.set(captureStore, storeOutcome);
      this.#pendingStores = Promise.all([this.#pendingStores, storeOutcome]).then(() => undefined);
      this.#forgetOld();
      const storeFailure = await this.#stopAndAwaitStore(previous);
      if (storeFailure !== null) onNote(`The previous capture was not stored in Results. ${storeFailure}`);
    } finally {
      this.#starting.delete(lab);
      this.#notifyListeners(lab);
    }
  }

  /** Waits for a capture to end, and stores it if it has packets. Returns the error message, or null. */
  async #storeWhenEnded(
    lab: string,
    captureStore: CaptureStore,
    onNote: (text: string) => void,
  ): Promise<string | null> {
    await captureStore.ended;
    try {
      if (captureStore.view.packets > 0) await this.storeResult(lab, captureStore);
      return null;
    } catch (thrown) {
      const { message } = toWireError(thrown);
      this.#unstored.add(captureStore);
      onNote(`${notStoredMessage} ${message}`);
      return message;
    }
  }

  /**
   * Stops a capture, and waits until it is stored.
   * @returns the error message if storing fails during this call. Null if it succeeds, or had failed before
   */
  async #stopAndAwaitStore(captureStore: CaptureStore | undefined): Promise<string | null> {
    if (captureStore === undefined || this.#unstored.has(captureStore)) return null;
    await captureStore.stop();
    return (await this.#storeOutcomes.get(captureStore)) ?? null;
  }

  /** Drops the oldest finished captures while there are more than `maxCaptures`. */
  #forgetOld(): void {
    for (const [lab, { view }] of this.#byLab) {
      if (this.#byLab.size <= maxCaptures || view.end === null) continue;
      this.#byLab.delete(lab);
      this.#notifyListeners(lab);
    }
  }

  /** Returns the capture with this id. @throws LabError 'input/unknown' if it was replaced or discarded */
  require(id: string): CaptureStore {
    const captureStore = [...this.#byLab.values()].find((one) => one.id === id);
    if (captureStore === undefined)
      throw new LabError('input/unknown', 'This capture was replaced or closed.', { field: 'id' });
    return captureStore;
  }

  /** Stops a lab's capture, whose packets stay available. Does nothing if none is running. */
  async stop(lab: string): Promise<void> {
    await this.#byLab.get(lab)?.stop();
    this.#notifyListeners(lab);
  }

  /**
   * Stops and discards a lab's capture at the user's request.
   * @throws LabError if the capture could not be stored in Results. It then stays in memory until it is dismissed
   *   again, so that the user can still save its packets
   */
  async dismiss(lab: string): Promise<void> {
    const captureStore = this.#byLab.get(lab);
    const storeFailure = await this.#stopAndAwaitStore(captureStore);
    if (storeFailure === null) {
      // A new capture may have replaced this one during the wait, and must not be discarded.
      const isStillCurrent = this.#byLab.get(lab) === captureStore;
      return isStillCurrent ? this.discard(lab) : undefined;
    }
    this.#notifyListeners(lab);
    throw new LabError('engine/refused', `${notStoredMessage} ${storeFailure}`, {
      fix: 'Save its packets before you close it again.',
    });
  }

  /** Stops a lab's capture and drops it from memory, without waiting until it is stored. */
  async discard(lab: string): Promise<void> {
    const previous = this.#byLab.get(lab);
    this.#byLab.delete(lab);
    this.#notifyListeners(lab);
    await previous?.stop();
  }

  /** Sends a lab's capture state at once, and after each change. Returns a function that unsubscribes. */
  watch(lab: string, push: (state: CaptureState) => void): () => void {
    const listener = { lab, push };
    this.#listeners.add(listener);
    push(this.#getState(lab));
    return () => this.#listeners.delete(listener);
  }

  #getState(lab: string): CaptureState {
    return { starting: this.#starting.get(lab) ?? null, capture: this.#byLab.get(lab)?.view ?? null };
  }

  #scheduleNotification(lab: string): void {
    if (!this.#notificationTimers.has(lab))
      this.#notificationTimers.set(lab, setTimeout(() => this.#notifyListeners(lab), pushIntervalMs).unref());
  }

  #notifyListeners(lab: string): void {
    clearTimeout(this.#notificationTimers.get(lab));
    this.#notificationTimers.delete(lab);
    for (const listener of this.#listeners) if (listener.lab === lab) listener.push(this.#getState(lab));
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all([...this.#byLab.keys()].map((lab) => this.discard(lab)));
    await this.#pendingStores;
  }
}
