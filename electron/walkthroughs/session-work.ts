import { LabError, toWireError, type WireError } from '../../shared/errors.ts';
import type { WalkthroughWork } from '../../shared/walkthrough-view.ts';

/** Says what is being done. */
export type Say = (message: string, runId?: string, terminal?: WalkthroughWork['terminal']) => void;

/** What a walkthrough is doing with its lab, one thing at a time, and what last went wrong. */
export class SessionWork {
  #current: WalkthroughWork | null = null;
  #error: WireError | null = null;

  constructor(private readonly onChange: () => void) {}

  get current(): WalkthroughWork | null {
    return this.#current;
  }

  get error(): WireError | null {
    return this.#error;
  }

  /** @throws LabError 'lab/busy', or what `act` throws */
  async run(kind: WalkthroughWork['kind'], act: (say: Say) => Promise<void>): Promise<void> {
    if (this.#current !== null) throw new LabError('lab/busy', `The walkthrough is busy: ${this.#current.message}.`);
    const say: Say = (message, runId, terminal) => {
      this.#current = { kind, message, runId: runId ?? null, ...(terminal === undefined ? {} : { terminal }) };
      this.onChange();
    };
    this.#error = null;
    say('');
    try {
      await act(say);
    } catch (thrown) {
      const error = toWireError(thrown);
      if (error.code !== 'cancelled') this.#error = error;
      throw thrown;
    } finally {
      this.#current = null;
      this.onChange();
    }
  }

  /** Shows a failure of something that nobody waits for. */
  fail(error: WireError): void {
    this.#error = error;
    this.onChange();
  }

  forgetError(): void {
    this.#error = null;
  }
}
