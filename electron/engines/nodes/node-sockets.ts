import type { Duplex } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { TextStream, Timers } from '../../../shared/ovsdb/session.ts';
import type { AttachedProcess, NodeAccess } from '../node-access.ts';
import { FrameReader, encodeFrame } from '../commands/frames.ts';
import { buildNodeProgramCommand } from '../commands/program.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import { createSocketStream, type SocketInput, type SocketListener } from './byte-stream.ts';
import { NodeClock } from './node-clock.ts';
import { fullPace, type Pace } from '../../lib/pace.ts';

/** A connection to a Unix socket in a node. */
export interface NodeSocket extends TextStream {
  /**
   * Fires when a process listens on the path. If a response is missing after that, the process is to blame, and not the
   * engine or the relay.
   */
  onListening(listener: () => void): void;
  /** Fires if nothing listens on the path yet. The relay retries until something does. */
  onAbsent(listener: () => void): void;
  /**
   * Registers a listener for each text. `arrivedAt` is when the text arrived in the node; only `peer:` paths provide
   * it.
   */
  onText(listener: (text: string, arrivedAt?: Millis | null) => void): void;
}

/**
 * A request that the relay in a node sends by itself if this process dies, so that the node is not left in a temporary
 * state. None of its strings may contain a newline.
 */
export interface RequestOnDisconnect {
  readonly requestText: string;
  /**
   * The `peer:` paths to which the request is sent in turn, until a response contains `successText` but not
   * `errorText`.
   */
  readonly paths: readonly string[];
  readonly successText: string;
  readonly errorText: string;
}

/** How an observer learns about the channel to a node. */
export interface ChannelListener {
  /** Called when the node falls silent or its relay breaks, and when it is heard again. */
  readonly onSilenceChange: () => void;
  /** Called when a new relay runs in place of a broken one, whose connections are closed afterwards. */
  readonly onReconnected: () => void;
}

const newlineByte = 10;

/** The types of frames. `hello`, `ping` and `requestOnDisconnect` belong to no connection. */
const frameType = {
  hello: 'H',
  ping: 'P',
  open: 'O',
  listening: 'L',
  absent: 'A',
  data: 'D',
  timestampedData: 'T',
  close: 'C',
  requestOnDisconnect: 'W',
} as const;
type FrameType = (typeof frameType)[keyof typeof frameType];
const noConnectionId = 0;

/** How long the relay has to send its hello frame. The relay waits equally long for the reply. */
const helloTimeoutMs = 15_000;
/** The pause before an observer's relay is started again. A relay that ends usually does because its node has. */
const restartDelayMs = 500;

/**
 * Gives access to the sockets in one node. All connections are multiplexed over one relay program in the node,
 * `resources/node-programs/relay.pl`. The relay starts with the first connection, and exits on `close`. Both sides send
 * frames: a one-letter type, the id of a connection, and a payload. The relay's first frame is a hello. If the relay
 * exits, all connections close, and the next connection starts a new relay. For an observer, that would look like a
 * failure of the servers. So its connections only fall silent, until a new relay runs or the node is known to be down.
 * A path is a Unix socket, or has a prefix that `relay.pl` documents, such as `tcp:`, `file:` or `peer:`. Data from a
 * `peer:` path carries the time at which it arrived in the node.
 */
export class NodeSockets {
  readonly #connections = new Map<number, SocketListener>();
  #nextId = 1;
  #relay: AttachedProcess | null = null;
  #isStartingRelay = false;
  #isClosed = false;
  #encodedRequestOnDisconnect = '';
  #stopWaitingForHello: () => void = () => {};
  /**
   * The offset that converts the node's uptime into this process's clock. Transit delay only ever increases a measured
   * offset, so the smallest one seen is the best estimate.
   */
  #clockOffsetMs = Number.POSITIVE_INFINITY;

  /** The factor by which timeouts are scaled for this node (`FoundNode.timeoutFactor`). */
  timeoutFactor = 1;

  /** Measures the timeouts of an observer's requests. Null for any other user, to whom silence is a failure. */
  readonly clock: NodeClock | null;
  /** The timers for the timeouts of requests. */
  readonly timers: Timers;
  /** What closes each connection whose relay has broken. */
  #closeOrphans: (() => void)[] = [];
  #cancelRestart: (() => void) | null = null;

  /**
   * @param observer is given if the sockets serve an observer
   * @param pace schedules the routine polls that use these sockets
   */
  constructor(
    private readonly engine: Pick<NodeAccess, 'attach'>,
    private readonly nodeId: string,
    private readonly observer?: ChannelListener,
    readonly pace: Pace = fullPace,
  ) {
    const sendPing = () => (this.#relay === null ? this.#requestRelay() : this.#send(frameType.ping));
    const getTimeoutFactor = () => this.timeoutFactor;
    this.clock = observer ? new NodeClock({ sendPing, getTimeoutFactor, onChange: observer.onSilenceChange }) : null;
    this.timers = this.clock ?? nodeTimers;
  }

  /** Whether what the connections report is out of date, because the node is silent or its relay has broken. */
  get isCutOff(): boolean {
    return this.clock?.silentSince != null || this.#closeOrphans.length > 0;
  }

  /** Takes the engine's word on whether the node is paused or stopped. If so, nothing waits for a relay any longer. */
  setDown(isDown: boolean): void {
    this.clock?.setDown(isDown);
    if (isDown && this.#relay === null) this.#failWaiting('the node is not running');
  }

  /** Opens a text connection to a socket. If nothing listens yet, writes are buffered and sent later. */
  open(path: string): NodeSocket {
    const encoder = new TextEncoder();
    const decoder = new TextDecoder();
    let closeReason: string | null = null;
    let onText: (text: string, arrivedAt?: Millis | null) => void = () => {};
    let onListening = () => {};
    let onAbsent = () => {};
    const closeListeners: ((reason: string) => void)[] = [];
    const input = this.#connect(path, {
      onData: (bytes, arrivedAt) => onText(decoder.decode(bytes, { stream: true }), arrivedAt),
      onListening: () => onListening(),
      onNoListener: () => onAbsent(),
      close: (reason) => {
        closeReason = reason;
        for (const listener of closeListeners.splice(0)) listener(reason);
      },
    });
    return {
      write: (text) => input.write(encoder.encode(text)),
      onText: (listener) => (onText = listener),
      onListening: (listener) => (onListening = listener),
      onAbsent: (listener) => (onAbsent = listener),
      onClose: (listener) => {
        if (closeReason === null) closeListeners.push(listener);
        else listener(closeReason);
      },
      close: () => input.close(),
    };
  }

  /**
   * Opens a socket as a Node.js stream, for `http`, `tls` and `ws`.
   * @param path the path of a Unix socket, `tcp:ADDRESS:PORT` with an address of the node itself, or `file:PATH`
   * @param onArrival called before each chunk, with the time at which it arrived in the node if the path provides that
   * @returns a stream that fails with LabError 'source/silent' if nothing listens or the connection breaks
   */
  stream(path: string, onArrival: (arrivedAt: Millis | null) => void = () => {}): Duplex {
    return createSocketStream(path, (listener) =>
      this.#connect(path, {
        ...listener,
        onData: (bytes, arrivedAt) => {
          onArrival(arrivedAt);
          listener.onData(bytes, arrivedAt);
        },
      }),
    );
  }

  /** Sets the request that the relay sends if this process exits without calling {@link close}. Null clears it. */
  setRequestOnDisconnect(request: RequestOnDisconnect | null): void {
    this.#encodedRequestOnDisconnect =
      request === null
        ? ''
        : [request.requestText, request.successText, request.errorText, ...request.paths].join('\n');
    this.#sendRequestOnDisconnect();
  }

  /**
   * Receives all data from a path, with the time at which it arrived in the node.
   * @returns a function that stops listening
   */
  listen(path: string, onBytes: (bytes: Uint8Array, arrivedAt: Millis | null) => void): () => void {
    const input = this.#connect(path, { onData: onBytes, onNoListener: () => undefined, close: () => undefined });
    return () => input.close();
  }

  /** Closes all connections, and stops the relay by closing its stdin. In a paused node, the relay exits later. */
  close(): void {
    this.#isClosed = true;
    this.#stopWaitingForHello();
    if (this.#encodedRequestOnDisconnect !== '') this.setRequestOnDisconnect(null);
    this.#relay?.endInput();
    for (const connection of [...this.#connections.values()]) connection.close('closed');
    this.#cancelRestart?.();
    this.clock?.setDown(true);
  }

  /** Registers a connection, and opens it once the relay runs. Writes are buffered until then. */
  #connect(path: string, listener: SocketListener): SocketInput {
    const id = this.#nextId++;
    let isClosed = false;
    const end = (reason: string) => {
      if (isClosed) return;
      isClosed = true;
      this.#connections.delete(id);
      listener.close(reason);
    };
    this.#connections.set(id, { ...listener, close: end });
    /** Data that was written before the connection was opened in the relay. */
    let unsent: Uint8Array[] = [];
    let isOpenInRelay = false;
    this.#whenRelayReady(() => {
      if (isClosed) return;
      this.#send(frameType.open, id, new TextEncoder().encode(path));
      for (const bytes of unsent) this.#send(frameType.data, id, bytes);
      unsent = [];
      isOpenInRelay = true;
    }, end);
    return {
      write: (bytes) => {
        if (isClosed) return;
        if (isOpenInRelay) this.#send(frameType.data, id, bytes);
        else unsent.push(bytes);
      },
      close: () => {
        if (!isClosed && isOpenInRelay) this.#send(frameType.close, id);
        end('closed');
      },
    };
  }

  readonly #waitingForRelay: { run: () => void; fail: (reason: string) => void }[] = [];

  #whenRelayReady(run: () => void, fail: (reason: string) => void): void {
    if (this.#relay !== null) {
      run();
      return;
    }
    this.#waitingForRelay.push({ run, fail });
    this.#requestRelay();
  }

  #requestRelay(): void {
    if (this.#relay === null && !this.#isStartingRelay && this.#cancelRestart === null) void this.#startRelay();
  }

  #failWaiting(reason: string): void {
    for (const close of this.#closeOrphans.splice(0)) close();
    for (const { fail } of this.#waitingForRelay.splice(0)) fail(reason);
  }

  /** Fails what waits for the relay, or for an observer tries again. */
  #handleMissingRelay(reason: string): void {
    if (this.clock === null || this.clock.isDown) return this.#failWaiting(reason);
    this.#cancelRestart ??= nodeTimers.after(restartDelayMs, () => {
      this.#cancelRestart = null;
      if (this.clock?.isDown === true) this.#failWaiting(reason);
      else this.#requestRelay();
    });
    if (this.clock.unansweredPingCount === 0) void this.clock.waitForContact();
  }

  /** Starts the relay, sets the deadline for its hello, and opens the waiting connections. On failure, closes them. */
  async #startRelay(): Promise<void> {
    this.#isStartingRelay = true;
    try {
      const attached = await this.engine.attach(this.nodeId, buildNodeProgramCommand('relay'), { tty: false });
      if (this.#isClosed) {
        attached.endInput();
        return;
      }
      this.#relay = attached;
      const timeoutMs = helloTimeoutMs * this.timeoutFactor;
      const timeoutMessage = `the relay has not responded within ${timeoutMs / 1000} s`;
      this.#stopWaitingForHello = nodeTimers.after(timeoutMs, () => this.#handleStartFailure(timeoutMessage));
      const reader = new FrameReader((type, id, bytes) => this.#handleFrame(type, id, bytes));
      if (this.#encodedRequestOnDisconnect !== '') this.#sendRequestOnDisconnect();
      let stderrTail = '';
      const decoder = new TextDecoder();
      attached.onStderr((bytes) => (stderrTail = (stderrTail + decoder.decode(bytes)).slice(-500)));
      attached.onData((bytes) => {
        const unexpectedText = reader.feed(bytes);
        if (unexpectedText !== null) this.#handleStartFailure(unexpectedText);
      });
      attached.onEnd((code) =>
        this.#handleRelayExit(attached, stderrTail.trim() || `the relay ended (${code ?? 'node gone'})`),
      );
      for (const { run } of this.#waitingForRelay.splice(0)) run();
      for (let count = this.clock?.unansweredPingCount ?? 0; count > 0; count--) this.#send(frameType.ping);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#handleMissingRelay(error.message);
    } finally {
      this.#isStartingRelay = false;
    }
  }

  /** Closes all connections with the reason. Does nothing if `attached` is no longer the current relay. */
  #handleRelayExit(attached: AttachedProcess, reason: string): void {
    if (this.#relay !== attached) return;
    this.#relay = null;
    this.#stopWaitingForHello();
    this.#closeOrphans = [...this.#connections.values()].map((connection) => () => connection.close(reason));
    this.#handleMissingRelay(reason);
    this.clock?.handleBreak();
    if (this.isCutOff) this.observer?.onSilenceChange();
  }

  #sendRequestOnDisconnect(): void {
    const bytes = new TextEncoder().encode(this.#encodedRequestOnDisconnect);
    this.#send(frameType.requestOnDisconnect, noConnectionId, bytes);
  }

  #send(type: FrameType, id = noConnectionId, bytes?: Uint8Array): void {
    this.#relay?.write(encodeFrame(type, id, bytes));
  }

  /** Delivers timestamped data, whose first line is the node's uptime in milliseconds. */
  #deliverTimestampedData(connection: SocketListener, bytes: Uint8Array): void {
    const newlineIndex = bytes.indexOf(newlineByte);
    const uptimeMs = Number(new TextDecoder().decode(bytes.subarray(0, newlineIndex)));
    this.#clockOffsetMs = Math.min(this.#clockOffsetMs, Date.now() - uptimeMs);
    connection.onData(bytes.subarray(newlineIndex + 1), uptimeMs + this.#clockOffsetMs);
  }

  /**
   * Handles a relay that sent no valid frame. If the engine cannot start the relay, it prints the reason instead of
   * frames, e.g. `OCI runtime exec failed`.
   */
  #handleStartFailure(reason: string): void {
    const attached = this.#relay;
    if (attached === null) return;
    attached.endInput();
    this.#handleRelayExit(attached, reason.trim());
  }

  #handleHello(): void {
    // The reply shows the relay that its stdin works.
    this.#send(frameType.hello);
    const orphans = this.#closeOrphans.splice(0);
    if (orphans.length > 0) this.observer?.onReconnected();
    for (const close of orphans) close();
  }

  /**
   * Handles a frame from the relay. A frame of any other type than these closes its connection, with the payload as the
   * reason.
   */
  #handleFrame(type: string, id: number, bytes: Uint8Array): void {
    this.#stopWaitingForHello();
    if (type === frameType.hello) return this.#handleHello();
    if (type === frameType.ping) return this.clock?.handlePong();
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    if (type === frameType.data) connection.onData(bytes, null);
    else if (type === frameType.timestampedData) this.#deliverTimestampedData(connection, bytes);
    else if (type === frameType.listening) connection.onListening?.();
    else if (type === frameType.absent) connection.onNoListener();
    else connection.close(new TextDecoder().decode(bytes));
  }
}
