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
 * a limit.
 */
export class Captures {
  readonly #byLab = new Map<string, CaptureStore>();
  /**
   * For each capture, a promise of why it could not be stored in Results, or of null. It resolves after the capture has
   * ended.
   */
  readonly #failures = new WeakMap<CaptureStore, Promise<string | null>>();
  /** The captures that could not be stored, and whose notes report that. */
  readonly #unstored = new WeakSet<CaptureStore>();
  /** The progress text of each capture that is still starting, by lab. */
  readonly #starting = new Map<string, string>();
  readonly #listeners = new Set<{ readonly lab: string; readonly push: (state: CaptureState) => void }>();
  readonly #timers = new Map<string, NodeJS.Timeout>();
  readonly #closing = new AbortController();
  #pendingStores: Promise<unknown> = Promise.resolve();

  /** @param storeResult stores a finished capture that has packets */
  constructor(
    private readonly open: OpenCapture,
    private readonly storeResult: (lab: string, capture: CaptureStore) => Promise<void> = () => Promise.resolve(),
  ) {}

  /**
   * Starts a capture. It replaces the lab's previous one as soon as it is listening.
   * @throws LabError 'lab/busy', and as `openCapture`
   */
  async start(lab: string, requested: CaptureRequest, signal: AbortSignal): Promise<void> {
    if (this.#starting.has(lab)) throw new LabError('lab/busy', `A capture of ${lab} is already being started.`);
    const { bytes, packets } = captureLimits.kept;
    const request = {
      ...requested,
      bytes: Math.min(requested.bytes ?? bytes, bytes),
      packets: Math.min(requested.packets ?? packets, packets),
    };
    const changed = () => this.#scheduleNotification(lab);
    const notes: string[] = [];
    const onProgress = (line: string) => {
      this.#starting.set(lab, line);
      changed();
    };
    const onNote = (text: string) => {
      notes.push(text);
      changed();
    };
    onProgress('Starting tcpdump');
    try {
      const work = { signal: AbortSignal.any([signal, this.#closing.signal]), onProgress, onNote };
      const capture = await this.open(lab, request, work);
      const old = this.#byLab.get(lab);
      this.#byLab.delete(lab);
      const store = new CaptureStore(capture, { request, notes }, changed);
      this.#byLab.set(lab, store);
      const failure = this.#store(lab, store, onNote);
      this.#failures.set(store, failure);
      this.#pendingStores = Promise.all([this.#pendingStores, failure]).then(() => undefined);
      this.#forgetOld();
      const storeFailure = await this.#stopAndAwaitStore(old);
      if (storeFailure !== null) onNote(`The previous capture was not stored in Results. ${storeFailure}`);
    } finally {
      this.#starting.delete(lab);
      this.#notifyListeners(lab);
    }
  }

  async #store(lab: string, store: CaptureStore, onNote: (text: string) => void): Promise<string | null> {
    await store.ended;
    try {
      if (store.view.packets > 0) await this.storeResult(lab, store);
      return null;
    } catch (thrown) {
      const { message } = toWireError(thrown);
      this.#unstored.add(store);
      onNote(`${notStoredMessage} ${message}`);
      return message;
    }
  }

  /**
   * Stops a capture, and waits until it is stored.
   * @returns why it was not stored, unless its notes have already reported that
   */
  async #stopAndAwaitStore(store: CaptureStore | undefined): Promise<string | null> {
    if (store === undefined || this.#unstored.has(store)) return null;
    await store.stop();
    return (await this.#failures.get(store)) ?? null;
  }

  #forgetOld(): void {
    for (const [lab, { view }] of this.#byLab) {
      if (this.#byLab.size <= maxCaptures || view.end === null) continue;
      this.#byLab.delete(lab);
      this.#notifyListeners(lab);
    }
  }

  /** Returns the capture with this id. @throws LabError 'input/unknown' if it was replaced or discarded */
  require(id: string): CaptureStore {
    const store = [...this.#byLab.values()].find((one) => one.id === id);
    if (store === undefined)
      throw new LabError('input/unknown', 'This capture was replaced or closed.', { field: 'id' });
    return store;
  }

  /** Stops a lab's capture, whose packets stay available. Does nothing if none is running. */
  async stop(lab: string): Promise<void> {
    await this.#byLab.get(lab)?.stop();
    this.#notifyListeners(lab);
  }

  /**
   * Stops and discards a lab's capture at the user's request.
   * @throws LabError if it could not be stored. It then stays until it is dismissed again, so that the user can save it
   */
  async dismiss(lab: string): Promise<void> {
    const store = this.#byLab.get(lab);
    const storeFailure = await this.#stopAndAwaitStore(store);
    if (storeFailure === null) return this.#byLab.get(lab) === store ? this.discard(lab) : undefined;
    this.#notifyListeners(lab);
    throw new LabError('engine/refused', `${notStoredMessage} ${storeFailure}`, {
      fix: 'Save its packets before you close it again.',
    });
  }

  async discard(lab: string): Promise<void> {
    const old = this.#byLab.get(lab);
    this.#byLab.delete(lab);
    this.#notifyListeners(lab);
    await old?.stop();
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
    if (!this.#timers.has(lab))
      this.#timers.set(lab, setTimeout(() => this.#notifyListeners(lab), pushIntervalMs).unref());
  }

  #notifyListeners(lab: string): void {
    clearTimeout(this.#timers.get(lab));
    this.#timers.delete(lab);
    for (const listener of this.#listeners) if (listener.lab === lab) listener.push(this.#getState(lab));
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all([...this.#byLab.keys()].map((lab) => this.discard(lab)));
    await this.#pendingStores;
  }
}
