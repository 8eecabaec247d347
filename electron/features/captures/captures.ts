import { LabError, toWireError } from '../../../shared/errors.ts';
import { captureLimits, type CaptureRequest, type CaptureState } from '../../../shared/model/capture.ts';
import { CaptureStore } from './capture-store.ts';
import type { OpenCapture } from './open-capture.ts';

/** Milliseconds between two states. */
const spacing = 200;
/** Beyond this, the oldest captures that have ended are forgotten, e.g. those of destroyed labs. */
const mostKept = 4;
const notStored = 'This capture was not stored in Results.';

/** The captures of the app, one for each lab. They go on when a page is closed, until their limits. */
export class Captures {
  readonly #kept = new Map<string, CaptureStore>();
  /** For each capture, once it has ended: why it was not stored, or null. */
  readonly #failures = new WeakMap<CaptureStore, Promise<string | null>>();
  /** Those that were not stored, and say so. */
  readonly #unstored = new WeakSet<CaptureStore>();
  /** What each start is waiting for. */
  readonly #starting = new Map<string, string>();
  readonly #listeners = new Set<{ readonly lab: string; readonly push: (state: CaptureState) => void }>();
  readonly #timers = new Map<string, NodeJS.Timeout>();
  readonly #closing = new AbortController();
  #keeping: Promise<unknown> = Promise.resolve();

  /** @param keep stores one that has ended with packets */
  constructor(
    private readonly open: OpenCapture,
    private readonly keep: (lab: string, capture: CaptureStore) => Promise<void> = () => Promise.resolve(),
  ) {}

  /** Replaces the capture of a lab once the new one listens. @throws LabError 'lab/busy', and as `openCapture` */
  async start(lab: string, asked: CaptureRequest, signal: AbortSignal): Promise<void> {
    if (this.#starting.has(lab)) throw new LabError('lab/busy', `A capture of ${lab} is already being started.`);
    const { bytes, packets } = captureLimits.kept;
    const request = {
      ...asked,
      bytes: Math.min(asked.bytes ?? bytes, bytes),
      packets: Math.min(asked.packets ?? packets, packets),
    };
    const changed = () => this.#changed(lab);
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
      const old = this.#kept.get(lab);
      this.#kept.delete(lab);
      const store = new CaptureStore(capture, { request, notes }, changed);
      this.#kept.set(lab, store);
      const failure = this.#store(lab, store, onNote);
      this.#failures.set(store, failure);
      this.#keeping = Promise.all([this.#keeping, failure]).then(() => undefined);
      this.#forgetOld();
      const why = await this.#end(old);
      if (why !== null) onNote(`The previous capture was not stored in Results. ${why}`);
    } finally {
      this.#starting.delete(lab);
      this.#tell(lab);
    }
  }

  async #store(lab: string, store: CaptureStore, onNote: (text: string) => void): Promise<string | null> {
    await store.ended;
    try {
      if (store.view.packets > 0) await this.keep(lab, store);
      return null;
    } catch (thrown) {
      const { message } = toWireError(thrown);
      this.#unstored.add(store);
      onNote(`${notStored} ${message}`);
      return message;
    }
  }

  /** @returns why it was not stored, unless its notes have said that before */
  async #end(store: CaptureStore | undefined): Promise<string | null> {
    if (store === undefined || this.#unstored.has(store)) return null;
    await store.stop();
    return (await this.#failures.get(store)) ?? null;
  }

  #forgetOld(): void {
    for (const [lab, { view }] of this.#kept) {
      if (this.#kept.size <= mostKept || view.end === null) continue;
      this.#kept.delete(lab);
      this.#tell(lab);
    }
  }

  /** @throws LabError 'input/unknown' if it was replaced or discarded */
  need(id: string): CaptureStore {
    const found = [...this.#kept.values()].find((one) => one.id === id);
    if (found === undefined)
      throw new LabError('input/unknown', 'This capture was replaced or closed.', { field: 'id' });
    return found;
  }

  /** Keeps its packets. Does nothing if the lab has none that runs. */
  async stop(lab: string): Promise<void> {
    await this.#kept.get(lab)?.stop();
    this.#tell(lab);
  }

  /**
   * Closes it for the user.
   * @throws LabError if it was not stored. It then stays until it is closed again, so that it can be saved
   */
  async dismiss(lab: string): Promise<void> {
    const store = this.#kept.get(lab);
    const why = await this.#end(store);
    if (why === null) return this.#kept.get(lab) === store ? this.discard(lab) : undefined;
    this.#tell(lab);
    throw new LabError('engine/refused', `${notStored} ${why}`, { fix: 'Save its packets before you close it again.' });
  }

  async discard(lab: string): Promise<void> {
    const old = this.#kept.get(lab);
    this.#kept.delete(lab);
    this.#tell(lab);
    await old?.stop();
  }

  /** Sends the state now and after changes. Returns a function that stops this. */
  watch(lab: string, push: (state: CaptureState) => void): () => void {
    const listener = { lab, push };
    this.#listeners.add(listener);
    push(this.#stateOf(lab));
    return () => this.#listeners.delete(listener);
  }

  #stateOf(lab: string): CaptureState {
    return { starting: this.#starting.get(lab) ?? null, capture: this.#kept.get(lab)?.view ?? null };
  }

  #changed(lab: string): void {
    if (!this.#timers.has(lab)) this.#timers.set(lab, setTimeout(() => this.#tell(lab), spacing).unref());
  }

  #tell(lab: string): void {
    clearTimeout(this.#timers.get(lab));
    this.#timers.delete(lab);
    for (const listener of this.#listeners) if (listener.lab === lab) listener.push(this.#stateOf(lab));
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all([...this.#kept.keys()].map((lab) => this.discard(lab)));
    await this.#keeping;
  }
}
