import { LabError } from '../../shared/errors.ts';
import type { LabView, Warning } from '../../shared/model/lab.ts';
import type { OpenProof } from '../../shared/model/proof.ts';
import { openProofWords } from '../../shared/text/proof-words.ts';

/** Milliseconds between two questions while there is a proof. No engine reports that a snapshot was removed. */
const interval = 3000;

/**
 * Knows whether a lab has a proof that is not a run of this backend, while the lab is observed. Every proof pauses its nodes first, so the
 * engine is only asked when nodes change.
 */
export class ProofWatch {
  /** Undefined until the first answer. */
  #proof: OpenProof | null | undefined;
  #isAsking = false;
  #asksAgain = false;
  #isClosed = false;
  #timer: NodeJS.Timeout | undefined;

  /** @param assumed what holds until the first answer, if anything is known */
  constructor(
    private readonly ask: () => Promise<OpenProof | null>,
    private readonly onChange: () => void,
    assumed?: null,
  ) {
    this.#proof = assumed;
  }

  get settled(): boolean {
    return this.#proof !== undefined;
  }

  /** Asks again. */
  look(): void {
    this.#asksAgain = this.#isAsking;
    if (!this.#isAsking) void this.#look();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  /** Adds the warning. An interrupted proof makes a lab incomplete, so it is not known to be complete before the first answer. */
  mark(view: LabView): LabView {
    const proof = this.#proof;
    if (proof === undefined) return view.state === 'complete' ? { ...view, state: 'unknown' } : view;
    if (proof === null) return view;
    const words = openProofWords(view.name, proof);
    if (proof.state === 'running')
      return { ...view, warnings: [{ code: 'proof/running', ...words }, ...view.warnings] };
    const warning: Warning = { code: 'proof/interrupted', ...words, remedies: [{ do: 'finish' }] };
    return { ...view, state: 'incomplete', warnings: [warning, ...view.warnings] };
  }

  async #look(): Promise<void> {
    clearTimeout(this.#timer);
    this.#isAsking = true;
    const before = this.#proof;
    try {
      this.#proof = await this.ask();
    } catch (error) {
      // The nodes show that their engine does not respond.
      if (!(error instanceof LabError)) throw error;
      this.#proof ??= null;
    } finally {
      this.#isAsking = false;
    }
    if (this.#isClosed) return;
    if (JSON.stringify(before) !== JSON.stringify(this.#proof)) this.onChange();
    if (this.#asksAgain) this.look();
    else if (this.#proof !== null) this.#timer = setTimeout(() => this.look(), interval).unref();
  }
}
