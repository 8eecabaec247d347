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

/** The user's options for the terminals of all labs. The keys are those of xterm. */
export type TerminalOptionValues = v.InferOutput<typeof optionsSchema>;

/** Holds the user's terminal options, and stores them in the browser. */
export class TerminalOptions {
  #values = $state.raw<TerminalOptionValues>(v.parse(optionsSchema, {}));

  constructor(
    private readonly storage: Storage,
    /** The value of `navigator.platform`, needed because only a Mac has an Option key. */
    private readonly platform: string,
  ) {
    try {
      this.#values = v.parse(optionsSchema, JSON.parse(storage.getItem(storageKey) ?? '{}'));
    } catch {
      // The stored value is unreadable, so keep the defaults.
    }
  }

  /** The current value of each option. Reactive. */
  get values(): TerminalOptionValues {
    return this.#values;
  }

  /** The options that are offered on this platform. */
  get availableOptions(): readonly (keyof TerminalOptionValues)[] {
    return this.platform.startsWith('Mac') ? ['screenReaderMode', 'macOptionIsMeta'] : ['screenReaderMode'];
  }

  toggle(option: keyof TerminalOptionValues): void {
    this.#values = { ...this.#values, [option]: !this.#values[option] };
    try {
      this.storage.setItem(storageKey, JSON.stringify(this.#values));
    } catch {
      // The browser does not allow storage, so the change lasts only until the page is closed.
    }
  }
}
