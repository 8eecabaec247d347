import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { DaemonLink, type Daemon, type Silence } from '../daemons/daemon-link.ts';

/** What a running ovn-northd says about itself. */
export interface NorthdStatus {
  /** `active`: it holds the lock in its Southbound. */
  readonly role: 'active' | 'standby' | 'paused';
  readonly connected: Readonly<Record<'nb' | 'sb', boolean>>;
  /** From its command line. Empty if it has none there. */
  readonly remotes: Readonly<Record<'nb' | 'sb', readonly string[]>>;
}

/**
 * Milliseconds between two checks: while it works or has long been absent, while it runs and does not work, and while a
 * node is starting.
 */
const pace = { calm: 3000, fault: 1000, starting: 250 };
/** A node counts as starting for this many checks. */
const startingChecks = 40;

/** The ovn-northd of one node. */
export class NorthdSource extends PolledSource {
  /** Null before the first check. */
  state: NorthdStatus | Silence | null = null;
  readonly #link: DaemonLink;
  #checks = 0;

  constructor(
    private readonly options: SourceOptions,
    daemon: Daemon,
  ) {
    super(options.now);
    this.#link = new DaemonLink(options.sockets, daemon, () => void this.poll());
    void this.poll();
  }

  /** See `DaemonLink.hasRun`. */
  get hasRun(): boolean {
    return this.#link.hasRun;
  }

  /** See `DaemonLink.version`. */
  get version(): string | null {
    return this.#link.version;
  }

  /** Whether it has a process. */
  get runs(): boolean {
    return this.open && this.state !== null && this.state !== 'stopped' && this.state !== 'failing';
  }

  /** Checks now, because something has happened that can change its role. */
  news(): void {
    void this.poll();
  }

  override close(): void {
    super.close();
    this.#link.close();
  }

  protected async ask(): Promise<void> {
    const answers = await this.#link.ask('status', 'nb-connection-status', 'sb-connection-status');
    this.state = typeof answers === 'string' ? answers : readStatus(answers, this.#link.words);
    this.#checks += 1;
  }

  protected asked(): void {
    if (this.isNews(this.state, this.hasRun, this.version)) this.options.onChange();
  }

  protected pause(): number {
    const { state } = this;
    if (typeof state === 'object' && state?.connected.nb === true && state.connected.sb) return pace.calm;
    if (this.#checks < startingChecks) return pace.starting;
    return state === 'stopped' ? 2 * pace.fault : pace.fault;
  }
}

/** @param answers e.g. `Status: standby`, `connected`, `not connected` */
export function readStatus([status = '', nb, sb]: readonly string[], words: readonly string[]): NorthdStatus {
  const remotesOf = (option: string) => {
    const given = words.flatMap((word, at) =>
      word === option ? (words[at + 1] ?? []) : word.startsWith(`${option}=`) ? word.slice(option.length + 1) : [],
    );
    return (given.at(-1) ?? '').split(/[, ]+/).filter((remote) => remote !== '' && !remote.startsWith('cid:'));
  };
  return {
    role: status.endsWith('active') ? 'active' : status.endsWith('paused') ? 'paused' : 'standby',
    connected: { nb: nb === 'connected', sb: sb === 'connected' },
    remotes: { nb: remotesOf('--ovnnb-db'), sb: remotesOf('--ovnsb-db') },
  };
}
