import { createHash } from 'node:crypto';

/** Why a file cannot be read, as the end of a sentence that begins with its name, e.g. `is truncated: …`. */
export class UnreadableFile extends Error {
  constructor(
    message: string,
    readonly fix?: string,
  ) {
    super(message);
  }
}

const header = /^OVSDB (JSON|CLUSTER) (\d{1,15}) ([0-9a-f]{40})$/;
/** Bytes. No header is longer. */
const headerLimit = 128;

/** How to get a good file. */
export const howToBackUp =
  'Make a backup on the real site: `ovsdb-client backup unix:/var/run/ovn/ovnnb_db.sock > nb.db`';

const sha1 = (bytes: Uint8Array | string) => createHash('sha1').update(bytes).digest('hex');

/** Whether a file is that of a Raft server. */
export const isClustered = (file: Buffer): boolean => file.toString('latin1', 0, 14) === 'OVSDB CLUSTER ';

/**
 * The records of a database file, each with the line `OVSDB JSON LENGTH SHA1` or `OVSDB CLUSTER LENGTH SHA1` before its
 * JSON (ovsdb(5)). OVSDB itself drops a bad record and all later ones, which would load an older network without a
 * word.
 * @throws UnreadableFile
 */
export function* recordsOf(file: Buffer): Generator<unknown> {
  if (file.length === 0) throw new UnreadableFile('is empty', howToBackUp);
  if (!isClustered(file) && file.toString('latin1', 0, 11) !== 'OVSDB JSON ')
    throw new UnreadableFile('is not an OVSDB database file or backup', howToBackUp);
  for (let at = 0, number = 1; at < file.length; number++) {
    const bad = (how: string, why: string) =>
      new UnreadableFile(`is ${how}: record ${number}, at byte ${at}, ${why}`, howToBackUp);
    const lineEnd = file.subarray(at, at + headerLimit).indexOf('\n');
    if (lineEnd === -1 && file.length - at < headerLimit) throw bad('truncated', 'ends in its header');
    const [, , length, hash] = header.exec(file.toString('latin1', at, at + Math.max(lineEnd, 0))) ?? [];
    if (length === undefined) throw bad('damaged', 'has no valid header');
    const body = file.subarray(at + lineEnd + 1, at + lineEnd + 1 + Number(length));
    if (body.length < Number(length)) throw bad('truncated', `has ${body.length} of its ${length} bytes`);
    if (sha1(body) !== hash) throw bad('damaged', 'does not match its checksum');
    let record: unknown;
    try {
      record = JSON.parse(body.toString());
    } catch {
      throw bad('damaged', 'is not JSON');
    }
    yield record;
    at += lineEnd + 1 + body.length;
  }
}

/** One record of a standalone file. */
export function recordText(record: unknown): string {
  const body = `${JSON.stringify(record)}\n`;
  return `OVSDB JSON ${Buffer.byteLength(body)} ${sha1(body)}\n${body}`;
}
