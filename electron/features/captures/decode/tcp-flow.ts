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
  /** When the message was last retransmitted, or null if it never was. */
  retransmittedAtMicros: number | null;
  ackedAtMicros: number | null;
}

/**
 * The maximum number of messages that wait for their acknowledgement. A capture filter can hide all acknowledgements.
 */
const maxUnackedMessages = 256;
/** A segment that is further than this from the last one belongs to another connection between the same ports. */
const maxSequenceDistanceBytes = 2 ** 28;

/**
 * One direction of a captured TCP connection. It reassembles the stream, parses the protocol messages in it, and tracks
 * their retransmissions and acknowledgements.
 * A *position* is a byte offset in the stream. Unlike a sequence number, it does not wrap around. A *gap* is a range of
 * bytes that the capture has missed.
 */
export class TcpFlow {
  readonly #stream: TcpStream<MessageOrigin>;
  #reader: MessageReader | null = null;
  /** The messages that wait for their acknowledgement, each with the stream position after its last segment. */
  #unackedMessages: { readonly endPosition: number; readonly captured: CapturedMessage }[] = [];
  #lastSegmentEnd = 0;
  #isTls = false;

  constructor(
    firstSegment: TcpSegment,
    private readonly knownPort: KnownPort | undefined,
  ) {
    this.#stream = new TcpStream(getDataSeq(firstSegment));
  }

  /** Whether any segment began like a TLS record. */
  get isTls(): boolean {
    return this.#isTls;
  }

  /** Whether a segment belongs to this connection, and not to a new one between the same ports. */
  isSameConnection(segment: TcpSegment): boolean {
    if (segment.flag === 'SYN') return getDataSeq(segment) === this.#stream.firstSeq;
    // A reset can carry any sequence number.
    return (
      segment.flag === 'RST' ||
      Math.abs(this.#stream.toPosition(segment.seq) - this.#lastSegmentEnd) < maxSequenceDistanceBytes
    );
  }

  /**
   * Processes a segment in this direction. Returns whether it is a retransmission, and the messages that it completes.
   */
  pushSegment(
    segment: TcpSegment,
    origin: MessageOrigin,
  ): { readonly isRetransmission: boolean; readonly messages: readonly CapturedMessage[] } {
    const { payload } = segment;
    const seq = getDataSeq(segment);
    if (payload.length === 0 || segment.flag === 'RST') return { isRetransmission: false, messages: [] };
    const isRepeat = this.#stream.isAlreadySeen(seq);
    const start = this.#stream.toPosition(seq);
    this.#lastSegmentEnd = start + payload.length;
    this.#isTls ||= beginsTlsRecord(payload);
    // Mark the unacknowledged messages that end within the retransmitted segment.
    if (isRepeat)
      for (const { endPosition, captured } of this.#unackedMessages)
        if (start < endPosition && endPosition <= this.#lastSegmentEnd) captured.retransmittedAtMicros = origin.micros;
    return { isRetransmission: isRepeat, messages: this.#parseMessages(this.#stream.push(seq, payload, origin)) };
  }

  /**
   * Processes an acknowledgement from the other direction. If it acknowledges bytes that the capture has missed,
   * returns the messages that were buffered behind that gap.
   */
  acknowledge(ack: number, micros: number): readonly CapturedMessage[] {
    const messages = this.#parseMessages(this.#stream.acknowledge(ack));
    const ackedPosition = this.#stream.toPosition(ack);
    for (const { endPosition, captured } of this.#unackedMessages)
      if (endPosition <= ackedPosition) captured.ackedAtMicros = micros;
    this.#unackedMessages = this.#unackedMessages.filter(({ endPosition }) => endPosition > ackedPosition);
    return messages;
  }

  /**
   * Parses chunks with the port's parser, if any, and records the messages as unacknowledged. A gap resets the parser.
   */
  #parseMessages(chunks: readonly StreamChunk<MessageOrigin>[]): readonly CapturedMessage[] {
    const createReader = this.knownPort?.createMessageReader;
    if (createReader === undefined || this.#isTls) return [];
    return chunks.flatMap(({ bytes, endPosition, followsGap, tag: origin }) => {
      if (this.#reader === null || followsGap) this.#reader = createReader();
      return this.#reader.push(bytes).map((message) => {
        const capturedMessage = { message, origin, retransmittedAtMicros: null, ackedAtMicros: null };
        this.#unackedMessages.push({ endPosition, captured: capturedMessage });
        if (this.#unackedMessages.length > maxUnackedMessages) this.#unackedMessages.shift();
        return capturedMessage;
      });
    });
  }
}

/** Returns the sequence number of a segment's first data byte. A SYN counts as one byte before the data. */
const getDataSeq = ({ seq, flag }: TcpSegment) => (flag === 'SYN' ? (seq + 1) >>> 0 : seq);

/**
 * Whether the payload starts with a TLS record header: a type from 20 to 23, a version from 3.1 to 3.3, and a possible
 * length (RFC 8446, section 5).
 */
function beginsTlsRecord(payload: Buffer): boolean {
  const [type = 0, major, minor = 0] = payload;
  const isKnownType = type >= 20 && type <= 23;
  const isKnownVersion = major === 3 && minor >= 1 && minor <= 3;
  const isHeader = payload.length >= 5 && isKnownType && isKnownVersion;
  const maxRecordBytes = 2 ** 14 + 2048;
  return isHeader && payload.readUInt16BE(3) <= maxRecordBytes;
}
