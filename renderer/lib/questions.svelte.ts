/** A table of objects by kind, e.g. with the row `['Containers', 'a-node-1, a-node-2']`. */
type AffectedObjects = readonly (readonly [kind: string, names: string])[];

/** The content of a confirmation dialog, which is shown before something is removed or broken. */
export interface ConfirmationQuestion {
  /** The question, including the name of its subject, e.g. `Destroy microovn-1?`. */
  readonly title: string;
  /** The lab that the answer applies to. By default, it is that of the page. */
  readonly lab?: string;
  /** The explanation below the question. */
  readonly lead?: string;
  readonly affectedObjects?: AffectedObjects;
  /** A sentence below the affected objects, e.g. about what is kept. */
  readonly note?: string;
  /** A checkbox, e.g. `Keep the snapshots`, and what is shown while it is checked. */
  readonly checkbox?: { readonly title: string; readonly affectedObjects: AffectedObjects; readonly note: string };
  /** The title of the cancel button, which has the focus. */
  readonly cancelTitle: string;
  /** The title of the confirm button, which repeats the verb and the name, e.g. `Destroy microovn-1`. */
  readonly confirmTitle: string;
  readonly isDangerous?: boolean;
  /**
   * Set if confirming does avoidable harm. The primary button then offers a safe alternative with this title. If the
   * title is null, there is no alternative, and the cancel button is the primary one.
   */
  readonly risk?: { readonly alternativeTitle: string | null };
}

/**
 * The user's response to a confirmation. `with-option`: confirmed with the checkbox checked. `instead`: chose the safe
 * alternative of a risky question.
 */
export type ConfirmationAnswer = 'no' | 'yes' | 'with-option' | 'instead';

/** The state of the confirmation dialog, which shows one question at a time. */
export class ConfirmationDialogs {
  #question = $state.raw<ConfirmationQuestion | null>(null);
  #resolveAnswer: (answer: ConfirmationAnswer) => void = () => undefined;

  get currentQuestion(): ConfirmationQuestion | null {
    return this.#question;
  }

  /**
   * Shows a question. Resolves to true if the user confirmed, and to false after the cancel button or Esc, or if
   * another question replaced this one.
   */
  async confirm(question: ConfirmationQuestion): Promise<boolean> {
    return (await this.prompt(question)) !== 'no';
  }

  /**
   * Shows a question, and resolves to the exact response. Use it for a question with a checkbox or a safe alternative.
   */
  prompt(question: ConfirmationQuestion): Promise<ConfirmationAnswer> {
    // Decline the question that is still open, if any.
    this.#resolveAnswer('no');
    this.#question = question;
    return new Promise((resolve) => (this.#resolveAnswer = resolve));
  }

  /** Closes the dialog with the user's response. */
  submitAnswer(answer: ConfirmationAnswer): void {
    this.#question = null;
    const resolve = this.#resolveAnswer;
    this.#resolveAnswer = () => undefined;
    resolve(answer);
  }
}
