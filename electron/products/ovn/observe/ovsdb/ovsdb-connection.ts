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
  readonly socketPath: string;
  /** The connection's name in messages, e.g. `OVN_Northbound on node-1`. */
  readonly name: string;
  readonly now: () => Millis;
  /** The inactivity probe, or null to never send an `echo`. */
  readonly inactivityProbe: InactivityProbe | null;
  /**
   * Called with each new session. The socket may not exist yet. The session's requests are then sent as soon as it
   * does.
   */
  readonly onSessionOpened: (session: JsonRpcSession) => void;
  /** Called when data has arrived. */
  readonly onData?: () => void;
  /** Called when `answers`, `asking` or `isProcessAbsent` has changed. */
  readonly onChange: () => void;
}

/** The delay between two attempts to connect. It doubles after each failure. */
const backoffMs = { initial: 250, max: 4000 };

/** The time after which a process that listens, but has never sent anything, counts as hung. */
const firstDataTimeoutMs = 3000;

/**
 * A connection to an OVSDB or unixctl socket of a node, opened again with backoff whenever it breaks. It needs neither
 * a published port nor a route, so it also works while the node is cut off from its networks.
 * It also detects a process that hangs: after a time without data it sends an `echo` request, and the process counts as
 * unresponsive if no data follows in time.
 */
export class OvsdbConnection {
  #session: JsonRpcSession | null = null;
  #answers = false;
  #isProcessAbsent = false;
  #hasSessionFailed = false;
  #isFirstDataOverdue = false;
  #lastDataAt: Millis | null = null;
  #isEchoPending = false;
  #reconnectDelayMs = backoffMs.initial;
  #isClosed = false;
  #stopTimer: () => void = () => {};

  constructor(private readonly options: OvsdbConnectionOptions) {
    this.#open();
  }

  /** Whether the process has sent something, and has responded to every `echo` in time since then. */
  get answers(): boolean {
    return this.#answers;
  }

  /** Whether no process listens on the socket. False while that is unknown. */
  get isProcessAbsent(): boolean {
    return this.#isProcessAbsent;
  }

  /** Whether nothing has been received yet, and nothing has failed. */
  get asking(): boolean {
    return (
      !this.#isClosed &&
      this.#lastDataAt === null &&
      !this.#isProcessAbsent &&
      !this.#hasSessionFailed &&
      !this.#isFirstDataOverdue
    );
  }

  /** Whether the process has stopped responding, or its first response is overdue. */
  get isUnresponsive(): boolean {
    return !this.#answers && (this.#isFirstDataOverdue || this.#lastDataAt !== null);
  }

  /** When data was last received. The value is kept after the connection breaks. */
  get lastDataAt(): Millis | null {
    return this.#lastDataAt;
  }

  /** Notes that the same process has responded on another socket, which postpones the next `echo`. */
  noteProcessResponded(): void {
    if (this.#answers) this.#noteActivity();
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#answers = false;
    this.#stopTimer();
    this.#session?.close();
    this.#session = null;
  }

  /** Opens the socket and starts a session on it. All incoming data passes through `#onText` first. */
  #open(): void {
    const { sockets, socketPath, name } = this.options;
    const stream = sockets.open(socketPath);
    stream.onListening(() => this.#startFirstDataTimeout());
    stream.onAbsent(() => {
      this.#isProcessAbsent = true;
      this.options.onChange();
    });
    const monitoredStream = {
      ...stream,
      onText: (listener: (text: string) => void) => stream.onText((text) => this.#onText(text, listener)),
    };
    const session = new JsonRpcSession(name, monitoredStream, sockets.timers);
    this.#session = session;
    session.onClose(() => this.#onSessionEnd());
    this.options.onSessionOpened(session);
  }

  /** Starts the timeout for the first data, once a process listens on the socket. */
  #startFirstDataTimeout(): void {
    const { inactivityProbe, sockets, onChange } = this.options;
    if (inactivityProbe === null || !this.asking) return;
    const markOverdue = () => {
      this.#isFirstDataOverdue = true;
      onChange();
    };
    this.#setTimer(firstDataTimeoutMs * sockets.timeoutFactor, markOverdue, sockets.timers);
  }

  /** Counts any incoming data as a response, and passes the data on to the session's `listener`. */
  #onText(text: string, listener: (text: string) => void): void {
    const startsResponding = !this.#answers;
    this.#noteActivity();
    this.#answers = true;
    this.#isProcessAbsent = false;
    this.#reconnectDelayMs = backoffMs.initial;
    if (startsResponding) this.#scheduleProbe();
    this.options.onData?.();
    listener(text);
    if (startsResponding) this.options.onChange();
  }

  #noteActivity(): void {
    const isEchoResponse = this.#isEchoPending;
    this.#lastDataAt = this.options.now();
    this.#isEchoPending = false;
    if (isEchoResponse) this.#scheduleProbe();
  }

  /**
   * Waits until the process has been idle for long enough, then sends an `echo` and starts its timeout.
   */
  #scheduleProbe(): void {
    const { inactivityProbe, now, sockets } = this.options;
    if (inactivityProbe === null || this.#isClosed) return;
    const idleLeftMs = (this.#lastDataAt ?? now()) + inactivityProbe.idleMs - now();
    if (idleLeftMs > 0) return this.#setTimer(idleLeftMs, () => this.#scheduleProbe(), sockets.pace);
    this.#isEchoPending = true;
    // Any data counts as a response, so the result of this call does not matter, and its own timeout is long.
    this.#session?.call('echo', [], 600_000).catch(() => undefined);
    this.#setTimer(inactivityProbe.timeoutMs * sockets.timeoutFactor, () => this.#onProbeTimeout(), sockets.timers);
  }

  #onProbeTimeout(): void {
    // The request stays open: if the process resumes, it responds and counts as alive again.
    this.#answers = false;
    this.options.onChange();
  }

  /** Replaces the connection's only timer. */
  #setTimer(ms: number, run: () => void, timers = nodeTimers): void {
    this.#stopTimer();
    this.#stopTimer = timers.after(ms, run);
  }

  #onSessionEnd(): void {
    this.#session = null;
    if (this.#isClosed) return;
    this.#hasSessionFailed = true;
    this.#answers = false;
    this.#isEchoPending = false;
    this.#setTimer(this.#reconnectDelayMs, () => this.#open());
    this.#reconnectDelayMs = Math.min(this.#reconnectDelayMs * 2, backoffMs.max);
    this.options.onChange();
  }
}
