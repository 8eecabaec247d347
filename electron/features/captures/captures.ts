import { LabError, toWireError } from '../../../shared/errors.ts';
import { captureLimits, type CaptureRequest, type CaptureState } from '../../../shared/model/capture.ts';
import { CaptureStore } from './capture-store.ts';
import type { OpenCapture } from './open-capture.ts';

/** The minimum interval between two updates to a listener. */
const notificationIntervalMs = 200;
/** Beyond this number, the oldest finished captures are evicted from memory, e.g. those of destroyed labs. */
const maxCaptures = 4;
const notArchivedMessage = 'This capture was not stored in Results.';

/**
 * The app's packet captures, at most one for each lab. A capture continues when its window is closed, until it reaches
 * a limit.
 * Its packets are in memory, in a `CaptureStore`. When it ends, it is also archived: written to Results, the app's list
 * of finished tests and captures. It stays in memory until it is dismissed, replaced by the lab's next capture, or
 * evicted because there are more than `maxCaptures`.
 */
export class Captures {
  readonly #capturesByLab = new Map<string, CaptureStore>();
  /**
   * For each capture, a promise that resolves once it has ended and archiving is over: to the error message, or to null
   * if there was no error.
   */
  readonly #archiveOutcomes = new WeakMap<CaptureStore, Promise<string | null>>();
  /** The captures that could not be archived. Each already has a note that tells the user so. */
  readonly #failedToArchive = new WeakSet<CaptureStore>();
  /** The progress text of each capture that is still starting. */
  readonly #startProgressByLab = new Map<string, string>();
  readonly #listeners = new Set<{ readonly lab: string; readonly onState: (state: CaptureState) => void }>();
  readonly #notificationTimers = new Map<string, NodeJS.Timeout>();
  readonly #closing = new AbortController();
  #whenAllArchived: Promise<unknown> = Promise.resolve();

  /** @param archive writes a finished capture to Results */
  constructor(
    private readonly openCapture: OpenCapture,
    private readonly archive: (lab: string, capture: CaptureStore) => Promise<void> = () => Promise.resolve(),
  ) {}

  /**
   * Starts a capture. As soon as the new capture is listening, it replaces the lab's previous one.
   * @throws LabError 'lab/busy', and the errors of `openCapture`
   */
  async start(lab: string, requested: CaptureRequest, signal: AbortSignal): Promise<void> {
    if (this.#startProgressByLab.has(lab))
      throw new LabError('lab/busy', `A capture of ${lab} is already being started.`);
    // The capture is held in memory, so cap its size whatever was requested.
    const { bytes: maxBytes, packets: maxPackets } = captureLimits.kept;
    const request = {
      ...requested,
      bytes: Math.min(requested.bytes ?? maxBytes, maxBytes),
      packets: Math.min(requested.packets ?? maxPackets, maxPackets),
    };
    const onChange = () => this.#scheduleNotification(lab);
    const notes: string[] = [];
    const onProgress = (line: string) => {
      this.#startProgressByLab.set(lab, line);
      onChange();
    };
    const onNote = (text: string) => {
      notes.push(text);
      onChange();
    };
    onProgress('Starting tcpdump');
    try {
      const startOptions = { signal: AbortSignal.any([signal, this.#closing.signal]), onProgress, onNote };
      const capture = await this.openCapture(lab, request, startOptions);
      const previous = this.#capturesByLab.get(lab);
      // Delete first, so that the new entry goes to the end of the map, which stays ordered by age.
      this.#capturesByLab.delete(lab);
      const captureStore = new CaptureStore(capture, { request, notes }, onChange);
      this.#capturesByLab.set(lab, captureStore);
      const archiveOutcome = this.#archiveWhenEnded(lab, captureStore, onNote);
      this.#archiveOutcomes.set(captureStore, archiveOutcome);
      this.#whenAllArchived = Promise.all([this.#whenAllArchived, archiveOutcome]).then(() => undefined);
      this.#evictOldest();
      const archiveFailure = await this.#stopAndAwaitArchive(previous);
      if (archiveFailure !== null) onNote(`The previous capture was not stored in Results. ${archiveFailure}`);
    } finally {
      this.#startProgressByLab.delete(lab);
      this.#notifyListeners(lab);
    }
  }

  /**
   * Waits for a capture to end, and archives it if it has packets. Returns the error message, or null if there was no
   * error.
   */
  async #archiveWhenEnded(
    lab: string,
    captureStore: CaptureStore,
    onNote: (text: string) => void,
  ): Promise<string | null> {
    await captureStore.ended;
    try {
      if (captureStore.view.packets > 0) await this.archive(lab, captureStore);
      return null;
    } catch (thrown) {
      const { message } = toWireError(thrown);
      this.#failedToArchive.add(captureStore);
      onNote(`${notArchivedMessage} ${message}`);
      return message;
    }
  }

  /**
   * Stops a capture, and waits until it is archived.
   * @returns the error message if archiving fails during this call. Null if it succeeds, or had failed before
   */
  async #stopAndAwaitArchive(captureStore: CaptureStore | undefined): Promise<string | null> {
    if (captureStore === undefined || this.#failedToArchive.has(captureStore)) return null;
    await captureStore.stop();
    return (await this.#archiveOutcomes.get(captureStore)) ?? null;
  }

  /** Evicts the oldest finished captures while there are more than `maxCaptures`. */
  #evictOldest(): void {
    for (const [lab, { view }] of this.#capturesByLab) {
      const isRunning = view.end === null;
      if (this.#capturesByLab.size <= maxCaptures || isRunning) continue;
      this.#capturesByLab.delete(lab);
      this.#notifyListeners(lab);
    }
  }

  /** Returns the capture with this id. @throws LabError 'input/unknown' if it was replaced or discarded */
  require(id: string): CaptureStore {
    const captureStore = [...this.#capturesByLab.values()].find((one) => one.id === id);
    if (captureStore === undefined)
      throw new LabError('input/unknown', 'This capture was replaced or closed.', { field: 'id' });
    return captureStore;
  }

  /** Stops a lab's capture, whose packets stay available. Does nothing if none is running. */
  async stop(lab: string): Promise<void> {
    await this.#capturesByLab.get(lab)?.stop();
    this.#notifyListeners(lab);
  }

  /**
   * Stops a lab's capture at the user's request, waits until it is archived, and discards it.
   * @throws LabError if it could not be archived. It then stays in memory until it is dismissed again, so that the user
   *   can still save its packets
   */
  async dismiss(lab: string): Promise<void> {
    const captureStore = this.#capturesByLab.get(lab);
    const archiveFailure = await this.#stopAndAwaitArchive(captureStore);
    if (archiveFailure === null) {
      // A new capture may have replaced this one during the wait, and must not be discarded.
      const isStillCurrent = this.#capturesByLab.get(lab) === captureStore;
      return isStillCurrent ? this.discard(lab) : undefined;
    }
    this.#notifyListeners(lab);
    throw new LabError('engine/refused', `${notArchivedMessage} ${archiveFailure}`, {
      fix: 'Save its packets before you close it again.',
    });
  }

  /** Stops a lab's capture and drops it from memory, without waiting until it is archived. */
  async discard(lab: string): Promise<void> {
    const captureStore = this.#capturesByLab.get(lab);
    this.#capturesByLab.delete(lab);
    this.#notifyListeners(lab);
    await captureStore?.stop();
  }

  /** Sends a lab's capture state at once, and after each change. Returns a function that unsubscribes. */
  watch(lab: string, onState: (state: CaptureState) => void): () => void {
    const listener = { lab, onState };
    this.#listeners.add(listener);
    onState(this.#getState(lab));
    return () => this.#listeners.delete(listener);
  }

  #getState(lab: string): CaptureState {
    return { starting: this.#startProgressByLab.get(lab) ?? null, capture: this.#capturesByLab.get(lab)?.view ?? null };
  }

  #scheduleNotification(lab: string): void {
    if (!this.#notificationTimers.has(lab))
      this.#notificationTimers.set(lab, setTimeout(() => this.#notifyListeners(lab), notificationIntervalMs).unref());
  }

  #notifyListeners(lab: string): void {
    clearTimeout(this.#notificationTimers.get(lab));
    this.#notificationTimers.delete(lab);
    for (const listener of this.#listeners) if (listener.lab === lab) listener.onState(this.#getState(lab));
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all([...this.#capturesByLab.keys()].map((lab) => this.discard(lab)));
    await this.#whenAllArchived;
  }
}
