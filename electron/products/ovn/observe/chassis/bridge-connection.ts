import type { Duplex } from 'node:stream';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import {
  buildPortStatsRequest,
  decodeOpenFlow,
  encodeOpenFlow,
  isOlderOpenFlow,
  openFlowMessageType,
  buildPacketOut,
  parsePortStatsReply,
  type OpenFlowMessage,
  type ReceivedCounts,
} from './openflow.ts';
import { toWireError } from '../../../../../shared/errors.ts';

/** How long ovs-vswitchd may take to respond. */
const responseTimeoutMs = 3000;
const emptyBuffer = Buffer.alloc(0);
/** A range of EtherTypes that no protocol uses: 0xf000 to 0xfeff. */
const unassignedEtherTypes = { first: 0xf000, count: 0xf00 };

type FailedState = 'absent' | 'silent' | 'older';

/** A frame to send out of an OpenFlow port. */
export interface ProbeFrame {
  readonly port: number;
  readonly payloadBytes: number;
}

/** The operations on an Open vSwitch bridge that the tunnel probe needs. Neither call rejects. */
export interface ProbeBridge {
  /** Sends these frames, the largest first. @returns false if the bridge did not respond */
  sendFrames(frames: readonly ProbeFrame[]): Promise<boolean>;
  /** Returns what each of these ports has received, or null if the bridge did not respond. */
  readReceivedCounts(ports: readonly number[]): Promise<ReadonlyMap<number, ReceivedCounts> | null>;
}

/**
 * An OpenFlow connection to a bridge of a node, like the one that `ovs-ofctl` makes. After it breaks, the next call
 * reopens it. Each call ends with a barrier: a request that the bridge only answers after all earlier ones.
 */
export class BridgeConnection implements ProbeBridge {
  /**
   * The outcome of the last call. `absent`: nothing listens on the socket. `silent`: no response in time. `older`:
   * the bridge only allows older versions of OpenFlow. Null before the first call, and after `close`.
   */
  state: 'answers' | FailedState | null = null;
  #stream: Duplex | null = null;
  #nextTransactionId = 1;
  #isClosed = false;
  /** A counter, with a random start, from which the EtherType of the next frame is derived. */
  #etherTypeCounter = Math.floor(Math.random() * unassignedEtherTypes.count);
  /** The calls that await their barrier reply, by transaction id. */
  readonly #pendingCalls = new Map<
    number,
    { readonly replies: OpenFlowMessage[]; readonly finish: (answered: boolean) => void }
  >();

  /** @param socketPath the path of the bridge's management socket */
  constructor(
    private readonly sockets: NodeSockets,
    private readonly socketPath: string,
  ) {}

  /** A counter that increases with every call, so that callers can tell whether the bridge was used. */
  get callCount(): number {
    return this.#nextTransactionId;
  }

  async sendFrames(frames: readonly ProbeFrame[]): Promise<boolean> {
    const sizes = [...new Set(frames.map(({ payloadBytes }) => payloadBytes))].toSorted((a, b) => b - a);
    const requests = sizes.map((size) => {
      // A packet that matches a cached flow is counted up to half a second late. Each frame gets a different EtherType,
      // so that it matches no cached flow.
      const etherType = unassignedEtherTypes.first + (this.#etherTypeCounter++ % unassignedEtherTypes.count);
      const ports = frames.filter(({ payloadBytes }) => payloadBytes === size).map(({ port }) => port);
      return buildPacketOut(ports, etherType, size);
    });
    return (await this.#call(openFlowMessageType.packetOut, requests)) !== null;
  }

  async readReceivedCounts(ports: readonly number[]): Promise<ReadonlyMap<number, ReceivedCounts> | null> {
    const replies = await this.#call(openFlowMessageType.multipartRequest, ports.map(buildPortStatsRequest));
    if (replies === null) return null;
    const statsReplies = replies.filter(({ type }) => type === openFlowMessageType.multipartReply);
    return new Map(statsReplies.map(({ body }) => parsePortStatsReply(body)).filter((counter) => counter !== null));
  }

  close(): void {
    this.#isClosed = true;
    this.#disconnect(null);
  }

  /**
   * Sends requests followed by a barrier, whose reply comes after all of theirs.
   * @returns the replies, or null if the bridge did not respond
   */
  #call(type: number, bodies: readonly Buffer[]): Promise<readonly OpenFlowMessage[] | null> {
    if (this.#isClosed) return Promise.resolve(null);
    const stream = (this.#stream ??= this.#open());
    const id = this.#nextTransactionId++;
    return new Promise((resolve) => {
      const replies: OpenFlowMessage[] = [];
      const cancelTimer = this.sockets.timers.after(responseTimeoutMs * this.sockets.timeoutFactor, () =>
        this.#disconnect('silent'),
      );
      const finish = (answered: boolean) => {
        cancelTimer();
        this.#pendingCalls.delete(id);
        resolve(answered ? replies : null);
      };
      this.#pendingCalls.set(id, { replies, finish });
      const barrier = { type: openFlowMessageType.barrierRequest, id, body: emptyBuffer };
      stream.write(Buffer.concat([...bodies.map((body) => ({ type, id, body })), barrier].map(encodeOpenFlow)));
    });
  }

  /** Connects to the bridge and sends the greeting. When the stream ends or fails, all pending calls fail. */
  #open(): Duplex {
    const stream = this.sockets.stream(this.socketPath);
    let undecodedBytes: Buffer = emptyBuffer;
    stream.on('data', (bytes: Buffer) => {
      const { messages, rest } = decodeOpenFlow(Buffer.concat([undecodedBytes, bytes]));
      undecodedBytes = rest;
      for (const message of messages) this.#receive(stream, message);
    });
    const onStreamEnd = (state: FailedState) => {
      if (this.#stream === stream) this.#disconnect(state);
    };
    stream.prependOnceListener('data', (greeting: Buffer) => isOlderOpenFlow(greeting) && onStreamEnd('older'));
    stream.on('error', (error) => onStreamEnd(toWireError(error).reason === 'no-listener' ? 'absent' : 'silent'));
    stream.on('end', () => onStreamEnd('silent'));
    stream.write(encodeOpenFlow({ type: openFlowMessageType.hello, id: 0, body: emptyBuffer }));
    return stream;
  }

  /** Responds to an echo request, completes a call at its barrier reply, and collects any other reply for its call. */
  #receive(stream: Duplex, message: OpenFlowMessage): void {
    if (message.type === openFlowMessageType.echoRequest)
      stream.write(encodeOpenFlow({ ...message, type: openFlowMessageType.echoReply }));
    else if (message.type === openFlowMessageType.barrierReply) {
      this.state = 'answers';
      this.#pendingCalls.get(message.id)?.finish(/* answered */ true);
    } else if (message.type !== openFlowMessageType.hello) this.#pendingCalls.get(message.id)?.replies.push(message);
  }

  #disconnect(state: FailedState | null): void {
    this.state = state;
    this.#stream?.destroy();
    this.#stream = null;
    for (const { finish } of [...this.#pendingCalls.values()]) finish(/* answered */ false);
  }
}
