import { decodeText } from '../../../lib/files/decode-text.ts';
import type { TarFile } from '../../../lib/tar.ts';
import { decodeUtf8Text } from './folder-files.ts';

/**
 * Converts a script that was saved on Windows, for the image build and the review. A script in UTF-16, or in
 * Windows-1252 with CRLF, would not run, so it is converted in the same way as recipe.yaml. Other files are unchanged.
 * This must not happen when the folder is read, because labs and approvals have stored the hash of the original bytes.
 */
export function convertWindowsScript(file: TarFile): TarFile {
  const { path, content } = file;
  const start = Buffer.from(content.subarray(0, 512)).toString('latin1');
  const isUtf16 = /^(?:\xff\xfe|\xfe\xff|#\0|\0#)/.test(start);
  const isProgram = (isUtf16 ? start.replace(/^\xff\xfe|^\xfe\xff/, '').replaceAll('\0', '') : start).startsWith('#!');
  if ((!isProgram && !/\.(?:ba)?sh$/.test(path)) || decodeUtf8Text(content) !== null) return file;
  if (!isUtf16 && (content.includes(0) || !/^[^\n]*\r\n/.test(start))) return file;
  // Keep the encoding of a script that declares it in its first two lines, as Python scripts can (PEP 263).
  const text = /^(?:.*\r\n)?#.*coding[:=]/.test(start) ? null : toUtf8(content);
  if (text === null && isUtf16) return file;
  const converted = text ?? Buffer.from(Buffer.from(content).toString('latin1').replaceAll('\r\n', '\n'), 'latin1');
  return { path, content: converted, mode: isProgram ? 0o755 : file.mode };
}

/**
 * Converts the content to UTF-8. Returns null for an unsupported encoding, e.g. a Cyrillic one, whose line endings can
 * still be converted.
 */
function toUtf8(content: Uint8Array): Buffer | null {
  try {
    return Buffer.from(decodeText(content).text);
  } catch {
    return null;
  }
}
