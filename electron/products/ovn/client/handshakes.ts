import type { Millis } from '../../../../shared/model/lab.ts';

/**
 * Spares attempts over TLS. One takes 30 times the processor time of a question on an open socket, which an idle lab must not spend
 * every few seconds for each of its servers.
 */
export class Handshakes {
  readonly #worked = new Map<string, { readonly at: Millis; readonly state: string }>();

  constructor(private readonly now: () => Millis) {}

  /**
   * Runs an attempt, unless the last one to this server has worked within `rest` milliseconds, and in the same `state`.
   * @param state everything that is cheap to see and could change the result
   */
  async run(server: string, state: string, rest: number, attempt: () => Promise<void>): Promise<void> {
    const last = this.#worked.get(server);
    if (last?.state === state && this.now() - last.at < rest) return;
    this.#worked.delete(server);
    await attempt();
    this.#worked.set(server, { at: this.now(), state });
  }
}
