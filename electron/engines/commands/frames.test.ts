import { expect, it } from 'vitest';
import { FrameReader } from './frames.ts';

it('refuses a frame of more than 16 MiB when its head arrives', () => {
  const feed = (head: string) => new FrameReader(() => undefined).feed(Buffer.from(`${head}\n`));
  expect(feed('D 1 16777216')).toBeNull();
  expect(feed('D 1 16777217')).toBe('D 1 16777217');
});

it('passes one type on in pieces, wherever the chunks are cut', () => {
  const bytes = Buffer.from('F 1 3\noneB 0 4\nB 1\nB 0 0\nB 0 2\nabE 0 0\n');
  for (let size = 1; size <= bytes.length; size++) {
    let got = '';
    const reader = new FrameReader(
      (type, _id, piece) => (got += type === 'B' ? String(piece) : `<${type}${String(piece)}>`),
      'B',
    );
    for (let at = 0; at < bytes.length; at += size) expect(reader.feed(bytes.subarray(at, at + size))).toBeNull();
    expect(got).toBe('<Fone>B 1\nab<E>');
  }
});
