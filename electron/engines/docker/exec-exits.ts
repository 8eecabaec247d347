import { createInterface } from 'node:readline';
import { addAbortSignal } from 'node:stream';
import { tryParseJson } from '../../lib/state/state-file.ts';
import type { DockerApi } from './api.ts';

/** The event for the exit of a command. Docker 20.10 names the command in `execID`, but Podman only names its node. */
interface ExitEvent {
  readonly Actor?: { readonly ID?: string; readonly Attributes?: { readonly execID?: string } };
}

interface Subscriber {
  readonly nodeId: string;
  readonly execId: string;
  readonly onPossibleExit: () => void;
}

/**
 * Follows the engine's events for the exits of commands, on one connection that is open while there are subscribers.
 * Events can be missed, so a subscriber must still poll, but only rarely.
 */
export class ExecExits {
  readonly #subscribers = new Set<Subscriber>();
  #connection: AbortController | null = null;

  constructor(private readonly api: Pick<DockerApi, 'stream'>) {}

  /** Calls back whenever the command may have exited, until the signal aborts. */
  subscribe(subscriber: Subscriber, signal: AbortSignal): void {
    this.#subscribers.add(subscriber);
    const unsubscribe = () => {
      this.#subscribers.delete(subscriber);
      if (this.#subscribers.size > 0) return;
      this.#connection?.abort();
      this.#connection = null;
    };
    signal.addEventListener('abort', unsubscribe, { once: true });
    if (this.#connection !== null) return;
    const connection = (this.#connection = new AbortController());
    // If the connection fails, the subscribers' polls take over, and the next subscriber opens a new one.
    const forget = () => {
      if (this.#connection === connection) this.#connection = null;
    };
    this.#follow(connection.signal).then(forget, forget);
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const query = { filters: { type: ['container'], event: ['exec_die', 'exec_died'] } };
    const stream = await this.api.stream({ method: 'GET', path: '/events', query, purpose: 'follow commands', signal });
    for await (const line of createInterface(addAbortSignal(signal, stream))) {
      const { ID: nodeId, Attributes: attributes } = (tryParseJson(line) as ExitEvent | undefined)?.Actor ?? {};
      for (const subscriber of this.#subscribers) {
        const isMatch =
          attributes?.execID === undefined ? subscriber.nodeId === nodeId : subscriber.execId === attributes.execID;
        if (isMatch) subscriber.onPossibleExit();
      }
    }
  }
}
