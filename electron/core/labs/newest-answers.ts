/**
 * Finds out which response about an object is the newest, because responses to parallel requests can arrive in any
 * order.
 */
export class NewestAnswers {
  #asked = 0;
  #waiting = 0;
  /** By id: the number of the newest request whose response was used; infinite for removed objects. */
  readonly #taken = new Map<string, number>();

  /** Makes one request; `question` gets its number. */
  async ask(question: (asked: number) => Promise<void>): Promise<void> {
    this.#waiting++;
    try {
      await question(++this.#asked);
    } finally {
      this.#waiting--;
      // All later requests are newer than the ones so far.
      if (this.#waiting === 0) this.#taken.clear();
    }
  }

  /** Whether a newer response than the one to this request was used. */
  isNewer(id: string, asked: number): boolean {
    return (this.#taken.get(id) ?? 0) > asked;
  }

  /** Returns whether this response is the newest, and remembers it if so. */
  take(id: string, asked: number): boolean {
    if (this.isNewer(id, asked)) return false;
    this.#taken.set(id, asked);
    return true;
  }

  /** Ignores the responses to all current requests for a removed object. */
  gone(id: string): void {
    if (this.#waiting > 0) this.#taken.set(id, Number.POSITIVE_INFINITY);
  }
}
