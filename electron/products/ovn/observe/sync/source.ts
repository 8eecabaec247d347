import { LabError } from '../../../../../shared/errors.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import { DatabaseServer, firstAnswer, type ServerOptions } from '../ovsdb/database-server.ts';
import type { Monitors } from '../ovsdb/monitors.ts';
import { connectionsOf } from '../raft/peer-connections.ts';
import { readSyncStatus, type SyncStatus } from './status.ts';

export interface SyncSourceOptions extends Pick<ServerOptions, 'sockets' | 'node' | 'database' | 'now'> {
  /** `role`: another role or source, or it started or stopped responding. `same`: an answer like the last one. */
  readonly onChange: (what: 'role' | 'same') => void;
}

/**
 * Milliseconds between two questions. This is less than `probe.idle`, so that no server needs an `echo` in addition.
 */
export const calmPace = 900;
const statusTimeout = 2000;
/** Milliseconds after which a status is out of date. */
const statusLife = 15_000;
/**
 * Milliseconds for which an established connection is not checked again if the status stays the same and `ask` is not
 * called. A check takes 10 ms of processor time in the node, a hundred times as much as a question to the server,
 * because the kernel goes through the table of all its sockets.
 */
const connectionLife = 5000;

/**
 * One database of an active-backup pair on one node: whether its server responds, its `sync-status`, and whether its
 * process has a connection to the source in that status. The server pushes none of this, so it is read at a regular
 * pace.
 */
export class SyncSource {
  readonly #server: DatabaseServer;
  #status: SyncStatus | null = null;
  #connected: boolean | null = null;
  #statusAt: Millis | null = null;
  /** When its connections were last read; null if they must be read again. */
  #connectionsAt: Millis | null = null;
  /** The status belongs to the current session. After a restart a server may have another role. */
  #isCurrent = false;
  #absentAt: Millis | null = null;
  /** Whether there is a database file on a node without a server; null while unknown. */
  #hasFile: boolean | null = null;
  #stopReading: () => void = () => {};

  constructor(private readonly options: SyncSourceOptions) {
    this.#server = new DatabaseServer({
      ...options,
      asks: 'sync-status',
      pace: calmPace,
      onSession: () => (this.#isCurrent = false),
      begin: async () => undefined,
      onBegun: () => void this.ask(),
      question: (session) => this.#askStatus(session),
      onChange: () => this.#serverChanged(),
    });
  }

  get node(): string {
    return this.options.node;
  }

  /** The server responds, and has reported its role. */
  get answers(): boolean {
    return this.#server.responds && this.#isCurrent;
  }

  /** The server responds, or the node reports that there is none. */
  get nodeResponds(): boolean {
    return this.answers || this.absent;
  }

  /** The first answer is still missing, and nothing has failed. */
  get asking(): boolean {
    const { asking, responds } = this.#server;
    return asking || (responds && this.#status === null) || (this.absent && !this.#isExplained);
  }

  /** No server listens on this node. */
  get absent(): boolean {
    return this.#server.absent;
  }

  /** No server listens, but there was one: it has responded before, or there is a database file. */
  get stopped(): boolean {
    return this.absent && (this.#status !== null || this.#hasFile === true);
  }

  /** Null until the server has reported its role, or the node has reported that there is none. */
  get lastAnswerAt(): Millis | null {
    if (this.#status === null) return this.#absentAt;
    return Math.max(this.#server.lastAnswerAt ?? 0, this.#statusAt ?? 0);
  }

  /** The last known status; null if the server responds but this status is out of date. */
  get status(): SyncStatus | null {
    const old = this.answers && this.options.now() - (this.#statusAt ?? 0) > statusLife;
    return old ? null : this.#status;
  }

  /** Whether its process has an established connection to the source in its status; null while unknown. */
  get connected(): boolean | null {
    return this.#connected;
  }

  /** Everything that can be known now has been read. */
  get settled(): boolean {
    return this.answers || (this.absent && this.#isExplained) || (!this.absent && this.#server.silent);
  }

  /** For monitors of the contents; null while the server does not respond. */
  get monitors(): Monitors | null {
    return this.answers ? this.#server.monitors : null;
  }

  /** 2: accepts writes. 0: only reads, and may be behind. */
  get rank(): 0 | 2 {
    return this.status?.state === 'active' ? 2 : 0;
  }

  /** @param pace milliseconds between two questions */
  setPace(pace: number): void {
    this.#server.setPace(pace);
  }

  /**
   * Reads status and connection now, because something has changed. Resolves after the answer or its time limit; never
   * rejects.
   */
  ask(): Promise<void> {
    this.#connectionsAt = null;
    return this.#server.ask();
  }

  close(): void {
    this.#stopReading();
    this.#server.close();
  }

  #serverChanged(): void {
    if (this.absent) this.#absentAt ??= this.options.now();
    if (this.absent && this.#status === null) this.#findFile();
    this.options.onChange('role');
  }

  /** It is known whether an absent server was stopped or never existed. */
  get #isExplained(): boolean {
    return this.#status !== null || this.#hasFile !== null || this.options.database.file === undefined;
  }

  /** Looks for a database file. Its first bytes are enough; for a missing file the stream ends at once. */
  #findFile(): void {
    const { sockets, database, onChange } = this.options;
    if (database.file === undefined) return;
    this.#stopReading();
    const file = sockets.open(`file:${database.file}`);
    const found = (hasFile: boolean) => {
      this.#stopReading = () => {};
      if (this.#hasFile === hasFile) return;
      this.#hasFile = hasFile;
      onChange('role');
    };
    let isDone = false;
    file.onText(() => {
      if (isDone) return;
      isDone = true;
      found(true);
      file.close();
    });
    file.onClose(() => {
      if (!isDone) found(false);
    });
    this.#stopReading = () => {
      isDone = true;
      file.close();
    };
  }

  async #askStatus(session: JsonRpcSession): Promise<void> {
    const { now, onChange } = this.options;
    try {
      const timeout = this.#statusAt === null ? firstAnswer : statusTimeout;
      const answer = await session.call('ovsdb-server/sync-status', [], timeout);
      const status = readSyncStatus(typeof answer === 'string' ? answer : '');
      const connected = await this.#isConnectedTo(status.from);
      const before = [this.#status, this.#connected];
      const isFirst = !this.#isCurrent;
      this.#isCurrent = true;
      this.#status = status;
      this.#connected = connected;
      this.#statusAt = now();
      const moved = isFirst || JSON.stringify(before) !== JSON.stringify([status, connected]);
      onChange(moved ? 'role' : 'same');
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
    }
  }

  async #isConnectedTo(source: string | null): Promise<boolean | null> {
    const { sockets, database, now } = this.options;
    if (source === null) return false;
    const isKnown = this.#connected === true && source === this.#status?.from && this.#connectionsAt !== null;
    if (isKnown && now() - (this.#connectionsAt ?? 0) < connectionLife) return true;
    this.#connectionsAt = now();
    const connections = await connectionsOf(sockets, database.ctl.replace(/\.ctl$/, '.pid'), statusTimeout);
    return connections === null ? null : connections.some(leadsTo(source));
  }
}

/** Whether a connection leads to that source, e.g. `tcp:172.28.31.11:6641`. */
function leadsTo(source: string): (one: { readonly address: string; readonly port: number }) => boolean {
  const [, address, port] = /^(?:tcp|ssl):\[?([^\]]+?)\]?:(\d+)$/.exec(source) ?? [];
  return (one) => one.address === address && one.port === Number(port);
}
