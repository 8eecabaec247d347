import { clearPromptKeys } from '../../../shared/walkthrough/terminal-keys.ts';

/** After this time the shell gets its keys anyway, because it may lack the hooks that report a prompt. */
const maxWaitMs = 10_000;

/**
 * Holds back a walkthrough's command, and the keys after it, until a new shell shows its first prompt. Before that, the
 * terminal would echo the command's control sequences.
 */
export class PromptGate {
  #isOpen = false;
  readonly #heldKeys: Uint8Array[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(private readonly write: (keys: Uint8Array) => void) {}

  send(keys: Uint8Array): void {
    const mustWait = this.#heldKeys.length > 0 || Buffer.from(keys).indexOf(clearPromptKeys) === 0;
    if (this.#isOpen || !mustWait) return this.write(keys);
    this.#heldKeys.push(Uint8Array.from(keys));
    this.#timer ??= setTimeout(() => this.open(), maxWaitMs).unref();
  }

  open(): void {
    this.#isOpen = true;
    clearTimeout(this.#timer);
    for (const keys of this.#heldKeys.splice(0)) this.write(keys);
  }
}
