import { crc32 } from 'node:zlib';

/**
 * Builds an uncompressed zip archive of executable files, given as contents by path (PKWARE's APPNOTE, section 4.3).
 * Node has no zip writer.
 */
export function buildZipArchive(files: Readonly<Record<string, string>>): Buffer {
  /** Encodes little-endian numbers, each given with its size in bytes. */
  const encodeNumbers = (...fields: (readonly [value: number, size: number])[]) =>
    Buffer.concat(
      fields.map(([value, size]) => {
        const bytes = Buffer.alloc(size);
        bytes.writeUIntLE(value, 0, size);
        return bytes;
      }),
    );
  let entries = Buffer.alloc(0);
  let directory = Buffer.alloc(0);
  for (const [path, text] of Object.entries(files)) {
    const [name, data] = [Buffer.from(path), Buffer.from(text)];
    const sharedHeaderFields = encodeNumbers(
      [10, 2],
      [0, 6],
      [33, 2],
      [crc32(data), 4],
      [data.length, 4],
      [data.length, 4],
      [name.length, 4],
    );
    const modeAndOffset = encodeNumbers([0, 6], [0, 2], [0o100755, 2], [entries.length, 4]);
    directory = Buffer.concat([
      directory,
      encodeNumbers([0x02014b50, 4], [0x031e, 2]),
      sharedHeaderFields,
      modeAndOffset,
      name,
    ]);
    entries = Buffer.concat([entries, encodeNumbers([0x04034b50, 4]), sharedHeaderFields, name, data]);
  }
  const count = Object.keys(files).length;
  const end = encodeNumbers(
    [0x06054b50, 4],
    [0, 4],
    [count, 2],
    [count, 2],
    [directory.length, 4],
    [entries.length, 6],
  );
  return Buffer.concat([entries, directory, end]);
}
