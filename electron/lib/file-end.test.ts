import { Readable } from 'node:stream';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { readStreamTail, requireWholeFile } from './file-end.ts';

it('keeps the last bytes and the size, wherever the chunks are cut', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(fc.uint8Array()), fc.nat(40), async (chunks, most) => {
      const all = Buffer.concat(chunks);
      const bytes = all.subarray(Math.max(0, all.length - most));
      expect(await readStreamTail(Readable.from(chunks), most)).toEqual({ fileSize: all.length, bytes });
    }),
  );
});

it('holds no more than its end of a long stream', async () => {
  const chunk = Buffer.alloc(65_536);
  const { fileSize, bytes } = await readStreamTail(Readable.from(Array.from({ length: 1000 }, () => chunk)), 100_000);
  expect([fileSize, bytes.buffer.byteLength]).toEqual([1000 * 65_536, 2 * 65_536]);
});

it('does not take the end of a file for all of it', () => {
  const bytes = Buffer.from('end');
  expect([requireWholeFile({ fileSize: 3, bytes }, '/a'), requireWholeFile(null, '/a')]).toEqual([bytes, null]);
  expect(() => requireWholeFile({ fileSize: 4, bytes }, '/a')).toThrow('/a is too large');
});
