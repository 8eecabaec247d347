import { toWireError, type WireError } from '../../../shared/errors.ts';
import { uploadLimits } from '../../../shared/model/upload.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import { listPickedNames, type PickedEntry } from '../../lib/picked-files.ts';
import { labWords } from '../words.ts';
import { sendFiles } from './send-files.ts';

/** The state of the upload dialog, from choosing the files for a node until they have been copied. */
export class UploadState {
  #pickedEntries = $state.raw<readonly PickedEntry[]>([]);
  #folder = $state('/root');
  /**
   * The dialog waits for the user (`asking`), reads dropped folders (`listing`), uploads the data (`sending`), or moves
   * it into the target folder (`placing`).
   */
  #stage = $state<'asking' | 'listing' | 'sending' | 'placing'>('asking');
  #conflictingNames = $state.raw<readonly string[]>([]);
  #sentBytes = $state(0);
  #error = $state.raw<WireError | null>(null);
  readonly #canceller = new AbortController();

  constructor(
    private readonly client: BackendClient,
    private readonly lab: string,
    readonly node: string,
  ) {}

  get pickedEntries(): readonly PickedEntry[] {
    return this.#pickedEntries;
  }
  get stage() {
    return this.#stage;
  }
  /** The chosen names that already exist in the target folder. The next {@link copy} replaces them. */
  get conflictingNames(): readonly string[] {
    return this.#conflictingNames;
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
    this.#conflictingNames = [];
    this.#error = null;
  }

  /** Replaces the chosen files. An empty list leaves the choice unchanged. */
  async setFiles(pendingEntries: Promise<readonly PickedEntry[]>): Promise<void> {
    await this.#runStage('listing', async () => {
      const entries = await pendingEntries;
      if (listPickedNames(entries).length > uploadLimits.maxNames)
        throw new Error(labWords.upload.tooManyFiles(uploadLimits.maxNames));
      if (entries.length === 0) return;
      this.#pickedEntries = entries;
      this.#conflictingNames = [];
    });
  }

  /**
   * Copies the chosen files into the node. If some names already exist there, the first call only records them in
   * `conflictingNames`, for the user to see. A second call then replaces those files.
   * @returns false if the copy failed, or stopped to show conflicting names
   */
  copy(): Promise<boolean> {
    return this.#runStage('sending', async () => {
      const { signal } = this.#canceller;
      const target = {
        lab: this.lab,
        node: this.node,
        folder: this.#folder,
        names: listPickedNames(this.#pickedEntries),
      };
      const namesShownToUser = this.#conflictingNames;
      this.#sentBytes = 0;
      const namesToReplace = [...(await this.client.call('upload.existing', target, signal))];
      this.#conflictingNames = namesToReplace;
      const needsConfirmation = namesToReplace.some((name) => !namesShownToUser.includes(name));
      if (needsConfirmation) return false;
      await sendFiles(this.client, { ...target, replace: namesToReplace }, this.#pickedEntries, {
        onProgress: (bytes) => (this.#sentBytes = bytes),
        onAllDataSent: () => (this.#stage = 'placing'),
        signal,
      });
      return true;
    });
  }

  cancel(): void {
    this.#canceller.abort();
  }

  /**
   * Enters a stage, runs `work` and records any error. Does nothing while other work is running.
   * @returns true only if `work` ran and returned true
   */
  async #runStage(stage: 'listing' | 'sending', work: () => Promise<boolean | undefined>): Promise<boolean> {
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
