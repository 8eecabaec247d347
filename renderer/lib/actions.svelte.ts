import { SvelteSet } from 'svelte/reactivity';

/** An entry of the palette: an action, or a node or lab to go to. */
export interface Action {
  readonly id: string;
  /** Begins with a verb, e.g. `Destroy microovn-1…`. */
  readonly title: string;
  /** Group in the list, e.g. `Labs`, `node-1`. */
  readonly group: string;
  /** Further words that find it, e.g. the role of its node. */
  readonly also?: string;
  /** The lab that it is about. */
  readonly lab?: string;
  /** It changes its lab, so it is never the default while another one is open. */
  readonly changes?: true;
  /** It is one of hundreds, so it is only listed if it is searched for, and after all others. */
  readonly lookUp?: true;
  /** It only opens something to read, so other entries with the same words come first. */
  readonly reads?: true;
  /** Keyboard shortcut, e.g. `B`. */
  readonly keys?: string;
  /** Why the action is not possible now. It is shown, but cannot be run. */
  readonly unavailable?: string;
  run(): void;
}

/**
 * All entries of the palette. Each screen adds its own while it is shown, as a function that is called each time the
 * palette needs them.
 */
export class Actions {
  readonly #sources = new SvelteSet<() => readonly Action[]>();
  #wanted = $state.raw<string | null>(null);

  /**
   * Adds entries. Returns a function that removes them, for use as `$effect(() => shell.actions.offer(() => …))`.
   * @param lab the lab that all of them are about
   */
  offer(source: () => readonly Action[], lab?: string): () => void {
    const entries = lab === undefined ? source : () => source().map((action) => ({ ...action, lab }));
    this.#sources.add(entries);
    return () => this.#sources.delete(entries);
  }

  get all(): readonly Action[] {
    return [...this.#sources].flatMap((source) => source());
  }

  /** Runs an action of a screen that is still being opened, as soon as the screen adds it. */
  want(id: string): void {
    this.#wanted = id;
  }

  /** The wanted action, once a screen has added it. `app.svelte` runs it. Reactive. */
  get wanted(): Action | undefined {
    return this.#wanted === null ? undefined : this.all.find((action) => action.id === this.#wanted);
  }

  /** After the wanted action was run. */
  forget(): void {
    this.#wanted = null;
  }
}
