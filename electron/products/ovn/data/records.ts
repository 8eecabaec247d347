import { createHash } from 'node:crypto';

/**
 * The error for an OVSDB database file that cannot be parsed. Its message completes a sentence that begins with the
 * file's name, e.g. `is truncated: …`.
 */
export class UnreadableFile extends Error {
  constructor(
    message: string,
    readonly fix?: string,
  ) {
    super(message);
  }
}

const headerPattern = /^OVSDB (JSON|CLUSTER) (\d{1,15}) ([0-9a-f]{40})$/;
/** The maximum length of a record header. */
const maxHeaderBytes = 128;

/** The advice shown with a damaged file: how to get a valid one. */
export const northboundBackupAdvice =
  'Make a backup on the real site: `ovsdb-client backup unix:/var/run/ovn/ovnnb_db.sock > nb.db`';

const sha1 = (bytes: Uint8Array | string) => createHash('sha1').update(bytes).digest('hex');

/** Whether a database file belongs to a clustered (Raft) server. */
export const isClusteredFile = (file: Buffer): boolean => file.toString('latin1', 0, 14) === 'OVSDB CLUSTER ';

/**
 * Yields the parsed records of a database file. Each has the line `OVSDB JSON LENGTH SHA1` or
 * `OVSDB CLUSTER LENGTH SHA1` before its JSON (ovsdb(5)). A bad record is an error here. OVSDB itself drops it and all
 * later ones, which would silently load an older state of the network.
 * @throws UnreadableFile
 */
export function* parseOvsdbRecords(file: Buffer): Generator<unknown> {
  if (file.length === 0) throw new UnreadableFile('is empty', northboundBackupAdvice);
  if (!isClusteredFile(file) && file.toString('latin1', 0, 11) !== 'OVSDB JSON ')
    throw new UnreadableFile('is not an OVSDB database file or backup', northboundBackupAdvice);
  for (let offset = 0, recordNumber = 1; offset < file.length; recordNumber++) {
    const recordError = (how: string, why: string) =>
      new UnreadableFile(`is ${how}: record ${recordNumber}, at byte ${offset}, ${why}`, northboundBackupAdvice);
    const headerLength = file.subarray(offset, offset + maxHeaderBytes).indexOf('\n');
    if (headerLength === -1 && file.length - offset < maxHeaderBytes)
      throw recordError('truncated', 'ends in its header');
    const header = headerLength === -1 ? '' : file.toString('latin1', offset, offset + headerLength);
    const [, , length, hash] = headerPattern.exec(header) ?? [];
    if (length === undefined) throw recordError('damaged', 'has no valid header');
    const bodyStart = offset + headerLength + 1;
    const body = file.subarray(bodyStart, bodyStart + Number(length));
    if (body.length < Number(length)) throw recordError('truncated', `has ${body.length} of its ${length} bytes`);
    if (sha1(body) !== hash) throw recordError('damaged', 'does not match its checksum');
    let record: unknown;
    try {
      record = JSON.parse(body.toString());
    } catch {
      throw recordError('damaged', 'is not JSON');
    }
    yield record;
    offset += headerLength + 1 + body.length;
  }
}

/** Serialises one record of a standalone database file, with its header. */
export function formatOvsdbRecord(record: unknown): string {
  const body = `${JSON.stringify(record)}\n`;
  return `OVSDB JSON ${Buffer.byteLength(body)} ${sha1(body)}\n${body}`;
}
