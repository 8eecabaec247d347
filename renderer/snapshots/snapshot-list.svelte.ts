import { untrack } from 'svelte';
import { toWireError, type WireError } from '../../shared/errors.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import type { Shell } from '../lib/shell.svelte.ts';

/**
 * The snapshots of one lab or of all labs. There is no topic for them, so they are loaded again when a run begins or
 * ends, or a lab is created or removed.
 */
export class SnapshotList {
  #all = $state.raw<readonly Snapshot[] | null>(null);
  #error = $state.raw<WireError | null>(null);
  /** Labs that were being changed by a run when the newest call was made. */
  #changing: readonly string[] = [];
  /** Number of the newest call. Answers to earlier calls are ignored. */
  #calls = 0;

  constructor(
    private readonly shell: Shell,
    private readonly lab?: string,
  ) {}

  /** Newest first. Null until they are loaded. */
  get all(): readonly Snapshot[] | null {
    return this.#all;
  }
  /** Why they could not be loaded. */
  get error(): WireError | null {
    return this.#error;
  }

  /** The snapshot that a lab is only partly restored to, after an interrupted restore. */
  restoring(lab: string): string | undefined {
    const found = this.#all?.find((snapshot) => snapshot.lab === lab && snapshot.restoring === true)?.name;
    // The run may have ended since then. The next answer will include its result.
    return this.#changing.includes(lab) ? undefined : found;
  }

  async read(): Promise<void> {
    const call = (this.#calls += 1);
    const changing = (this.shell.stores.runs ?? []).map((run) => run.lab);
    try {
      const all = await this.shell.client.call('snapshot.list', this.lab === undefined ? {} : { lab: this.lab });
      if (call !== this.#calls) return;
      this.#changing = changing;
      this.#all = all;
      this.#error = null;
    } catch (thrown) {
      if (call === this.#calls) this.#error = toWireError(thrown);
    }
  }

  /** Keeps the list up to date. Has to be called while a component is created. */
  readonly follow = (): void => {
    // As text, so that the same labs and runs do not cause a new call.
    const labs = $derived(this.shell.stores.labs?.map(({ name }) => name).join(' '));
    const runs = $derived(this.shell.stores.runs?.map(({ id, state }) => `${id} ${state}`).join(' '));
    const engine = $derived(this.shell.stores.engine?.state);
    $effect(() => {
      // Snapshots can only be loaded once there is an engine.
      if (engine !== undefined && labs !== undefined && runs !== undefined) untrack(() => void this.read());
    });
  };
}
