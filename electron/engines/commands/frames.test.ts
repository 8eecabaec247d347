import { expect, it } from 'vitest';
import { FrameReader } from './frames.ts';

it('refuses a frame of more than 16 MiB when its head arrives', () => {
  const feed = (head: string) => new FrameReader(() => undefined).feed(Buffer.from(`${head}\n`));
  expect(feed('D 1 16777216')).toBeNull();
  expect(feed('D 1 16777217')).toBe('D 1 16777217');
});
