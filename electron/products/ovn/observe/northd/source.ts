import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { listOptionValues } from '../../../../core/observers/running-programs.ts';
import { splitRemotes } from '../routes/endpoints.ts';
import { DaemonConnection } from '../daemons/daemon-connection.ts';
import type { OvnDaemon, UnresponsiveReason } from '../daemons/daemon-process.ts';

/** The status that a running ovn-northd reports. */
export interface NorthdStatus {
  /** `active` means that this northd holds the lock in its Southbound. */
  readonly role: 'active' | 'standby' | 'paused';
  readonly isConnectedTo: Readonly<Record<'nb' | 'sb', boolean>>;
  /** The remotes of each database on its command line. Empty if none are given there. */
  readonly remotes: Readonly<Record<'nb' | 'sb', readonly string[]>>;
}

/** The interval between two polls. */
const pollIntervalMs = { connected: 3000, notConnected: 1000, nodeStarting: 250 };
/** The node counts as starting during this many initial polls. */
const startingPollCount = 40;

/** Polls the status of the ovn-northd of one node. */
export class NorthdSource extends PolledSource {
  /** northd's status, or the reason why it does not respond. Null before the initial poll. */
  state: NorthdStatus | UnresponsiveReason | null = null;
  /** The script that has started northd. It is read once for each process, and again while that lacks a connection. */
  runScript: string | null = null;
  /** Identifies the process for which the script was read: each connection to northd has its own array. */
  #argvAtScriptRead: readonly string[] | null = null;
  readonly #daemonConnection: DaemonConnection;
  #pollCount = 0;

  constructor(
    private readonly options: SourceOptions,
    daemon: OvnDaemon,
  ) {
    super(options.now, options.sockets.pace);
    this.#daemonConnection = new DaemonConnection(options.sockets, daemon, () => void this.poll());
    void this.poll();
  }

  /** Whether northd is known to have run on this node (see `DaemonConnection.hasRun`). */
  get hasRun(): boolean {
    return this.#daemonConnection.hasRun;
  }

  /** The version of northd. Null unless Quorate is connected to it. */
  get version(): string | null {
    return this.#daemonConnection.version;
  }

  /** Whether northd has a process on this node. */
  get hasProcess(): boolean {
    return this.isActive && this.state !== null && this.state !== 'stopped' && this.state !== 'failing';
  }

  /** Polls at once, because something has happened that can change northd's role. */
  pollNow(): void {
    void this.poll();
  }

  override close(): void {
    super.close();
    this.#daemonConnection.close();
  }

  protected async pollOnce(): Promise<void> {
    const responses = await this.#daemonConnection.query('status', 'nb-connection-status', 'sb-connection-status');
    const { argv } = this.#daemonConnection;
    const state = typeof responses === 'string' ? responses : parseNorthdStatus(responses, argv);
    if (typeof state === 'string') this.runScript = null;
    else await this.#updateRunScript(state, argv);
    this.state = state;
    this.#pollCount += 1;
  }

  /** A connected northd can need a repair too, because it also reports a wrong port, such as Raft's, as connected. */
  async #updateRunScript({ isConnectedTo }: NorthdStatus, argv: readonly string[]): Promise<void> {
    const isNewProcess = argv !== this.#argvAtScriptRead;
    if (!isNewProcess && isConnectedTo.nb && isConnectedTo.sb) return;
    this.runScript = await this.#daemonConnection.readRunScript();
    this.#argvAtScriptRead = argv;
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.state, this.runScript, this.hasRun, this.version)) this.options.onChange();
  }

  protected getPollIntervalMs(): number {
    const { state } = this;
    const isConnectedToBoth = typeof state === 'object' && state?.isConnectedTo.nb === true && state.isConnectedTo.sb;
    if (isConnectedToBoth) return pollIntervalMs.connected;
    if (this.#pollCount < startingPollCount) return pollIntervalMs.nodeStarting;
    return state === 'stopped' ? 2 * pollIntervalMs.notConnected : pollIntervalMs.notConnected;
  }
}

/**
 * Parses northd's responses to `status`, `nb-connection-status` and `sb-connection-status`, e.g. `Status: standby`,
 * `connected`, `not connected`.
 * @param argv its command line
 */
export function parseNorthdStatus([status = '', nb, sb]: readonly string[], argv: readonly string[]): NorthdStatus {
  const inactiveRole = status.endsWith('paused') ? 'paused' : 'standby';
  return {
    role: status.endsWith('active') ? 'active' : inactiveRole,
    isConnectedTo: { nb: nb === 'connected', sb: sb === 'connected' },
    remotes: { nb: parseNorthdRemotes(argv, 'nb'), sb: parseNorthdRemotes(argv, 'sb') },
  };
}

/** Returns the remote that northd uses if its option for a database is empty. */
export const getDefaultRemote = (id: string): string => `unix:/run/ovn/ovn${id}_db.sock`;

/** Reads the remotes of a database from northd's command line. If its option is repeated, the last one wins. */
export function parseNorthdRemotes(argv: readonly string[], id: string): readonly string[] {
  const list = listOptionValues(argv, `--ovn${id}-db`).at(-1);
  return list === '' ? [getDefaultRemote(id)] : splitRemotes(list);
}
