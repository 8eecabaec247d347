import type { Millis } from '../../../../../shared/model/observed.ts';
import { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';

/** How to notice a process that keeps its socket open but hangs. In milliseconds. */
export interface Probe {
  /** Time without data after which an `echo` request is sent. */
  readonly idle: number;
  /** Time that the process has to answer it. */
  readonly limit: number;
}

export interface ConnectionOptions {
  readonly sockets: NodeSockets;
  /** Path of a unix socket in the node. */
  readonly socket: string;
  /** For messages, e.g. `OVN_Northbound on node-1`. */
  readonly name: string;
  readonly now: () => Millis;
  /** Null: never sends an `echo`. */
  readonly probe: Probe | null;
  /** A new session. The socket may not exist yet: then everything written now is sent as soon as it does. */
  readonly onSession: (session: JsonRpcSession) => void;
  /** Data arrived. */
  readonly onData?: () => void;
  /** `answers`, `asking` or `absent` changed. */
  readonly onChange: () => void;
}

/** Milliseconds between two attempts to connect. */
const backoff = { first: 250, most: 4000 };

/** Milliseconds after which a process that listens, and has never sent anything, counts as one that hangs. */
const firstData = 3000;

/**
 * A connection to an OVSDB or unixctl socket of a node, opened again whenever it breaks. It needs neither a published
 * port nor a route, so it also works while the node is cut off from its networks.
 */
export class OvsdbConnection {
  #session: JsonRpcSession | null = null;
  #answers = false;
  #absent = false;
  #failed = false;
  #isOverdue = false;
  #lastAnswerAt: Millis | null = null;
  #echoSentAt: Millis | null = null;
  #pause = backoff.first;
  #closed = false;
  #stopTimer: () => void = () => {};

  constructor(private readonly options: ConnectionOptions) {
    this.#open();
  }

  /** The process has sent something, and has answered every `echo` in time since then. */
  get answers(): boolean {
    return this.#answers;
  }

  /** No process listens on the socket. False while unknown. */
  get absent(): boolean {
    return this.#absent;
  }

  /** Nothing has been received yet, and nothing has failed. */
  get asking(): boolean {
    return !this.#closed && this.#lastAnswerAt === null && !this.#absent && !this.#failed && !this.#isOverdue;
  }

  /** The process has stopped responding, or its first response is overdue. */
  get silent(): boolean {
    return !this.#answers && (this.#isOverdue || this.#lastAnswerAt !== null);
  }

  /** When data was last received; kept after the connection broke. */
  get lastAnswerAt(): Millis | null {
    return this.#lastAnswerAt;
  }

  /** The same process has answered on another socket, so it needs no `echo` for now. */
  processAnswered(): void {
    if (this.#answers) this.#received();
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#answers = false;
    this.#stopTimer();
    this.#session?.close();
    this.#session = null;
  }

  #open(): void {
    const { sockets, socket, name } = this.options;
    const stream = sockets.open(socket);
    stream.onListening(() => this.#expectData());
    stream.onAbsent(() => {
      this.#absent = true;
      this.options.onChange();
    });
    const tapped = {
      ...stream,
      onText: (listener: (text: string) => void) => stream.onText((text) => this.#onText(text, listener)),
    };
    const session = new JsonRpcSession(name, tapped, nodeTimers);
    this.#session = session;
    session.onClose(() => this.#ended());
    this.options.onSession(session);
  }

  #expectData(): void {
    const { probe, sockets, onChange } = this.options;
    if (probe === null || !this.asking) return;
    const giveUp = () => {
      this.#isOverdue = true;
      onChange();
    };
    // Data that waits in the input of this process is read before the second timer, and ends it.
    this.#after(firstData * sockets.timeoutFactor, () => this.#after(0, giveUp));
  }

  #onText(text: string, listener: (text: string) => void): void {
    const isFirst = !this.#answers;
    this.#received();
    this.#answers = true;
    this.#absent = false;
    this.#pause = backoff.first;
    if (isFirst) this.#probe();
    this.options.onData?.();
    listener(text);
    if (isFirst) this.options.onChange();
  }

  #received(): void {
    const isAnswer = this.#echoSentAt !== null;
    this.#lastAnswerAt = this.options.now();
    this.#echoSentAt = null;
    if (isAnswer) this.#probe();
  }

  /** Waits until the next `echo` is due, or until its answer is overdue. */
  #probe(): void {
    const { probe, now, sockets } = this.options;
    if (probe === null || this.#closed) return;
    const limit = probe.limit * sockets.timeoutFactor;
    const due = this.#echoSentAt === null ? (this.#lastAnswerAt ?? now()) + probe.idle : this.#echoSentAt + limit;
    this.#after(Math.max(1, due - now()), () => {
      // If this process was busy itself, the answer may be waiting in its input, which is read before the next timer.
      if (this.#echoSentAt !== null && now() - this.#echoSentAt >= limit) this.#after(0, () => this.#giveUp());
      else {
        if (this.#echoSentAt === null && now() - (this.#lastAnswerAt ?? now()) >= probe.idle) {
          this.#echoSentAt = now();
          this.#session?.call('echo', [], 600_000).catch(() => undefined);
        }
        this.#probe();
      }
    });
  }

  #giveUp(): void {
    if (this.#echoSentAt === null) {
      this.#probe();
      return;
    }
    // The request stays open: if the process continues, it answers, and counts again.
    this.#answers = false;
    this.options.onChange();
  }

  #after(ms: number, run: () => void): void {
    this.#stopTimer();
    this.#stopTimer = nodeTimers.after(ms, run);
  }

  #ended(): void {
    this.#session = null;
    if (this.#closed) return;
    this.#failed = true;
    this.#answers = false;
    this.#echoSentAt = null;
    this.#after(this.#pause, () => this.#open());
    this.#pause = Math.min(this.#pause * 2, backoff.most);
    this.options.onChange();
  }
}
