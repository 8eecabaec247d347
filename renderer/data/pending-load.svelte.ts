import { toWireError, type WireError } from '../../shared/errors.ts';
import { inputWords, type DataPreview } from '../../shared/model/data.ts';
import { withCheckedFiles, type DataSource } from '../../shared/rpc/transfer-data.ts';
import type { Shell } from '../lib/shell.svelte.ts';

/** Files that were dropped on a lab, from their check until the user starts or cancels the load. */
export class PendingLoad {
  sources = $state.raw<readonly DataSource[]>([]);
  add = $state(false);
  /** What the check is doing. */
  progress = $state('');
  preview = $state.raw<DataPreview | null>(null);
  error = $state.raw<WireError | null>(null);
  isStarting = $state(false);
  readonly name = $derived(inputWords(this.sources.map(({ name }) => name)));
  readonly losses = $derived(this.preview?.errors.filter(({ losesData }) => losesData) ?? []);

  #checking = new AbortController();
  #decide: (agrees: boolean) => void = () => undefined;
  /** The previous check must have freed the node's memory before the next one begins. */
  #previous = Promise.resolve();

  /** @param onStarted called when the run of the load exists */
  constructor(
    private readonly shell: Shell,
    readonly lab: string,
    private readonly onStarted: () => void,
  ) {}

  /** Checks the files, in place of any earlier check. */
  check(sources: readonly DataSource[], add: boolean): void {
    this.cancel();
    const { signal } = (this.#checking = new AbortController());
    [this.sources, this.add, this.progress, this.preview, this.error] = [sources, add, '', null, null];
    this.#previous = this.#previous.then(() => (signal.aborted ? undefined : this.#run(signal)));
  }

  /** Starts the load, even if the preview has errors that lose data. */
  confirm(): void {
    this.isStarting = true;
    this.#decide(true);
  }

  /** Ends the check, and discards the files in the node. A load that has begun goes on. */
  cancel(): void {
    this.#checking.abort();
    this.#decide(false);
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { shell, lab, add, sources } = this;
    const context = {
      client: shell.client,
      signal,
      onProgress: (text: string) => void (this.progress = text),
      onCleanupError: (error: unknown) => shell.fail(toWireError(error)),
    };
    try {
      await withCheckedFiles(context, { lab, add, sources }, async (preview, id) => {
        if (signal.aborted) return;
        this.preview = preview;
        if (!(await new Promise<boolean>((decide) => (this.#decide = decide)))) return;
        const { runId } = await shell.client.call('data.load', { id, ignoreErrors: this.losses.length > 0 });
        shell.follow(lab, runId, 'load-data');
        this.onStarted();
      });
    } catch (thrown) {
      if (!signal.aborted) [this.preview, this.error] = [null, toWireError(thrown)];
      else if (this.isStarting) shell.fail(toWireError(thrown));
      this.isStarting = false;
    }
  }
}
