import { describe, expect, it } from 'vitest';
import { decodeText } from './decode-text.ts';

const text = 'title: Zürich\nprice: 5\n';

describe('decodeText', () => {
  it.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${text}`)],
    ['UTF-16, little endian', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['UTF-16, big endian', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
    ['UTF-16 without a byte order mark', Buffer.from(text, 'utf16le')],
    ['the line ends of Windows', Buffer.from(text.replaceAll('\n', '\r\n'))],
    ['the line ends of old Macs', Buffer.from(text.replaceAll('\n', '\r'))],
  ])('reads %s', (_name, bytes) => expect(decodeText(bytes)).toEqual({ text, note: null }));

  it('reads Windows-1252, and says so, because it can only be guessed', () => {
    const { text: read, note } = decodeText(Buffer.from('a: 1\nb: Z\xfcrich \x80\n', 'latin1'));
    expect(decodeText(Buffer.from(text, 'latin1')).text).toBe(text);
    expect(read).toContain(' €\n');
    expect(note).toContain('Windows-1252');
    expect(note).toContain('in line 2');
  });

  it('refuses other encodings with the line, and files that are not text', () => {
    // `Привет` in Windows-1251, `未表` in Shift JIS, and `é` in both UTF-8 and Latin-1.
    const others = [
      [0xcf, 0xf0, 0xe8, 0xe2, 0xe5, 0xf2],
      [0x96, 0xa2, 0x95, 0x5c],
      [0xc3, 0xa9, 0x20, 0xe9],
    ];
    for (const bytes of others)
      expect(() => decodeText(Buffer.from([...Buffer.from('a: 1\nb: '), ...bytes]))).toThrow(
        'line 2 is not in UTF-8. Save the file as UTF-8',
      );
    expect(() => decodeText(Buffer.from([0x7f, 0x45, 0x4c, 0x46, 0, 0, 0, 0, 1, 2]))).toThrow('not a text file');
  });
});
