import { decodeText } from '../../../lib/files/decode-text.ts';
import type { TarFile } from '../../../lib/tar.ts';
import { textOf } from './folder-files.ts';

/**
 * A file as it gets into the image, and is shown for approval. A script in UTF-16, or in Windows-1252 with CRLF, would
 * not run, so it is converted as recipe.yaml is. Reading the folder must not do this, because labs and approvals have
 * stored the hash of the bytes as they are.
 */
export function runnable(file: TarFile): TarFile {
  const { path, content } = file;
  const start = Buffer.from(content.subarray(0, 512)).toString('latin1');
  const isUtf16 = /^(?:\xff\xfe|\xfe\xff|#\0|\0#)/.test(start);
  const isProgram = (isUtf16 ? start.replace(/^\xff\xfe|^\xfe\xff/, '').replaceAll('\0', '') : start).startsWith('#!');
  if ((!isProgram && !/\.(?:ba)?sh$/.test(path)) || textOf(content) !== null) return file;
  if (!isUtf16 && (content.includes(0) || !/^[^\n]*\r\n/.test(start))) return file;
  // Python reads a script in the encoding that its first two lines name (PEP 263).
  const text = /^(?:.*\r\n)?#.*coding[:=]/.test(start) ? null : decoded(content);
  if (text === null && isUtf16) return file;
  const converted = text ?? Buffer.from(Buffer.from(content).toString('latin1').replaceAll('\r\n', '\n'), 'latin1');
  return { path, content: converted, mode: isProgram ? 0o755 : file.mode };
}

/** Null if the encoding is another one, e.g. Cyrillic. Its line ends can still be converted. */
function decoded(content: Uint8Array): Buffer | null {
  try {
    return Buffer.from(decodeText(content).text);
  } catch {
    return null;
  }
}
