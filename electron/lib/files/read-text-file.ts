import { createReadStream } from 'node:fs';
import { largestFile } from '../../../shared/model/checked-file.ts';
import { LabError, type ErrorReason } from '../../../shared/errors.ts';
import { decodeText, type PlainText } from './decode-text.ts';

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EISDIR: 'it is a folder',
  EACCES: 'you do not have permission to read it',
};

/**
 * Reads a text file of the user, in any common encoding. All files that users pass to Quorate are read here or with
 * {@link readText}.
 * @param what for the message, e.g. `the lab file`
 * @throws LabError 'input/invalid' if it cannot be read, is too large, or is empty
 */
export async function readTextFile(path: string, what: string, field?: string): Promise<PlainText> {
  const name = `${what} ${path}`;
  let bytes: Buffer;
  try {
    bytes = await readBytes(path, largestFile);
  } catch (error) {
    throw cannotRead(name, error, field);
  }
  return readText(bytes, name, field);
}

/** Reads the contents of a file in the same way. @param name for the message @throws LabError 'input/invalid' */
export function readText(bytes: Uint8Array, name: string, field?: string): PlainText {
  let read: PlainText;
  try {
    if (bytes.length > largestFile) throw new Error(`it is larger than ${largestFile / 1024} KiB`);
    read = decodeText(bytes);
  } catch (error) {
    throw cannotRead(name, error, field);
  }
  if (read.text.trim() === '') throw cannotRead(name, new Error('it is empty'), field, 'empty-file');
  return read;
}

/** The refusal of a file of the user, for an error of `node:fs`. */
export function cannotRead(name: string, error: unknown, field: string | undefined, reason?: ErrorReason): LabError {
  const { code = '', message } = error as NodeJS.ErrnoException;
  return new LabError('input/invalid', `Cannot read ${name}: ${reasons[code] ?? message}.`, {
    cause: error,
    reason,
    ...(field === undefined ? {} : { field }),
  });
}

/** Stops after the limit, because pipes and devices do not tell their size. */
async function readBytes(path: string, most: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of createReadStream(path, { end: most })) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}
