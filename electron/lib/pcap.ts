import { LabError } from '../../shared/errors.ts';

/** A captured Ethernet frame. */
export interface Frame {
  /** Microseconds since 1970. */
  readonly micros: number;
  /** On the wire. `bytes` can be shorter. */
  readonly length: number;
  readonly bytes: Buffer;
}

/** Bytes before the first frame of a file, and before each frame. See pcap-savefile(5). */
export const pcapSizes = { header: 24, record: 16 } as const;
const magic = { micros: 0xa1b2c3d4, nanos: 0xa1b23c4d } as const;
const ethernet = 1;
/** The most that tcpdump keeps of a frame. */
const snapLength = 262_144;

/** The beginning of a file with Ethernet frames. */
export function pcapHeader(): Buffer {
  const header = Buffer.alloc(pcapSizes.header);
  header.writeUInt32LE(magic.micros, 0);
  header.writeUInt16LE(2, 4);
  header.writeUInt16LE(4, 6);
  header.writeUInt32LE(snapLength, 16);
  header.writeUInt32LE(ethernet, 20);
  return header;
}

/** Frames as they follow {@link pcapHeader}. */
export function pcapRecords(frames: readonly Frame[]): Buffer {
  return Buffer.concat(
    frames.flatMap(({ micros, length, bytes }) => {
      const record = Buffer.allocUnsafe(pcapSizes.record);
      record.writeUInt32LE(Math.floor(micros / 1e6), 0);
      record.writeUInt32LE(micros % 1e6, 4);
      record.writeUInt32LE(bytes.length, 8);
      record.writeUInt32LE(length, 12);
      return [record, bytes];
    }),
  );
}

/** Reads a pcap stream in either byte order, from pieces that can end anywhere. */
export class PcapReader {
  #rest: Buffer = Buffer.alloc(0);
  #format: { readonly isBig: boolean; readonly perMicro: number } | null = null;

  /** Whether the header was read. */
  get hasBegun(): boolean {
    return this.#format !== null;
  }

  /** The frames that end in this piece. @throws LabError 'source/unreadable' */
  push(piece: Uint8Array): readonly Frame[] {
    const all = Buffer.concat([this.#rest, piece]);
    let at = 0;
    if (this.#format === null && all.length >= pcapSizes.header) {
      this.#format = formatOf(all);
      at = pcapSizes.header;
    }
    const frames: Frame[] = [];
    while (this.#format !== null && all.length >= at + pcapSizes.record) {
      const { isBig, perMicro } = this.#format;
      const field = (index: number) => numberAt(all, at + 4 * index, isBig);
      const fraction = Math.floor(field(1) / perMicro);
      if (field(2) > snapLength || fraction >= 1e6) throw unreadable('a packet has an impossible length or time');
      const end = at + pcapSizes.record + field(2);
      if (all.length < end) break;
      frames.push({ micros: field(0) * 1e6 + fraction, length: field(3), bytes: all.subarray(end - field(2), end) });
      at = end;
    }
    this.#rest = all.subarray(at);
    return frames;
  }
}

const numberAt = (bytes: Buffer, at: number, isBig: boolean) =>
  isBig ? bytes.readUInt32BE(at) : bytes.readUInt32LE(at);

function formatOf(header: Buffer): { isBig: boolean; perMicro: number } {
  const isBig = header[0] === 0xa1;
  const found = numberAt(header, 0, isBig);
  if (found !== magic.micros && found !== magic.nanos) throw unreadable('it is not in the format pcap');
  if (numberAt(header, 20, isBig) !== ethernet) throw unreadable('its frames are not Ethernet');
  return { isBig, perMicro: found === magic.nanos ? 1000 : 1 };
}

const unreadable = (why: string) => new LabError('source/unreadable', `The capture cannot be read: ${why}.`);
