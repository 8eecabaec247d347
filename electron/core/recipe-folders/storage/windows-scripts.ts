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
  // UTF-16 begins with a byte order mark, or with a `#` beside a zero byte.
  const isUtf16 = /^(?:\xff\xfe|\xfe\xff|#\0|\0#)/.test(start);
  const asciiStart = isUtf16 ? start.replace(/^\xff\xfe|^\xfe\xff/, '').replaceAll('\0', '') : start;
  const isProgram = asciiStart.startsWith('#!');
  const isScript = isProgram || /\.(?:ba)?sh$/.test(path);
  // Text in UTF-8 has already been normalised when the folder was read.
  if (!isScript || decodeUtf8Text(content) !== null) return file;
  const isTextWithCrlf = !content.includes(0) && /^[^\n]*\r\n/.test(start);
  if (!isUtf16 && !isTextWithCrlf) return file;
  // Keep the encoding of a script that declares it in its first two lines, as Python scripts can (PEP 263).
  const declaresEncoding = /^(?:.*\r\n)?#.*coding[:=]/.test(start);
  const utf8Content = declaresEncoding ? null : toUtf8(content);
  if (utf8Content === null && isUtf16) return file;
  // If the encoding stays, convert only the line endings. Latin-1 preserves every other byte.
  const converted =
    utf8Content ?? Buffer.from(Buffer.from(content).toString('latin1').replaceAll('\r\n', '\n'), 'latin1');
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
