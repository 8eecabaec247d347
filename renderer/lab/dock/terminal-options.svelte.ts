import * as v from 'valibot';

const storageKey = 'quorate.terminal';

const optionsSchema = v.object({
  /**
   * On a Mac, Option sends Escape before a key, as Alt does elsewhere. Without it, Option types characters, e.g. `@`
   * and `|` on many keyboards.
   */
  macOptionIsMeta: v.optional(v.boolean(), false),
  /** Screen readers can read the terminal. This needs more time for each line. */
  screenReaderMode: v.optional(v.boolean(), false),
});

/** How the terminals of all labs behave, as the user chose. The keys are those of xterm's options. */
export type TerminalChoices = v.InferOutput<typeof optionsSchema>;

/** Stores the user's choices for terminals. */
export class TerminalOptions {
  #chosen = $state.raw<TerminalChoices>(v.parse(optionsSchema, {}));

  constructor(
    private readonly storage: Storage,
    /** `navigator.platform`. Only a Mac has an Option key. */
    private readonly platform: string,
  ) {
    try {
      this.#chosen = v.parse(optionsSchema, JSON.parse(storage.getItem(storageKey) ?? '{}'));
    } catch {
      // Not readable, so the defaults stay.
    }
  }

  /** Reactive. */
  get chosen(): TerminalChoices {
    return this.#chosen;
  }

  /** The choices that this machine has. */
  get offered(): readonly (keyof TerminalChoices)[] {
    return this.platform.startsWith('Mac') ? ['screenReaderMode', 'macOptionIsMeta'] : ['screenReaderMode'];
  }

  toggle(option: keyof TerminalChoices): void {
    this.#chosen = { ...this.#chosen, [option]: !this.#chosen[option] };
    try {
      this.storage.setItem(storageKey, JSON.stringify(this.#chosen));
    } catch {
      // The browser does not allow storage. The choice is valid until the page is closed.
    }
  }
}
