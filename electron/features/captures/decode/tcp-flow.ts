import type { ProtocolMessage, PacketRow } from '../../../../shared/model/capture.ts';
import type { KnownPort, MessageReader } from '../../../core/recipes/known-port.ts';
import type { TcpSegment } from './headers.ts';
import { TcpStream, type StreamChunk } from './tcp-stream.ts';

/** The packet that contained the end of a protocol message. */
export interface MessageOrigin extends Omit<PacketRow, 'bytes' | 'text'> {
  readonly ports: readonly [from: number, to: number];
}

/** A protocol message in a capture, with its retransmission and acknowledgement times, which later packets update. */
export interface CapturedMessage {
  readonly message: ProtocolMessage;
  readonly origin: MessageOrigin;
  /** When the message was last retransmitted, or null. */
  resentMicros: number | null;
  ackedMicros: number | null;
}

/**
 * The maximum number of messages that wait for their acknowledgement. A capture filter can hide all acknowledgements.
 */
const maxUnackedMessages = 256;
/** A segment that is further than this from the last one belongs to another connection between the same ports. */
const maxSequenceDistanceBytes = 2 ** 28;

/**
 * One direction of a captured TCP connection. It reassembles the stream, parses the protocol messages in it, and tracks
 * their retransmissions and acknowledgements. A position is a byte offset in the stream, which does not wrap around as
 * a sequence number does. A gap is a range of bytes that the capture has not seen.
 */
export class TcpFlow {
  readonly #stream: TcpStream<MessageOrigin>;
  #reader: MessageReader | null = null;
  /** The messages that wait for their acknowledgement. `end` is the stream position after a message's last segment. */
  #unacked: { readonly end: number; readonly seen: CapturedMessage }[] = [];
  #lastSegmentEnd = 0;
  #isTls = false;

  constructor(
    first: TcpSegment,
    private readonly knownPort: KnownPort | undefined,
  ) {
    this.#stream = new TcpStream(dataSeq(first));
  }

  /** Whether any segment began like a TLS record. */
  get isTls(): boolean {
    return this.#isTls;
  }

  /** Whether a segment belongs to this connection, and not to a new one between the same ports. */
  owns(tcp: TcpSegment): boolean {
    if (tcp.flag === 'SYN') return dataSeq(tcp) === this.#stream.firstSeq;
    // A reset can carry any sequence number.
    return (
      tcp.flag === 'RST' || Math.abs(this.#stream.toPosition(tcp.seq) - this.#lastSegmentEnd) < maxSequenceDistanceBytes
    );
  }

  /**
   * Processes a segment in this direction. Returns whether it is a retransmission, and the messages that it completes.
   */
  send(
    tcp: TcpSegment,
    origin: MessageOrigin,
  ): { readonly isRepeat: boolean; readonly messages: readonly CapturedMessage[] } {
    const { payload } = tcp;
    const seq = dataSeq(tcp);
    if (payload.length === 0 || tcp.flag === 'RST') return { isRepeat: false, messages: [] };
    const isRepeat = this.#stream.has(seq);
    const start = this.#stream.toPosition(seq);
    this.#lastSegmentEnd = start + payload.length;
    this.#isTls ||= beginsTlsRecord(payload);
    // Mark the unacknowledged messages that end within the retransmitted segment.
    if (isRepeat)
      for (const { end, seen } of this.#unacked)
        if (start < end && end <= this.#lastSegmentEnd) seen.resentMicros = origin.micros;
    return { isRepeat, messages: this.#parseMessages(this.#stream.push(seq, payload, origin)) };
  }

  /** Processes an acknowledgement from the other direction. Returns the messages that had waited behind a gap. */
  acknowledge(ack: number, micros: number): readonly CapturedMessage[] {
    const messages = this.#parseMessages(this.#stream.acknowledge(ack));
    const ackedPosition = this.#stream.toPosition(ack);
    for (const { end, seen } of this.#unacked) if (end <= ackedPosition) seen.ackedMicros = micros;
    this.#unacked = this.#unacked.filter(({ end }) => end > ackedPosition);
    return messages;
  }

  /**
   * Parses chunks with the port's parser, if any, and records the messages as unacknowledged. A gap resets the parser.
   */
  #parseMessages(chunks: readonly StreamChunk<MessageOrigin>[]): readonly CapturedMessage[] {
    const createReader = this.knownPort?.createMessageReader;
    if (createReader === undefined || this.#isTls) return [];
    return chunks.flatMap(({ bytes, end, followsGap, tag: origin }) => {
      if (this.#reader === null || followsGap) this.#reader = createReader();
      return this.#reader.push(bytes).map((message) => {
        const seen = { message, origin, resentMicros: null, ackedMicros: null };
        this.#unacked.push({ end, seen });
        if (this.#unacked.length > maxUnackedMessages) this.#unacked.shift();
        return seen;
      });
    });
  }
}

/** Returns the sequence number of a segment's first data byte. A SYN counts as one byte before the data. */
const dataSeq = ({ seq, flag }: TcpSegment) => (flag === 'SYN' ? (seq + 1) >>> 0 : seq);

/**
 * Whether the payload starts with a TLS record header: a type from 20 to 23, a version from 3.1 to 3.3, and a possible
 * length (RFC 8446, section 5).
 */
function beginsTlsRecord(payload: Buffer): boolean {
  const [type = 0, major, minor = 0] = payload;
  const isHeader = payload.length >= 5 && type >= 20 && type <= 23 && major === 3 && minor >= 1 && minor <= 3;
  const maxRecordBytes = 2 ** 14 + 2048;
  return isHeader && payload.readUInt16BE(3) <= maxRecordBytes;
}
