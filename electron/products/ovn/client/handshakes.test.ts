import { expect, test, vi } from 'vitest';
import { Handshakes } from './handshakes.ts';

test('an attempt is only spared after a recent success in the same state', async () => {
  let now = 0;
  const handshakes = new Handshakes(() => now);
  const attempt = vi.fn(() => Promise.resolve());
  const callsAfter = async (at: number, state: string) => {
    now = at;
    await handshakes.run('node-1', state, 1000, attempt);
    return attempt.mock.calls.length;
  };
  expect([await callsAfter(0, 'a'), await callsAfter(999, 'a'), await callsAfter(1000, 'a')]).toEqual([1, 1, 2]);
  attempt.mockRejectedValueOnce(new Error('refused'));
  await expect(callsAfter(1001, 'b')).rejects.toThrow('refused');
  expect(await callsAfter(1002, 'a')).toBe(4);
});
