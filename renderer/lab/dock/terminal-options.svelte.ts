import * as v from 'valibot';

const storageKey = 'quorate.terminal';

const optionsSchema = v.object({
  /**
   * On a Mac, makes Option send Escape before a key, as Alt does elsewhere. If off, Option types characters, e.g. `@`
   * and `|` on many keyboards.
   */
  macOptionIsMeta: v.optional(v.boolean(), false),
  /** Lets screen readers read the terminal, at the cost of slower output. */
  screenReaderMode: v.optional(v.boolean(), false),
});

/** The user's settings for the terminals of all labs. The keys are those of xterm's options. */
export type TerminalChoices = v.InferOutput<typeof optionsSchema>;

/** Holds the user's terminal settings, and stores them in the browser. */
export class TerminalOptions {
  #chosen = $state.raw<TerminalChoices>(v.parse(optionsSchema, {}));

  constructor(
    private readonly storage: Storage,
    /** The value of `navigator.platform`, needed because only a Mac has an Option key. */
    private readonly platform: string,
  ) {
    try {
      this.#chosen = v.parse(optionsSchema, JSON.parse(storage.getItem(storageKey) ?? '{}'));
    } catch {
      // The stored value is unreadable, so keep the defaults.
    }
  }

  /** The current settings. Reactive. */
  get chosen(): TerminalChoices {
    return this.#chosen;
  }

  /** The settings that are offered on this platform. */
  get offered(): readonly (keyof TerminalChoices)[] {
    return this.platform.startsWith('Mac') ? ['screenReaderMode', 'macOptionIsMeta'] : ['screenReaderMode'];
  }

  toggle(option: keyof TerminalChoices): void {
    this.#chosen = { ...this.#chosen, [option]: !this.#chosen[option] };
    try {
      this.storage.setItem(storageKey, JSON.stringify(this.#chosen));
    } catch {
      // The browser does not allow storage, so the setting lasts only until the page is closed.
    }
  }
}
