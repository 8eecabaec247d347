import type { Millis } from '../../../../../shared/model/observed.ts';
import { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';

/** An inactivity probe, which detects a process that keeps its socket open but hangs. */
export interface InactivityProbe {
  /** The time without data after which an `echo` request is sent. */
  readonly idleMs: number;
  /** The time within which the process must respond to the `echo`. */
  readonly timeoutMs: number;
}

export interface OvsdbConnectionOptions {
  readonly sockets: NodeSockets;
  /** The path of a Unix socket in the node. */
  readonly socket: string;
  /** The connection's name in messages, e.g. `OVN_Northbound on node-1`. */
  readonly name: string;
  readonly now: () => Millis;
  /** The inactivity probe, or null to never send an `echo`. */
  readonly probe: InactivityProbe | null;
  /**
   * Called with each new session. The socket may not exist yet: everything written until then is sent as soon as it
   * does.
   */
  readonly onSession: (session: JsonRpcSession) => void;
  /** Called when data has arrived. */
  readonly onData?: () => void;
  /** Called when `answers`, `asking` or `absent` has changed. */
  readonly onChange: () => void;
}

/** The first and the longest delay between two attempts to connect. */
const backoffMs = { first: 250, most: 4000 };

/** The time after which a process that listens, but has never sent anything, counts as hung. */
const firstDataTimeoutMs = 3000;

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
  #reconnectDelayMs = backoffMs.first;
  #closed = false;
  #stopTimer: () => void = () => {};

  constructor(private readonly options: OvsdbConnectionOptions) {
    this.#open();
  }

  /** Whether the process has sent something, and has responded to every `echo` in time since then. */
  get answers(): boolean {
    return this.#answers;
  }

  /** Whether no process listens on the socket. False while that is unknown. */
  get absent(): boolean {
    return this.#absent;
  }

  /** Whether nothing has been received yet, and nothing has failed. */
  get asking(): boolean {
    return !this.#closed && this.#lastAnswerAt === null && !this.#absent && !this.#failed && !this.#isOverdue;
  }

  /** Whether the process has stopped responding, or its first response is overdue. */
  get silent(): boolean {
    return !this.#answers && (this.#isOverdue || this.#lastAnswerAt !== null);
  }

  /** When data was last received. The value is kept after the connection breaks. */
  get lastAnswerAt(): Millis | null {
    return this.#lastAnswerAt;
  }

  /** Notes that the same process has responded on another socket, which postpones the next `echo`. */
  noteProcessResponded(): void {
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
    const markOverdue = () => {
      this.#isOverdue = true;
      onChange();
    };
    // The second timer lets this process first read any data that waits in its input. Such data cancels that timer.
    this.#after(firstDataTimeoutMs * sockets.timeoutFactor, () => this.#after(0, markOverdue));
  }

  #onText(text: string, listener: (text: string) => void): void {
    const isFirst = !this.#answers;
    this.#received();
    this.#answers = true;
    this.#absent = false;
    this.#reconnectDelayMs = backoffMs.first;
    if (isFirst) this.#scheduleProbe();
    this.options.onData?.();
    listener(text);
    if (isFirst) this.options.onChange();
  }

  #received(): void {
    const isEchoResponse = this.#echoSentAt !== null;
    this.#lastAnswerAt = this.options.now();
    this.#echoSentAt = null;
    if (isEchoResponse) this.#scheduleProbe();
  }

  /** Sets a timer for when the next `echo` is due, or its response is overdue. */
  #scheduleProbe(): void {
    const { probe, now, sockets } = this.options;
    if (probe === null || this.#closed) return;
    const timeoutMs = probe.timeoutMs * sockets.timeoutFactor;
    const dueAt =
      this.#echoSentAt === null ? (this.#lastAnswerAt ?? now()) + probe.idleMs : this.#echoSentAt + timeoutMs;
    this.#after(Math.max(1, dueAt - now()), () => {
      // If this process was itself busy, the response may be waiting in its input, which is read before the next timer
      // fires.
      if (this.#echoSentAt !== null && now() - this.#echoSentAt >= timeoutMs)
        this.#after(0, () => this.#onProbeTimeout());
      else {
        if (this.#echoSentAt === null && now() - (this.#lastAnswerAt ?? now()) >= probe.idleMs) {
          this.#echoSentAt = now();
          this.#session?.call('echo', [], 600_000).catch(() => undefined);
        }
        this.#scheduleProbe();
      }
    });
  }

  #onProbeTimeout(): void {
    if (this.#echoSentAt === null) {
      this.#scheduleProbe();
      return;
    }
    // The request stays open: if the process resumes, it responds and counts as alive again.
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
    this.#after(this.#reconnectDelayMs, () => this.#open());
    this.#reconnectDelayMs = Math.min(this.#reconnectDelayMs * 2, backoffMs.most);
    this.options.onChange();
  }
}
