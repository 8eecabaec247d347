import { LabError, toWireError, type WireError } from '../../../../shared/errors.ts';
import type { WalkthroughWork } from '../../../../shared/walkthrough/view.ts';

/** Says what is being done. */
export type Say = (message: string, runId?: string, terminal?: WalkthroughWork['terminal']) => void;

export type Act = (say: Say, stopped: AbortSignal) => Promise<void>;

/** What a walkthrough is doing with its lab, one thing at a time, and what last went wrong. */
export class SessionWork {
  #current: WalkthroughWork | null = null;
  #failure: { readonly error: WireError; readonly kind?: WalkthroughWork['kind'] } | null = null;
  #stopping = new AbortController();

  constructor(private readonly onChange: () => void) {}

  get current(): WalkthroughWork | null {
    return this.#current;
  }

  get error(): WireError | null {
    return this.#failure?.error ?? null;
  }

  /** @param act its signal fires at {@link stop} @throws LabError 'lab/busy', or what `act` throws */
  async run(kind: WalkthroughWork['kind'], act: Act): Promise<void> {
    if (this.#current !== null) throw new LabError('lab/busy', `The walkthrough is busy: ${this.#current.message}.`);
    const say: Say = (message, runId, terminal) => {
      this.#current = { kind, message, runId: runId ?? null, ...(terminal === undefined ? {} : { terminal }) };
      this.onChange();
    };
    this.#failure = null;
    this.#stopping = new AbortController();
    say('');
    try {
      await act(say, this.#stopping.signal);
    } catch (thrown) {
      const error = toWireError(thrown);
      if (error.code !== 'cancelled') this.#failure = { error, kind };
      throw thrown;
    } finally {
      this.#current = null;
      this.onChange();
    }
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Shows a failure of something that nobody waits for. */
  fail(error: WireError): void {
    this.#failure = { error };
    this.onChange();
  }

  /** @param of only if that kind of work failed */
  forgetError(of?: WalkthroughWork['kind']): void {
    if (of === undefined || this.#failure?.kind === of) this.#failure = null;
  }
}
