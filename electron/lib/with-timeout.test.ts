import { getEventListeners } from 'node:events';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { withFallback, withTimeout } from './with-timeout.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const endless = new Promise<never>(() => {});
const late = () => new Error('late');

test('work that ends in time keeps its result, and leaves no timer or listener', async () => {
  const { signal } = new AbortController();
  expect(await withTimeout(Promise.resolve(1), 100, late, { signal })).toBe(1);
  await expect(withFallback(Promise.reject(new Error('own')), 100, null, { signal })).rejects.toThrow('own');
  expect([vi.getTimerCount(), getEventListeners(signal, 'abort')]).toEqual([0, []]);
});

test('the wait ends at the time limit, with the fallback or the error', async () => {
  const results: unknown[] = [];
  void withFallback(endless, 100, 'fallback').then((value) => results.push(value));
  withTimeout(endless, 100, late).catch((error: unknown) => results.push(error));
  await vi.advanceTimersByTimeAsync(99);
  expect(results).toEqual([]);
  await vi.advanceTimersByTimeAsync(1);
  expect(results).toEqual(['fallback', late()]);
});

test('a signal cancels the wait, even if it was aborted before', async () => {
  const abort = new AbortController();
  const waiting = withTimeout(endless, 100, late, { signal: abort.signal });
  abort.abort();
  await expect(waiting).rejects.toMatchObject({ code: 'cancelled' });
  await expect(withFallback(Promise.resolve(1), 100, null, { signal: abort.signal })).rejects.toMatchObject({
    code: 'cancelled',
  });
  expect(vi.getTimerCount()).toBe(0);
});
