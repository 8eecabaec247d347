import { Poller } from '../../lib/poller.ts';
import { tryRead } from '../../lib/try-read.ts';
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
  #onlineHosts: ReadonlySet<string> | null = null;
  #poller: Poller | null = null;

  /** @param onLost called for each host that goes offline, before the subscribers */
  constructor(
    private readonly api: IncusApi,
    private readonly onLost: (host: string) => void,
    private readonly interval = defaultIntervalMs,
  ) {}

  /** Subscribes to changes of the hosts. Returns a function that unsubscribes. */
  follow(listener: Listener): () => void {
    this.#listeners.add(listener);
    if (this.#poller === null) {
      this.#poller = new Poller(() => this.#poll().then(() => this.interval));
      this.#poller.schedule(this.#onlineHosts === null ? 0 : this.interval);
    }
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0) return;
      this.#poller?.close();
      this.#poller = null;
    };
  }

  async #poll(): Promise<void> {
    const hosts = await tryRead(listHosts(this.api));
    // A failed poll is ignored: if no host responds, the event stream closes, which reports the outage.
    if (hosts === undefined) return;
    const online = new Set(hosts.filter(({ isOnline }) => isOnline).map(({ name }) => name));
    // The initial poll has nothing to compare with, and so reports no changes.
    const previouslyOnline = this.#onlineHosts ?? online;
    this.#onlineHosts = online;
    for (const { name } of hosts)
      if (previouslyOnline.has(name) !== online.has(name)) this.#notify(name, online.has(name));
  }

  #notify(host: string, isOnline: boolean): void {
    if (!isOnline) this.onLost(host);
    for (const listener of [...this.#listeners]) listener(host, isOnline);
  }
}
