import { createContext } from 'svelte';
import { isWritingOn, type WritingClient, type WritingView } from '../../../shared/model/writing.ts';
import type { PaletteAction } from '../../lib/actions.svelte.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { writingWords as words } from './words.ts';

/**
 * The lab screen's state of Keep writing: a client, run by the backend, that writes continuously and counts failed and
 * lost writes.
 */
export class WritingState {
  #status = $state.raw<WritingView | null>(null);
  #isBusy = $state(false);

  constructor(private readonly lab: Pick<LabState, 'client' | 'name' | 'liveView' | 'recipe'>) {}

  /** Whether the switch is offered: the lab has a database with a test client, or Keep writing is already on. */
  get isOffered(): boolean {
    const { liveView, recipe } = this.lab;
    return this.isOn || (liveView?.databases.some(({ id }) => id === recipe?.drills?.database) ?? false);
  }

  /** Whether the backend is switching it on or off. */
  get isBusy(): boolean {
    return this.#isBusy;
  }

  /** The latest status, which remains after Keep writing has stopped. Null if it was never on. */
  get status(): WritingView | null {
    return this.#status;
  }

  get isOn(): boolean {
    return isWritingOn(this.#status);
  }

  /** The status while Keep writing is on, otherwise null. */
  get liveStatus(): WritingView | null {
    return this.isOn ? this.#status : null;
  }

  /** Finds the test client on the side of a partition that has these nodes. Returns null if that side has none. */
  findSideClient(sideNodes: readonly string[]): WritingClient | null {
    return this.liveStatus?.clients.find((client) => client.side !== null && sideNodes.includes(client.node)) ?? null;
  }

  async toggle(shell: Pick<Shell, 'awaitOrShowError'>): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    await shell.awaitOrShowError(
      this.lab.client.call(this.isOn ? 'writing.stop' : 'writing.start', { lab: this.lab.name }),
    );
    this.#isBusy = false;
  }

  /** Returns the command palette's entry for the switch. */
  listPaletteActions(shell: Pick<Shell, 'awaitOrShowError'>): readonly PaletteAction[] {
    const title = this.isOn ? words.stop : words.start;
    const action = {
      id: 'writing',
      title,
      group: this.lab.name,
      keywords: words.searchKeywords,
      run: () => void this.toggle(shell),
    };
    return this.isOffered ? [action] : [];
  }

  /** Subscribes to the status, and returns the function that unsubscribes. Call it in an `$effect`. */
  readonly watch = (): (() => void) =>
    this.lab.client.subscribe('writing', { lab: this.lab.name }, (status) => (this.#status = status));
}

/** The Svelte context with the state of Keep writing. lab.svelte sets it. */
export const [getWriting, setWriting] = createContext<WritingState>();
