import { LabError } from '../../../shared/errors.ts';
import { listHosts } from './hosts.ts';
import type { IncusApi } from './api.ts';

/** The interval between polls of the hosts. Incus has no event for a host going offline. */
const defaultIntervalMs = 5000;

type Listener = (host: string, isOnline: boolean) => void;

/**
 * Polls the members of an Incus cluster while there are subscribers, and notifies them when a host goes offline or
 * comes back.
 */
export class HostWatch {
  readonly #listeners = new Set<Listener>();
  readonly #onLost: (host: string) => void;
  #onlineHosts: ReadonlySet<string> | null = null;
  #timer: NodeJS.Timeout | null = null;

  /** @param onLost called for each host that goes offline, before the subscribers */
  constructor(
    private readonly api: IncusApi,
    onLost: (host: string) => void,
    private readonly interval = defaultIntervalMs,
  ) {
    this.#onLost = onLost;
  }

  /** Subscribes to changes of the hosts. Returns a function that unsubscribes. */
  follow(listener: Listener): () => void {
    this.#listeners.add(listener);
    this.#timer ??= this.#schedule();
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0 || this.#timer === null) return;
      clearTimeout(this.#timer);
      this.#timer = null;
    };
  }

  #schedule(): NodeJS.Timeout {
    const isInitialPoll = this.#onlineHosts === null;
    return setTimeout(() => void this.#poll(), isInitialPoll ? 0 : this.interval).unref();
  }

  async #poll(): Promise<void> {
    try {
      const hosts = await listHosts(this.api);
      const online = new Set(hosts.filter(({ isOnline }) => isOnline).map(({ name }) => name));
      // The initial poll has nothing to compare with, and so reports no changes.
      const previouslyOnline = this.#onlineHosts ?? online;
      this.#onlineHosts = online;
      for (const { name } of hosts)
        if (previouslyOnline.has(name) !== online.has(name)) this.#notify(name, online.has(name));
    } catch (error) {
      // A failed poll is ignored: if no host responds, the event stream closes, which reports the outage.
      if (!(error instanceof LabError)) throw error;
    }
    // The timer is null if the last subscriber has left during the poll.
    if (this.#timer !== null) this.#timer = this.#schedule();
  }

  #notify(host: string, isOnline: boolean): void {
    if (!isOnline) this.#onLost(host);
    for (const listener of [...this.#listeners]) listener(host, isOnline);
  }
}
