import { createReadStream } from 'node:fs';
import { maxUserFileBytes } from '../../../shared/model/checked-file.ts';
import { LabError, type ErrorReason } from '../../../shared/errors.ts';
import { decodeText, type PlainText } from './decode-text.ts';

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EISDIR: 'it is a folder',
  EACCES: 'you do not have permission to read it',
};

/**
 * Reads a user's text file, in any common encoding. All files that users pass to Quorate are read here or with
 * {@link decodeUserFile}.
 * @param what describes the file in errors, e.g. `the lab file`
 * @throws LabError 'input/invalid' if it cannot be read, is too large, or is empty
 */
export async function readTextFile(path: string, what: string, field?: string): Promise<PlainText> {
  const name = `${what} ${path}`;
  let bytes: Buffer;
  try {
    bytes = await readBytes(path, maxUserFileBytes);
  } catch (error) {
    throw createCannotReadError(name, error, field);
  }
  return decodeUserFile(bytes, name, field);
}

/**
 * Like {@link readTextFile}, for contents that are already in memory.
 * @param name describes the file in errors
 * @throws LabError 'input/invalid'
 */
export function decodeUserFile(bytes: Uint8Array, name: string, field?: string): PlainText {
  let decoded: PlainText;
  try {
    if (bytes.length > maxUserFileBytes) throw new Error(`it is larger than ${maxUserFileBytes / 1024} KiB`);
    decoded = decodeText(bytes);
  } catch (error) {
    throw createCannotReadError(name, error, field);
  }
  if (decoded.text.trim() === '') throw createCannotReadError(name, new Error('it is empty'), field, 'empty-file');
  return decoded;
}

/** Turns an error of `node:fs`, or another reason, into the error for a user's file that cannot be read. */
export function createCannotReadError(
  name: string,
  error: unknown,
  field: string | undefined,
  reason?: ErrorReason,
): LabError {
  const { code = '', message } = error as NodeJS.ErrnoException;
  return new LabError('input/invalid', `Cannot read ${name}: ${reasons[code] ?? message}.`, {
    cause: error,
    reason,
    ...(field === undefined ? {} : { field }),
  });
}

/** Reads a file, but stops one byte after the limit, because pipes and devices do not report their size. */
async function readBytes(path: string, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of createReadStream(path, { end: maxBytes })) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}
