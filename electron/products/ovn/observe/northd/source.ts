import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { DaemonLink, type OvnDaemon, type UnresponsiveReason } from '../daemons/daemon-link.ts';

/** The status that a running ovn-northd reports. */
export interface NorthdStatus {
  /** `active` means that it holds the lock in its Southbound. */
  readonly role: 'active' | 'standby' | 'paused';
  readonly connected: Readonly<Record<'nb' | 'sb', boolean>>;
  /** The remotes of each database on its command line. Empty if none are given there. */
  readonly remotes: Readonly<Record<'nb' | 'sb', readonly string[]>>;
}

/**
 * The interval between two polls: while northd is connected to both databases, while it is not (doubled if it is
 * stopped), and while a node is starting.
 */
const pollIntervalMs = { healthy: 3000, fault: 1000, starting: 250 };
/** A node counts as starting during this many initial polls. */
const startingPolls = 40;

/** Polls the status of the ovn-northd of one node. */
export class NorthdSource extends PolledSource {
  /** Its status, or the reason why it does not respond. Null before the initial poll. */
  state: NorthdStatus | UnresponsiveReason | null = null;
  readonly #link: DaemonLink;
  #pollCount = 0;

  constructor(
    private readonly options: SourceOptions,
    daemon: OvnDaemon,
  ) {
    super(options.now);
    this.#link = new DaemonLink(options.sockets, daemon, () => void this.poll());
    void this.poll();
  }

  /** Whether northd is known to have run on this node (see `DaemonLink.hasRun`). */
  get hasRun(): boolean {
    return this.#link.hasRun;
  }

  /** The version of northd, or null unless it is connected. */
  get version(): string | null {
    return this.#link.version;
  }

  /** Whether northd has a process on this node. */
  get runs(): boolean {
    return this.open && this.state !== null && this.state !== 'stopped' && this.state !== 'failing';
  }

  /** Polls at once, because something has happened that can change northd's role. */
  pollNow(): void {
    void this.poll();
  }

  override close(): void {
    super.close();
    this.#link.close();
  }

  protected async pollOnce(): Promise<void> {
    const responses = await this.#link.query('status', 'nb-connection-status', 'sb-connection-status');
    this.state = typeof responses === 'string' ? responses : parseNorthdStatus(responses, this.#link.argv);
    this.#pollCount += 1;
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.state, this.hasRun, this.version)) this.options.onChange();
  }

  protected getPollIntervalMs(): number {
    const { state } = this;
    if (typeof state === 'object' && state?.connected.nb === true && state.connected.sb) return pollIntervalMs.healthy;
    if (this.#pollCount < startingPolls) return pollIntervalMs.starting;
    return state === 'stopped' ? 2 * pollIntervalMs.fault : pollIntervalMs.fault;
  }
}

/**
 * Parses northd's responses to `status`, `nb-connection-status` and `sb-connection-status`, e.g. `Status: standby`,
 * `connected`, `not connected`.
 * @param argv its command line
 */
export function parseNorthdStatus([status = '', nb, sb]: readonly string[], argv: readonly string[]): NorthdStatus {
  const parseRemotes = (option: string) => {
    // An option is given as `--option VALUE` or `--option=VALUE`, and the last one wins. `cid:` names a cluster, not a
    // server.
    const given = argv.flatMap((arg, index) => {
      if (arg === option) return argv[index + 1] ?? [];
      return arg.startsWith(`${option}=`) ? arg.slice(option.length + 1) : [];
    });
    return (given.at(-1) ?? '').split(/[, ]+/).filter((remote) => remote !== '' && !remote.startsWith('cid:'));
  };
  const inactiveRole = status.endsWith('paused') ? 'paused' : 'standby';
  return {
    role: status.endsWith('active') ? 'active' : inactiveRole,
    connected: { nb: nb === 'connected', sb: sb === 'connected' },
    remotes: { nb: parseRemotes('--ovnnb-db'), sb: parseRemotes('--ovnsb-db') },
  };
}
