import { untrack } from 'svelte';
import { toWireError, type WireError } from '../../shared/errors.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import type { Shell } from '../lib/shell.svelte.ts';

/**
 * A reactive list of the snapshots of one lab or of all labs. The backend has no subscription topic for them, so they
 * are reloaded whenever the labs, the runs or the engine's state change, and after a removal.
 */
export class SnapshotList {
  #all = $state.raw<readonly Snapshot[] | null>(null);
  #error = $state.raw<WireError | null>(null);
  /** The labs that a run was changing when the list was last requested. */
  #labsBusyAtRequest: readonly string[] = [];
  /** The sequence number of the newest request. Responses to earlier ones are ignored. */
  #lastRequestId = 0;

  constructor(
    private readonly shell: Shell,
    private readonly lab?: string,
  ) {}

  /** The snapshots, newest first. Null until they are loaded. */
  get all(): readonly Snapshot[] | null {
    return this.#all;
  }
  /** The error that prevented loading them, or null. */
  get error(): WireError | null {
    return this.#error;
  }

  /** Returns the name of the snapshot to which a lab is only partly restored, after an interrupted restore. */
  findPartialRestore(lab: string): string | undefined {
    const snapshotName = this.#all?.find((snapshot) => snapshot.lab === lab && snapshot.restoring === true)?.name;
    // If a run was changing the lab when the list was requested, that run may have finished the restore since. So
    // report nothing until the next response.
    return this.#labsBusyAtRequest.includes(lab) ? undefined : snapshotName;
  }

  async reload(): Promise<void> {
    this.#lastRequestId += 1;
    const requestId = this.#lastRequestId;
    const busyLabs = (this.shell.stores.runs ?? []).map((run) => run.lab);
    try {
      const snapshots = await this.shell.client.call('snapshot.list', this.lab === undefined ? {} : { lab: this.lab });
      if (requestId !== this.#lastRequestId) return;
      this.#labsBusyAtRequest = busyLabs;
      this.#all = snapshots;
      this.#error = null;
    } catch (thrown) {
      if (requestId === this.#lastRequestId) this.#error = toWireError(thrown);
    }
  }

  /** Creates the effect that keeps the list up to date. Call it during a component's initialisation. */
  readonly reloadOnChanges = (): void => {
    // Join into strings, so that unchanged labs and runs do not rerun the effect.
    const labsKey = $derived(this.shell.stores.labs?.map(({ name }) => name).join(' '));
    const runsKey = $derived(this.shell.stores.runs?.map(({ id, state }) => `${id} ${state}`).join(' '));
    const engineState = $derived(this.shell.stores.engine?.state);
    $effect(() => {
      // Reading these values makes the effect rerun when one of them changes.
      const areStoresLoaded = engineState !== undefined && labsKey !== undefined && runsKey !== undefined;
      if (areStoresLoaded && this.shell.snapshotDialogs.removalCount >= 0) untrack(() => void this.reload());
    });
  };
}
