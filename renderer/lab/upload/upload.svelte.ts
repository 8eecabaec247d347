import { toWireError, type WireError } from '../../../shared/errors.ts';
import { uploadLimits } from '../../../shared/model/upload.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import { listPickedNames, type PickedEntry } from '../../lib/picked-files.ts';
import { labWords } from '../words.ts';
import { sendFiles } from './send-files.ts';

/** The state of the upload dialog, from choosing the files for a node until they have been copied. */
export class UploadState {
  #picked = $state.raw<readonly PickedEntry[]>([]);
  #folder = $state('/root');
  /**
   * `asking`: waiting for the user. `listing`: dropped folders are being read. `sending`: data is being uploaded.
   * `placing`: all data has arrived, and is being moved into the folder.
   */
  #stage = $state<'asking' | 'listing' | 'sending' | 'placing'>('asking');
  #existing = $state.raw<readonly string[]>([]);
  #sentBytes = $state(0);
  #error = $state.raw<WireError | null>(null);
  readonly #canceller = new AbortController();

  constructor(
    private readonly client: BackendClient,
    private readonly lab: string,
    readonly node: string,
  ) {}

  get picked(): readonly PickedEntry[] {
    return this.#picked;
  }
  get stage() {
    return this.#stage;
  }
  /** The chosen names that already exist in the folder. The next {@link copy} replaces them. */
  get existing(): readonly string[] {
    return this.#existing;
  }
  /** The number of bytes sent so far. */
  get sentBytes(): number {
    return this.#sentBytes;
  }
  get error(): WireError | null {
    return this.#error;
  }
  /** The target folder in the node. */
  get folder(): string {
    return this.#folder;
  }
  set folder(folder: string) {
    this.#folder = folder;
    this.#existing = [];
    this.#error = null;
  }

  /** Replaces the chosen files. An empty list leaves the choice unchanged. */
  async setFiles(picking: Promise<readonly PickedEntry[]>): Promise<void> {
    await this.#attempt('listing', async () => {
      const picked = await picking;
      if (listPickedNames(picked).length > uploadLimits.names)
        throw new Error(labWords.upload.tooMany(uploadLimits.names));
      if (picked.length === 0) return;
      this.#picked = picked;
      this.#existing = [];
    });
  }

  /**
   * Copies the chosen files into the node. If some names already exist there, the first call only records them in
   * `existing`, for the user to see. A second call then replaces those files.
   * @returns false if the copy failed, or stopped to show existing names
   */
  copy(): Promise<boolean> {
    return this.#attempt('sending', async () => {
      const { signal } = this.#canceller;
      const target = { lab: this.lab, node: this.node, folder: this.#folder, names: listPickedNames(this.#picked) };
      const namesShownToUser = this.#existing;
      this.#sentBytes = 0;
      const namesToReplace = [...(await this.client.call('upload.existing', target, signal))];
      this.#existing = namesToReplace;
      if (namesToReplace.some((name) => !namesShownToUser.includes(name))) return false;
      await sendFiles(this.client, { ...target, replace: namesToReplace }, this.#picked, {
        onProgress: (bytes) => (this.#sentBytes = bytes),
        onArrived: () => (this.#stage = 'placing'),
        signal,
      });
      return true;
    });
  }

  cancel(): void {
    this.#canceller.abort();
  }

  /**
   * Runs `work` in a stage, and records its error. Returns whether it returned true. Does nothing unless the stage is
   * `asking`.
   */
  async #attempt(stage: 'listing' | 'sending', work: () => Promise<boolean | undefined>): Promise<boolean> {
    if (this.#stage !== 'asking') return false;
    this.#stage = stage;
    this.#error = null;
    try {
      return (await work()) === true;
    } catch (thrown) {
      this.#error = toWireError(thrown);
      return false;
    } finally {
      this.#stage = 'asking';
    }
  }
}
