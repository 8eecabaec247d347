import type { Message, PacketRow } from '../../../../shared/model/capture.ts';
import type { KnownPort, MessageReader } from '../../../core/recipes/known-port.ts';
import type { Tcp } from './headers.ts';
import { TcpStream, type Piece } from './tcp-stream.ts';

/** The packet with the end of a message. */
export interface Origin extends Omit<PacketRow, 'bytes' | 'text'> {
  readonly ports: readonly [from: number, to: number];
}

/** A message with what TCP tells about it, which changes with later packets. */
export interface SeenMessage {
  readonly message: Message;
  readonly origin: Origin;
  /** When it was last sent again. */
  resentMicros: number | null;
  ackedMicros: number | null;
}

/** Messages that wait for their acknowledgement. A filter can hide all acknowledgements. */
const mostUnacked = 256;
/** A segment that is further than this from the last one belongs to another connection between the same ports. */
const farthest = 2 ** 28;

/** One direction of a TCP connection, and the messages in it. */
export class TcpFlow {
  readonly #stream: TcpStream<Origin>;
  #reader: MessageReader | null = null;
  #unacked: { readonly end: number; readonly seen: SeenMessage }[] = [];
  #end = 0;
  #isTls = false;

  constructor(
    first: Tcp,
    private readonly known: KnownPort | undefined,
  ) {
    this.#stream = new TcpStream(dataSeq(first));
  }

  /** Whether a segment has begun like a record of TLS. */
  get isTls(): boolean {
    return this.#isTls;
  }

  /** False if this segment is of a new connection. */
  owns(tcp: Tcp): boolean {
    if (tcp.flag === 'SYN') return dataSeq(tcp) === this.#stream.firstSeq;
    return tcp.flag === 'RST' || Math.abs(this.#stream.positionOf(tcp.seq) - this.#end) < farthest;
  }

  /** Takes a segment of this direction. */
  send(tcp: Tcp, origin: Origin): { readonly isRepeat: boolean; readonly messages: readonly SeenMessage[] } {
    const { payload } = tcp;
    const seq = dataSeq(tcp);
    if (payload.length === 0 || tcp.flag === 'RST') return { isRepeat: false, messages: [] };
    const isRepeat = this.#stream.has(seq);
    const start = this.#stream.positionOf(seq);
    this.#end = start + payload.length;
    this.#isTls ||= beginsTlsRecord(payload);
    if (isRepeat)
      for (const { end, seen } of this.#unacked) if (start < end && end <= this.#end) seen.resentMicros = origin.micros;
    return { isRepeat, messages: this.#read(this.#stream.push(seq, payload, origin)) };
  }

  /** Takes an acknowledgement from the other direction. Returns the messages that had waited behind a gap. */
  acknowledge(ack: number, micros: number): readonly SeenMessage[] {
    const messages = this.#read(this.#stream.acknowledge(ack));
    const acked = this.#stream.positionOf(ack);
    for (const { end, seen } of this.#unacked) if (end <= acked) seen.ackedMicros = micros;
    this.#unacked = this.#unacked.filter(({ end }) => end > acked);
    return messages;
  }

  #read(pieces: readonly Piece<Origin>[]): readonly SeenMessage[] {
    const open = this.known?.messages;
    if (open === undefined || this.#isTls) return [];
    return pieces.flatMap(({ bytes, end, followsGap, tag: origin }) => {
      if (this.#reader === null || followsGap) this.#reader = open();
      return this.#reader.push(bytes).map((message) => {
        const seen = { message, origin, resentMicros: null, ackedMicros: null };
        if (this.#unacked.push({ end, seen }) > mostUnacked) this.#unacked.shift();
        return seen;
      });
    });
  }
}

/** SYN counts as a byte before the data. */
const dataSeq = ({ seq, flag }: Tcp) => (flag === 'SYN' ? (seq + 1) >>> 0 : seq);

/** A type from 20 to 23, a version from 3.1 to 3.3, and a possible length (RFC 8446, section 5). */
function beginsTlsRecord(payload: Buffer): boolean {
  const [type = 0, major, minor = 0] = payload;
  const isHeader = payload.length >= 5 && type >= 20 && type <= 23 && major === 3 && minor >= 1 && minor <= 3;
  return isHeader && payload.readUInt16BE(3) <= 2 ** 14 + 2048;
}
