import { SvelteSet } from 'svelte/reactivity';

/** An entry of the command palette: an action, or a node or lab to go to. */
export interface PaletteAction {
  readonly id: string;
  /** The title, which begins with a verb, e.g. `Destroy microovn-1…`. */
  readonly title: string;
  /** The group under which the entry is listed, e.g. `Labs` or `node-1`. */
  readonly group: string;
  /** Extra search keywords, e.g. the role of the entry's node. */
  readonly keywords?: string;
  /** The lab that the entry is about. */
  readonly lab?: string;
  /** Set if the entry changes its lab. It is then never the default selection while another lab is open. */
  readonly changesLab?: true;
  /**
   * Set if the entry is one of hundreds of its kind. It is then only listed in search results, and after all other
   * entries.
   */
  readonly isReference?: true;
  /** Set if the entry only opens something to read. Other entries that match the same search rank higher. */
  readonly isReadOnly?: true;
  /** Set for an action of the lab's recipe. It loses a tie with an entry that every lab has. */
  readonly isOfRecipe?: true;
  /** The keyboard shortcut, e.g. `B`. */
  readonly keyboardShortcuts?: string;
  /** Why the action is not possible now. The entry is still shown, but cannot be run. */
  readonly unavailableReason?: string;
  run(): void;
}

/**
 * The registry of the command palette's entries. While a screen is shown, it registers a source: a function that lists
 * its entries each time the palette needs them.
 */
export class PaletteActions {
  readonly #sources = new SvelteSet<() => readonly PaletteAction[]>();
  #requestedId = $state.raw<string | null>(null);

  /**
   * Registers a source of entries. Returns a function that removes it, for use as the clean-up of an `$effect`.
   * @param lab the lab that all of them are about
   */
  register(source: () => readonly PaletteAction[], lab?: string): () => void {
    const sourceWithLab = lab === undefined ? source : () => source().map((action) => ({ ...action, lab }));
    this.#sources.add(sourceWithLab);
    return () => this.#sources.delete(sourceWithLab);
  }

  get all(): readonly PaletteAction[] {
    return [...this.#sources].flatMap((source) => source());
  }

  /** Requests an entry of a screen that is still being opened. The entry runs as soon as the screen registers it. */
  runWhenRegistered(id: string): void {
    this.#requestedId = id;
  }

  /** The requested entry, once a screen has registered it. `app.svelte` runs it. Reactive. */
  get requestedAction(): PaletteAction | undefined {
    return this.#requestedId === null ? undefined : this.all.find((action) => action.id === this.#requestedId);
  }

  /** Clears the requested entry, after it has been run. */
  clearRequested(): void {
    this.#requestedId = null;
  }
}
