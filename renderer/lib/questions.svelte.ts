/** Rows with a kind of object and their names, e.g. `['Containers', 'a-node-1, a-node-2']`. */
type Facts = readonly (readonly [kind: string, names: string])[];

/** A question that the user has to confirm before something is removed or broken. */
export interface Question {
  /** With the name, e.g. `Destroy microovn-1?`. */
  readonly title: string;
  readonly lead?: string;
  /** All objects that are affected. */
  readonly facts?: Facts;
  /** A sentence below them, e.g. what is kept. */
  readonly note?: string;
  /** A checkbox, e.g. `Keep the snapshots`, and what is shown while it is checked. */
  readonly option?: { readonly title: string; readonly facts: Facts; readonly note: string };
  /** Title of the safe button, which has the focus. */
  readonly keep: string;
  /** Title of the other button, which repeats verb and name, e.g. `Destroy microovn-1`. */
  readonly go: string;
  readonly danger?: boolean;
  /**
   * `go` does harm that can be avoided, so it stands apart. The primary button is the safe way with the title
   * `instead`, or else `keep`.
   */
  readonly risky?: { readonly instead: string | null };
}

/** `with-option`: confirmed with the checkbox checked. `instead`: the safe way of a risky question. */
export type Answer = 'no' | 'yes' | 'with-option' | 'instead';

/** Shows one question at a time. */
export class Questions {
  #asked = $state.raw<Question | null>(null);
  #answer: (answer: Answer) => void = () => undefined;

  get asked(): Question | null {
    return this.#asked;
  }

  /** True if the user confirmed. False after the safe button or Esc, or if another question replaced this one. */
  async ask(question: Question): Promise<boolean> {
    return (await this.choose(question)) !== 'no';
  }

  /** The same for a question with an option or a safe way. */
  choose(question: Question): Promise<Answer> {
    this.#answer('no');
    this.#asked = question;
    return new Promise((resolve) => (this.#answer = resolve));
  }

  answer(answer: Answer): void {
    this.#asked = null;
    const resolve = this.#answer;
    this.#answer = () => undefined;
    resolve(answer);
  }
}
