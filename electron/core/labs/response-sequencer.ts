/**
 * Tracks which response about an object is the newest, because responses to parallel requests can arrive in any order.
 * Requests get increasing sequence numbers.
 */
export class ResponseSequencer {
  #lastSequence = 0;
  #inFlight = 0;
  /** By object id: the sequence number of the newest request whose response was used; infinite for removed objects. */
  readonly #accepted = new Map<string, number>();

  /** Runs one request, passing it its sequence number. */
  async track(request: (sequence: number) => Promise<void>): Promise<void> {
    this.#inFlight++;
    try {
      await request(++this.#lastSequence);
    } finally {
      this.#inFlight--;
      // With no request in flight, every future one is newer, so the numbers can be forgotten.
      if (this.#inFlight === 0) this.#accepted.clear();
    }
  }

  /** Whether the response to a later request has already been used for this object. */
  isSuperseded(id: string, sequence: number): boolean {
    return (this.#accepted.get(id) ?? 0) > sequence;
  }

  /** Returns whether this response is the newest, and remembers it if so. */
  accept(id: string, sequence: number): boolean {
    if (this.isSuperseded(id, sequence)) return false;
    this.#accepted.set(id, sequence);
    return true;
  }

  /** Ignores the responses to all current requests for a removed object. */
  markRemoved(id: string): void {
    if (this.#inFlight > 0) this.#accepted.set(id, Number.POSITIVE_INFINITY);
  }
}
