import { toWireError } from '../../../shared/errors.ts';

/**
 * The response to a question that changes faster than it may be answered. One is asked at a time, and of those that
 * wait only the last.
 */
export class Latest<T> {
  #value = $state.raw<T | null>(null);
  #error = $state.raw<string | null>(null);
  #next: (() => Promise<T>) | null = null;
  #isAsking = false;

  get value(): T | null {
    return this.#value;
  }
  /** Why the last question has failed. */
  get error(): string | null {
    return this.#error;
  }

  ask(question: () => Promise<T>): void {
    this.#next = question;
    if (!this.#isAsking) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isAsking = true;
    for (let question = this.#next; question !== null; question = this.#next) {
      this.#next = null;
      try {
        this.#value = await question();
        this.#error = null;
      } catch (thrown) {
        this.#error = toWireError(thrown).message;
      }
    }
    this.#isAsking = false;
  }
}
