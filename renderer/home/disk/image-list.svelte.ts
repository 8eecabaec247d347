import { toWireError, type WireError } from '../../../shared/errors.ts';
import type { StoredImage } from '../../../shared/model/stored-image.ts';
import type { Shell } from '../../lib/shell.svelte.ts';

/** How long the stores must be unchanged before the images are measured, so that Home's own requests come first. */
const settleMs = 300;

/** A reactive list of the node images with their disk space. Create it during a component's initialisation. */
export class ImageList {
  #all = $state.raw<readonly StoredImage[] | null>(null);
  #error = $state.raw<WireError | null>(null);
  /** The sequence number of the newest request. Responses to earlier ones are ignored. */
  #lastRequestId = 0;

  /** @param getSnapshotCount a snapshot keeps its images, so the list is also reloaded when this changes */
  constructor(
    private readonly shell: Shell,
    getSnapshotCount: () => number | undefined,
  ) {
    const { stores } = shell;
    // The key is a string, so that the effect only reruns after a change that can affect the images.
    const changeKey = $derived.by(() => {
      if (stores.engine?.state !== 'ready') return null;
      const labs = stores.labs?.map(({ name, nodes }) => [name, nodes.length]);
      return JSON.stringify([labs, stores.recipes?.map(({ image }) => image), getSnapshotCount()]);
    });
    $effect(() => {
      if (changeKey === null) return;
      const timer = setTimeout(() => void this.reload(), settleMs);
      return () => clearTimeout(timer);
    });
  }

  /** Null until the images are measured, and after a failure. */
  get all(): readonly StoredImage[] | null {
    return this.#all;
  }
  /** The error that prevented listing them, or null. */
  get error(): WireError | null {
    return this.#error;
  }

  async reload(): Promise<void> {
    const requestId = ++this.#lastRequestId;
    const [all, error] = await this.shell.client.call('image.list', {}).then(
      (images) => [images, null] as const,
      (thrown: unknown) => [null, toWireError(thrown)] as const,
    );
    if (requestId !== this.#lastRequestId) return;
    this.#all = all;
    this.#error = error;
  }
}
