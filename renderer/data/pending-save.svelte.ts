import { LabError, toWireError } from '../../shared/errors.ts';
import { formatDataCounts, type SavedData } from '../../shared/model/data.ts';
import { saveLabData } from '../../shared/rpc/transfer-data.ts';
import { buildSaveToast, chooseSaveTarget, type SaveTarget } from '../lib/save-file.ts';
import { words } from '../lib/words.ts';
import { PendingTransfer } from './pending-transfer.svelte.ts';

/**
 * The state behind the dialog that saves a lab's data. The product first dumps the data in a node (`dumping`). The user
 * then sees what it contains and chooses a file (`choosing`), to which it is streamed (`writing`).
 */
export class PendingSave extends PendingTransfer {
  stage = $state<'dumping' | 'choosing' | 'writing' | 'failed'>('dumping');
  contents = $state.raw<SavedData | null>(null);

  readonly #aborter = new AbortController();
  /** Ends the wait for the user's choice. Null cancels the save. */
  #resolveTarget: (target: SaveTarget | null) => void = () => undefined;

  /**
   * Runs the whole save, and reports its success in a toast. After a failure, it can be called again.
   * @returns whether the file was written
   */
  async run(): Promise<boolean> {
    const { shell, lab } = this;
    const { signal } = this.#aborter;
    const context = this.createContext(signal);
    this.stage = 'dumping';
    this.contents = null;
    this.error = null;
    this.progressMessage = '';
    try {
      await saveLabData(context, lab, async (parts, contents) => {
        signal.throwIfAborted();
        this.contents = contents;
        this.stage = 'choosing';
        const target = await new Promise<SaveTarget | null>((resolve) => (this.#resolveTarget = resolve));
        if (target === null) throw new LabError('cancelled', 'Cancelled.');
        this.stage = 'writing';
        this.progressMessage = '';
        await target.write(parts);
        shell.toasts.show({
          ...buildSaveToast(target, words.data.saved(lab, target.name)),
          note: formatDataCounts(contents.has),
        });
      });
      return true;
    } catch (thrown) {
      this.stage = 'failed';
      if (!signal.aborted) this.error = toWireError(thrown);
      return false;
    }
  }

  /** Asks where to save the file. After a cancelled dialog, the dump is kept for another choice. */
  async chooseFile(): Promise<void> {
    // The extension names no format, because each product has its own.
    const target = await this.shell.awaitOrShowError(chooseSaveTarget(this.shell, `${this.lab}.backup`));
    if (target != null) this.#resolveTarget(target);
  }

  /** Stops the save, and removes the dump from the node. */
  cancel(): void {
    this.#aborter.abort();
    this.#resolveTarget(null);
  }
}
