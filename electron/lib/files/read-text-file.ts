import { createReadStream } from 'node:fs';
import { maxUserFileBytes } from '../../../shared/model/checked-file.ts';
import { LabError, type ErrorReason } from '../../../shared/errors.ts';
import { decodeText, type PlainText } from './decode-text.ts';

const messagesByErrno: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EISDIR: 'it is a folder',
  EACCES: 'you do not have permission to read it',
};

/**
 * Reads a user's text file, in any common encoding. All files that users pass to Quorate are read here or with
 * {@link decodeUserFile}.
 * @param fileKind for error messages, e.g. `the lab file`
 * @param field the input field that an error is attributed to
 * @throws LabError 'input/invalid' if the file cannot be read, is too large, or is empty
 */
export async function readTextFile(path: string, fileKind: string, field?: string): Promise<PlainText> {
  const fileLabel = `${fileKind} ${path}`;
  let bytes: Buffer;
  try {
    bytes = await readBytes(path, maxUserFileBytes);
  } catch (error) {
    throw createCannotReadError(fileLabel, error, field);
  }
  return decodeUserFile(bytes, fileLabel, field);
}

/**
 * Like {@link readTextFile}, for contents that are already in memory.
 * @param fileLabel for error messages, e.g. `the lab file lab.yaml`
 * @throws LabError 'input/invalid'
 */
export function decodeUserFile(bytes: Uint8Array, fileLabel: string, field?: string): PlainText {
  let decoded: PlainText;
  try {
    if (bytes.length > maxUserFileBytes) throw new Error(`it is larger than ${maxUserFileBytes / 1024} KiB`);
    decoded = decodeText(bytes);
  } catch (error) {
    throw createCannotReadError(fileLabel, error, field);
  }
  if (decoded.text.trim() === '') throw createCannotReadError(fileLabel, new Error('it is empty'), field, 'empty-file');
  return decoded;
}

/** Wraps an error, usually of `node:fs`, in the `LabError` for a user's file that cannot be read. */
export function createCannotReadError(
  fileLabel: string,
  error: unknown,
  field: string | undefined,
  reason?: ErrorReason,
): LabError {
  const { code = '', message } = error as NodeJS.ErrnoException;
  return new LabError('input/invalid', `Cannot read ${fileLabel}: ${messagesByErrno[code] ?? message}.`, {
    cause: error,
    reason,
    ...(field === undefined ? {} : { field }),
  });
}

/**
 * Reads at most `maxBytes + 1` bytes, which is enough to tell that a file is too large. The size cannot be checked
 * beforehand, because pipes and devices do not report it.
 */
async function readBytes(path: string, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of createReadStream(path, { end: maxBytes })) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}
