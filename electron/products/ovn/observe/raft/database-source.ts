import { LabError } from '../../../../../shared/errors.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Tables } from '../../../../../shared/ovsdb/rows.ts';
import type { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { isSameStatus, readClusterStatus, type ClusterStatus } from './cluster-status.ts';
import { DatabaseServer, firstAnswer, type ServerOptions } from '../ovsdb/database-server.ts';
import type { Monitors } from '../ovsdb/monitors.ts';
import { ServerFiles } from '../ovsdb/server-files.ts';
import { changedRole, readServerRow, serverRowRequest, type ServerRow } from '../ovsdb/server-row.ts';

export interface SourceOptions extends Pick<ServerOptions, 'sockets' | 'node' | 'database' | 'now'> {
  readonly onChange: (what: SourceChange) => void;
}

/**
 * `row`: the server pushed another role, or started or stopped responding. `status`: `cluster/status` has another role.
 * `same`: only its times differ. `facts`: anything else.
 */
export type SourceChange = 'row' | 'status' | 'facts' | 'same';

const statusTimeout = 2000;
/** Milliseconds after which a status is out of date. */
const statusLife = 15_000;
/**
 * Milliseconds for which a change of role waits for `cluster/status`, which adds term and vote, before it is reported
 * without.
 */
const roleDelay = 150;
/** Milliseconds: new entries in the log cause at most one question in this time. */
const entryPace = 250;

/**
 * One database on one node. The server pushes its `_Server` row. `cluster/status` adds more, and is read over the
 * unixctl socket after each change of role and at a regular pace.
 */
export class DatabaseSource {
  readonly #server: DatabaseServer;
  readonly files: ServerFiles;
  #tables: Tables | null = null;
  #row: ServerRow | null = null;
  /** The row belongs to the current session. After a restart a server may have another role. */
  #isCurrent = false;
  /** Until when the row of an earlier session was true. */
  #lastHeard: Millis | null = null;
  #status: ClusterStatus | null = null;
  /** Null while there is no status in this session. */
  #statusAt: Millis | null = null;
  #left = false;
  /** A changed row that waits for the status that belongs to it. */
  #pending: { row: ServerRow | null } | null = null;

  constructor(private readonly options: SourceOptions) {
    this.#server = new DatabaseServer({
      ...options,
      asks: 'cluster/status',
      pace: 3000,
      onSession: () => this.#sessionChanged(),
      begin: (monitors) => this.#followRow(monitors),
      onBegun: () => {
        this.files.look();
        this.#rowChanged(this.#readRow());
      },
      question: (session) => this.#askStatus(session),
      onChange: () => {
        if (this.#server.absent) this.files.look();
        options.onChange('row');
      },
    });
    const { sockets, node, database, now } = options;
    this.files = new ServerFiles(sockets, node, database, now, () => options.onChange('facts'));
  }

  get node(): string {
    return this.options.node;
  }

  get answers(): boolean {
    return this.#server.responds && this.#isCurrent && (this.#row !== null || this.#left);
  }

  /** The first answer is still missing, and nothing has failed. */
  get asking(): boolean {
    return this.#server.asking;
  }

  /** No server listens on this node, and its files were read, which show what that means. */
  get absent(): boolean {
    return this.#server.absent && this.files.settled;
  }

  /** Null until the server has sent the row of its database. */
  get lastAnswerAt(): Millis | null {
    if (this.#row === null && !this.#left) return null;
    return this.#isCurrent ? this.#server.lastAnswerAt : this.#lastHeard;
  }

  /** Kept after the session ended, as the last known value. */
  get row(): ServerRow | null {
    return this.#row;
  }

  /** Null if the server responds but this status is out of date. */
  get status(): ClusterStatus | null {
    const old = this.answers && this.options.now() - (this.#statusAt ?? 0) > statusLife;
    return old ? null : this.#status;
  }

  /** When the status was read; null while there is none in this session. */
  get statusAt(): Millis | null {
    return this.#statusAt;
  }

  /** Short id, e.g. `da88`. */
  get serverId(): string | null {
    return this.status?.serverId ?? this.#row?.serverId ?? null;
  }

  /** The server reports that it is not a member of any cluster (`unknown cluster`). */
  get left(): boolean {
    return this.#left;
  }

  /** Everything that can be known now has been read. */
  get settled(): boolean {
    if (!this.answers) return this.absent || this.lastAnswerAt !== null || this.#server.silent;
    return this.#row?.model !== 'clustered' || this.#statusAt !== null || this.#left;
  }

  /** 2: leads. 1: connected to a majority. 0: only reads. */
  get rank(): 0 | 1 | 2 {
    if (this.#row?.leads === true) return 2;
    return this.#row?.connected === true ? 1 : 0;
  }

  /** See {@link Watch} in `observe-ovn.ts`. */
  get nodeResponds(): boolean {
    return this.answers;
  }

  /** For more monitors in the same session; null while there is none. */
  get monitors(): Monitors | null {
    return this.answers && this.#row !== null ? this.#server.monitors : null;
  }

  /** @param pace milliseconds between two questions for `cluster/status` */
  setPace(pace: number): void {
    this.#server.setPace(pace);
  }

  /**
   * Reads `cluster/status`, once more if an answer is already awaited. Resolves after the answer or its time limit;
   * never rejects.
   */
  ask(): Promise<void> {
    return this.#server.askAgain();
  }

  close(): void {
    this.#server.close();
  }

  #sessionChanged(): void {
    this.#lastHeard = this.lastAnswerAt;
    this.#isCurrent = false;
    this.#statusAt = null;
    this.#pending = null;
  }

  async #followRow(monitors: Monitors): Promise<void> {
    const request = serverRowRequest(this.options.database.name);
    this.#tables = await monitors.follow('_Server', request, () => this.#rowChanged(this.#readRow()), firstAnswer);
  }

  #readRow(): ServerRow | null {
    return this.#tables === null ? null : readServerRow(this.#tables);
  }

  #rowChanged(row: ServerRow | null): void {
    if (row !== null && row.model !== 'clustered') this.#left = false;
    if (this.#pending !== null) {
      this.#pending.row = row;
      return;
    }
    if (this.#isCurrent && !changedRole(this.#row, row)) {
      this.#row = row;
      this.options.onChange('facts');
      // A new entry may have changed the list of servers or the election timer.
      this.#server.askWithin(entryPace);
      return;
    }
    const pending = (this.#pending = { row });
    const report = () => {
      stop();
      if (this.#pending !== pending) return;
      this.#row = pending.row;
      this.#isCurrent = true;
      this.#pending = null;
      this.options.onChange('row');
    };
    const stop = nodeTimers.after(roleDelay, report);
    void this.#server.askAgain().then(report);
  }

  async #askStatus(session: JsonRpcSession): Promise<void> {
    const row = this.#pending === null ? this.#row : this.#pending.row;
    // A server that has left its cluster closes the database, so it has no row.
    const hasNoRow = this.#tables !== null && this.#readRow() === null;
    if (!hasNoRow && row?.model !== 'clustered') return;
    try {
      const answer = await session.call(
        'cluster/status',
        [this.options.database.name],
        (this.#statusAt === null ? firstAnswer : statusTimeout) * this.options.sockets.timeoutFactor,
      );
      const before = this.#status;
      const wasCurrent = this.#statusAt !== null && this.status !== null;
      this.#status = readClusterStatus(typeof answer === 'string' ? answer : '');
      this.#statusAt = this.options.now();
      this.#left = false;
      const { term, role, leader } = this.#status;
      // The row that belongs to this status arrives in a moment, over the other socket.
      if (row?.leads !== (this.#status.role === 'leader')) return;
      const moved = term !== before?.term || role !== before.role || leader !== before.leader;
      this.options.onChange(moved ? 'status' : wasCurrent && isSameStatus(before, this.#status) ? 'same' : 'facts');
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // oxlint-disable-next-line quorate/own-words -- the words of ovsdb-server
      if (error.code !== 'source/unreadable' || !error.message.includes('unknown cluster')) return;
      this.#left = true;
      this.#status = null;
      this.options.onChange('status');
    }
  }
}
