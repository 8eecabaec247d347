import { LabError } from '../../../../../shared/errors.ts';
import type { DatabaseInfo } from '../../../../../shared/model/database.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { Monitors } from './monitors.ts';
import { OvsdbConnection, type Probe } from './ovsdb-connection.ts';

/** Where to find one database of OVN in a node. */
export interface OvnDatabase extends DatabaseInfo {
  readonly id: 'cluster' | 'nb' | 'sb';
  /** Of the schema, e.g. `OVN_Northbound`. */
  readonly name: string;
  /** Path of the ovsdb-server's socket. */
  readonly socket: string;
  /** Path of its unixctl socket. */
  readonly ctl: string;
  /**
   * Path of the database file. It shows whether a server was stopped or never existed. Absent if this is known in
   * another way.
   */
  readonly file?: string;
  /**
   * Path of a file that exists until the server is started for the first time. Until then the database file is that of
   * a future member.
   */
  readonly unstarted?: string;
  /** A path on the disk of the database file, if `file` is absent. */
  readonly disk?: string;
  /** The runit service of a server in a cluster, and the product's command that starts it. */
  readonly service?: { readonly name: string; readonly start: string };
  /** Path of its log. */
  readonly log?: string;
  /** Name of the `ovn-appctl` command in the node, if it is different. */
  readonly appctl?: string;
}

export interface ServerOptions {
  readonly sockets: NodeSockets;
  readonly node: string;
  readonly database: OvnDatabase;
  readonly now: () => Millis;
  /** The command that {@link question} sends, for messages, e.g. `cluster/status`. */
  readonly asks: string;
  /** Milliseconds between two questions, until {@link DatabaseServer.setPace}. */
  readonly pace: number;
  /** A new session begins, perhaps with a new process: earlier answers are out of date. */
  readonly onSession: () => void;
  /**
   * The first requests of a session.
   * @throws LabError if there is no answer: then the session is closed, and another one opened
   */
  readonly begin: (monitors: Monitors) => Promise<void>;
  /** `begin` has succeeded. */
  readonly onBegun: () => void;
  /** Sends a question to the unixctl socket. Never rejects. */
  readonly question: (session: JsonRpcSession) => Promise<void>;
  /** `responds` or `absent` changed. */
  readonly onChange: () => void;
}

/**
 * At worst a server hangs right after an answer. It is then counted for another `idle + limit` = 1.8 s, which leaves
 * 0.2 s of the 2 s within which a verdict must change. Answers on the unixctl socket count too: the leader of a Raft
 * database is asked so often that it never gets an `echo`.
 */
export const probe: Probe = { idle: 1000, limit: 800 };

/** Milliseconds. The first answer may have to wait until the server has created its socket (see OvsdbConnection). */
export const firstAnswer = 10_000;

/**
 * The ovsdb-server of one database on one node. Checks on its own socket whether it responds, and asks a question on
 * its unixctl socket at a regular pace and after each change.
 */
export class DatabaseServer {
  readonly #connection: OvsdbConnection;
  #control: OvsdbConnection | null = null;
  #controlSession: JsonRpcSession | null = null;
  #monitors: Monitors | null = null;
  #hasBegun = false;
  #asking: Promise<void> | null = null;
  #askingAgain: Promise<void> | null = null;
  #pace: number;
  #askedAt = 0;
  #stopTimer: () => void = () => {};
  #closed = false;

  constructor(private readonly options: ServerOptions) {
    const { sockets, node, database, now } = options;
    this.#pace = options.pace;
    this.#connection = new OvsdbConnection({
      sockets,
      socket: database.socket,
      name: `${database.name} on ${node}`,
      now,
      probe,
      onSession: (session) => void this.#begin(session),
      onChange: () => options.onChange(),
    });
  }

  get responds(): boolean {
    return this.#connection.answers;
  }

  /** The first answer is still missing, and nothing has failed. */
  get asking(): boolean {
    return this.#connection.asking || (this.#connection.answers && !this.#hasBegun);
  }

  /** It has stopped responding, or its first response is overdue. */
  get silent(): boolean {
    return this.#connection.silent;
  }

  /** The node reports that no process listens on the socket. */
  get absent(): boolean {
    return this.#connection.absent && !this.#closed;
  }

  get lastAnswerAt(): Millis | null {
    return this.#connection.lastAnswerAt;
  }

  /** Of the current session; null until it has begun. */
  get monitors(): Monitors | null {
    return this.#monitors;
  }

  /** @param pace milliseconds between two questions */
  setPace(pace: number): void {
    if (pace === this.#pace) return;
    this.#pace = pace;
    this.askWithin(pace);
  }

  /** Asks now, unless an answer is already awaited. Resolves after the answer or its time limit; never rejects. */
  ask(): Promise<void> {
    const session = this.#controlSession;
    // A new session asks by itself. A question that waits for a session would prevent that.
    if (session === null || session.closed || this.#closed) return Promise.resolve();
    this.#asking ??= this.#askOnce(session).finally(() => {
      this.#asking = null;
      this.askWithin(this.#pace);
    });
    return this.#asking;
  }

  /**
   * Asks now, or once more after an answer that is already awaited, because that answer may be older than the latest
   * change.
   */
  askAgain(): Promise<void> {
    if (this.#asking === null) return this.ask();
    this.#askingAgain ??= this.#asking.then(() => {
      this.#askingAgain = null;
      return this.ask();
    });
    return this.#askingAgain;
  }

  /** Asks this many milliseconds after the last question, or earlier if the pace says so. */
  askWithin(ms: number): void {
    if (this.#closed || this.#asking !== null) return;
    this.#stopTimer();
    const wait = Math.max(10, this.#askedAt + Math.min(ms, this.#pace) - this.options.now());
    this.#stopTimer = nodeTimers.after(wait, () => void this.ask());
  }

  close(): void {
    this.#closed = true;
    this.#stopTimer();
    this.#connection.close();
    this.#control?.close();
  }

  async #begin(session: JsonRpcSession): Promise<void> {
    const { onSession, begin, onBegun } = this.options;
    const monitors = new Monitors(session);
    this.#monitors = null;
    onSession();
    try {
      // Without this request a server closes the connections of its clients when it joins a cluster (ovsdb-server(7),
      // `set_db_change_aware`).
      await session.call('set_db_change_aware', [true], firstAnswer);
      await begin(monitors);
      this.#monitors = monitors;
      this.#hasBegun = true;
      this.#openControl();
      onBegun();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // The connection opens the next session.
      session.close();
    }
  }

  #openControl(): void {
    const { sockets, node, database, now, asks } = this.options;
    if (this.#control !== null || this.#closed) return;
    this.#control = new OvsdbConnection({
      sockets,
      socket: database.ctl,
      name: `${asks} of ${database.name} on ${node}`,
      now,
      probe: null,
      onSession: (session) => {
        this.#controlSession = session;
        void this.ask();
      },
      onData: () => this.#connection.processAnswered(),
      onChange: () => {},
    });
  }

  async #askOnce(session: JsonRpcSession): Promise<void> {
    this.#askedAt = this.options.now();
    await this.options.question(session);
  }
}
