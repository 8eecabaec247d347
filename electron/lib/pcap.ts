import { LabError } from '../../shared/errors.ts';

/** A captured Ethernet frame. */
export interface CapturedFrame {
  readonly epochMicros: number;
  /** `bytes` is shorter than this if the frame was truncated. */
  readonly wireLength: number;
  readonly bytes: Buffer;
}

/** Sizes in bytes. Each frame is stored as a record: a header, then the frame. See pcap-savefile(5). */
export const pcapSizes = { fileHeader: 24, recordHeader: 16 } as const;
const magicNumbers = { micros: 0xa1b2c3d4, nanos: 0xa1b23c4d } as const;
const linkTypeEthernet = 1;
/** The most that tcpdump captures of one frame. */
const snapLengthBytes = 262_144;

/** Builds the header of a pcap file with Ethernet frames. */
export function buildPcapHeader(): Buffer {
  const header = Buffer.alloc(pcapSizes.fileHeader);
  header.writeUInt32LE(magicNumbers.micros, 0);
  // The format's version, 2.4.
  header.writeUInt16LE(2, 4);
  header.writeUInt16LE(4, 6);
  header.writeUInt32LE(snapLengthBytes, 16);
  header.writeUInt32LE(linkTypeEthernet, 20);
  return header;
}

/** Encodes frames as the pcap records that follow {@link buildPcapHeader}. */
export function buildPcapRecords(frames: readonly CapturedFrame[]): Buffer {
  return Buffer.concat(
    frames.flatMap(({ epochMicros, wireLength, bytes }) => {
      const recordHeader = Buffer.allocUnsafe(pcapSizes.recordHeader);
      recordHeader.writeUInt32LE(Math.floor(epochMicros / 1e6), 0);
      recordHeader.writeUInt32LE(epochMicros % 1e6, 4);
      recordHeader.writeUInt32LE(bytes.length, 8);
      recordHeader.writeUInt32LE(wireLength, 12);
      return [recordHeader, bytes];
    }),
  );
}

/** Parses a pcap stream in either byte order, from chunks that can end anywhere. */
export class PcapReader {
  #unparsed: Buffer = Buffer.alloc(0);
  /** Null until the file header is read. `unitsPerMicro` is 1000 if times are in nanoseconds, and otherwise 1. */
  #format: { readonly isBigEndian: boolean; readonly unitsPerMicro: number } | null = null;

  /** Whether the file header has been read. */
  get hasReadHeader(): boolean {
    return this.#format !== null;
  }

  /** Adds a chunk, and returns the frames that it completes. @throws LabError 'source/unreadable' */
  push(chunk: Uint8Array): readonly CapturedFrame[] {
    const buffer = Buffer.concat([this.#unparsed, chunk]);
    let offset = 0;
    if (this.#format === null && buffer.length >= pcapSizes.fileHeader) {
      this.#format = parseFileHeader(buffer);
      offset = pcapSizes.fileHeader;
    }
    const frames: CapturedFrame[] = [];
    while (this.#format !== null && buffer.length >= offset + pcapSizes.recordHeader) {
      const { isBigEndian, unitsPerMicro } = this.#format;
      const readRecordField = (index: number) => readUint32(buffer, offset + 4 * index, isBigEndian);
      const seconds = readRecordField(0);
      const fractionMicros = Math.floor(readRecordField(1) / unitsPerMicro);
      const capturedLength = readRecordField(2);
      const wireLength = readRecordField(3);
      if (capturedLength > snapLengthBytes || fractionMicros >= 1e6)
        throw createUnreadableError('a packet has an impossible length or time');
      const end = offset + pcapSizes.recordHeader + capturedLength;
      if (buffer.length < end) break;
      frames.push({
        epochMicros: seconds * 1e6 + fractionMicros,
        wireLength,
        bytes: buffer.subarray(end - capturedLength, end),
      });
      offset = end;
    }
    this.#unparsed = buffer.subarray(offset);
    return frames;
  }
}

const readUint32 = (bytes: Buffer, offset: number, isBigEndian: boolean) =>
  isBigEndian ? bytes.readUInt32BE(offset) : bytes.readUInt32LE(offset);

function parseFileHeader(header: Buffer): { isBigEndian: boolean; unitsPerMicro: number } {
  // Both magic numbers have 0xa1 as their most significant byte.
  const isBigEndian = header[0] === 0xa1;
  const magicNumber = readUint32(header, 0, isBigEndian);
  if (magicNumber !== magicNumbers.micros && magicNumber !== magicNumbers.nanos)
    throw createUnreadableError('it is not in the format pcap');
  if (readUint32(header, 20, isBigEndian) !== linkTypeEthernet)
    throw createUnreadableError('its frames are not Ethernet');
  return { isBigEndian, unitsPerMicro: magicNumber === magicNumbers.nanos ? 1000 : 1 };
}

const createUnreadableError = (why: string) => new LabError('source/unreadable', `The capture cannot be read: ${why}.`);
