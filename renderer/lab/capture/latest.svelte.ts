import { toWireError } from '../../../shared/errors.ts';

/**
 * Holds the response to a request that can change faster than it is answered. One request runs at a time, and of those
 * submitted meanwhile only the last is sent.
 */
export class LatestResponse<T> {
  #value = $state.raw<T | null>(null);
  #error = $state.raw<string | null>(null);
  #pendingRequest: (() => Promise<T>) | null = null;
  #isRunning = false;

  get value(): T | null {
    return this.#value;
  }
  /** The error message of the last request, or null if it succeeded. */
  get error(): string | null {
    return this.#error;
  }

  submit(request: () => Promise<T>): void {
    this.#pendingRequest = request;
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    for (let request = this.#pendingRequest; request !== null; request = this.#pendingRequest) {
      this.#pendingRequest = null;
      try {
        this.#value = await request();
        this.#error = null;
      } catch (thrown) {
        this.#error = toWireError(thrown).message;
      }
    }
    this.#isRunning = false;
  }
}
