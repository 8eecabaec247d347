import { LabError } from '../../../shared/errors.ts';
import { listHosts } from './hosts.ts';
import type { IncusApi } from './api.ts';

/** Milliseconds between two looks at the hosts. Incus has no event for a host that is lost. */
const defaultInterval = 5000;

type Listener = (host: string, isOnline: boolean) => void;

/** Tells when hosts are lost and when they are back, while somebody follows this. */
export class HostWatch {
  readonly #listeners = new Set<Listener>();
  readonly #lost: (host: string) => void;
  #online: ReadonlySet<string> | null = null;
  #timer: NodeJS.Timeout | null = null;

  /** @param onLost called for each host that is lost, before the followers */
  constructor(
    private readonly api: IncusApi,
    onLost: (host: string) => void,
    private readonly interval = defaultInterval,
  ) {
    this.#lost = onLost;
  }

  /** Returns a function that ends this. */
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
    return setTimeout(() => void this.#look(), this.#online === null ? 0 : this.interval).unref();
  }

  async #look(): Promise<void> {
    try {
      const hosts = await listHosts(this.api);
      const now = new Set(hosts.filter(({ isOnline }) => isOnline).map(({ name }) => name));
      const before = this.#online ?? now;
      this.#online = now;
      for (const { name } of hosts) if (before.has(name) !== now.has(name)) this.#tell(name, now.has(name));
    } catch (error) {
      // If no host responds, the stream of events ends.
      if (!(error instanceof LabError)) throw error;
    }
    if (this.#timer !== null) this.#timer = this.#schedule();
  }

  #tell(host: string, isOnline: boolean): void {
    if (!isOnline) this.#lost(host);
    for (const listener of [...this.#listeners]) listener(host, isOnline);
  }
}
