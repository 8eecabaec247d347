import { fromWireError, LabError } from '../../../../shared/errors.ts';
import type { WalkthroughDraft } from '../../../../shared/walkthrough/walkthrough.ts';
import type { WalkthroughFileStore } from '../storage/file-store.ts';
import { WalkthroughRecorder, type RecorderDeps } from './recorder.ts';

/** The registry of the labs that are being recorded for the draft of a walkthrough. */
export class WalkthroughRecorders {
  readonly #recorders = new Map<string, WalkthroughRecorder>();
  readonly #watchers = new Set<{ readonly lab: string; readonly onChange: (startedAt: number | null) => void }>();

  constructor(
    private readonly deps: RecorderDeps,
    private readonly files: Pick<WalkthroughFileStore, 'storeDraft'>,
  ) {}

  /**
   * Starts recording a lab, and resolves when the recording has begun. Does nothing if the lab is already being
   * recorded. The recording ends by itself if the lab is destroyed.
   * @throws LabError 'input/unknown' if there is no such lab
   */
  async begin(lab: string): Promise<void> {
    if (this.#recorders.has(lab)) return;
    await new Promise<void>((resolve, reject) => {
      // The last callback is called when the recording ends by itself, with null if the lab was destroyed.
      const recorder: WalkthroughRecorder = new WalkthroughRecorder(lab, this.deps, /* onBegin */ resolve, (error) => {
        if (this.#recorders.get(lab) === recorder) this.#closeRecorder(lab);
        if (error === null) resolve();
        else reject(fromWireError(error));
      });
      this.#recorders.set(lab, recorder);
    });
    this.#notify(lab);
  }

  /**
   * Ends a recording, and stores and returns its draft. If the draft cannot be written, the recording continues.
   * @throws LabError 'input/unknown' if the lab is not being recorded, 'engine/*' if the nodes cannot be read
   */
  async end(lab: string): Promise<WalkthroughDraft> {
    const recorder = this.#recorders.get(lab);
    if (recorder === undefined)
      throw new LabError('input/unknown', `${lab} is not being recorded.`, { field: 'lab', fix: 'Start a recording.' });
    const text = await recorder.buildDraft();
    const path = await this.files.storeDraft(lab, text);
    this.#closeRecorder(lab);
    return { text, path };
  }

  /**
   * Calls `onChange` now and after each change, with the start time of the lab's recording, or null if there is none.
   * Returns a function that unsubscribes.
   */
  watch(lab: string, onChange: (startedAt: number | null) => void): () => void {
    const watcher = { lab, onChange };
    this.#watchers.add(watcher);
    onChange(this.#recorders.get(lab)?.startedAt ?? null);
    return () => this.#watchers.delete(watcher);
  }

  close(): void {
    for (const lab of [...this.#recorders.keys()]) this.#closeRecorder(lab);
  }

  #closeRecorder(lab: string): void {
    this.#recorders.get(lab)?.close();
    this.#recorders.delete(lab);
    this.#notify(lab);
  }

  #notify(lab: string): void {
    const startedAt = this.#recorders.get(lab)?.startedAt ?? null;
    for (const watcher of this.#watchers) if (watcher.lab === lab) watcher.onChange(startedAt);
  }
}
