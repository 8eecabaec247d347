import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { deferred } from '../../lib/deferred.ts';
import { DockerApi } from './api.ts';
import { createDockerEngine } from './docker.ts';

it('removes at most four containers at once, and goes on after one that fails', async () => {
  const atOnce: number[] = [];
  let open = 0;
  const spy = vi.spyOn(DockerApi.prototype, 'json').mockImplementation(async ({ method, path }) => {
    if (method !== 'DELETE') return path.startsWith('/containers/json') ? [] : {};
    atOnce.push(++open);
    await setImmediate();
    open--;
    if (path.includes('node-0')) throw new Error('device busy');
    return {};
  });
  onTestFinished(() => spy.mockRestore());
  const engine = createDockerEngine({ address: { socketPath: 'unused' }, kind: 'docker' });
  const ends = await Promise.allSettled(
    Array.from({ length: 12 }, (_, at) => engine.nodes.remove(`node-${at}`, { keepVolumes: true })),
  );
  expect(ends.map(({ status }) => status)).toEqual(['rejected', ...Array<string>(11).fill('fulfilled')]);
  expect(Math.max(...atOnce)).toBe(4);
});

it('starts containers in order and with a gap, without waiting for a slow one or stopping at one that fails', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const slow = deferred<object>();
  const started: string[] = [];
  const spy = vi.spyOn(DockerApi.prototype, 'json').mockImplementation(async ({ method, path }) => {
    if (method !== 'POST') return path.startsWith('/containers/json') ? [] : {};
    started.push(path.split('/')[2] ?? '');
    if (path.includes('broken')) throw new Error('no such device');
    return slow.promise;
  });
  onTestFinished(() => spy.mockRestore());
  await import('dockerode');
  const engine = createDockerEngine({ address: { socketPath: 'unused' }, kind: 'docker' });
  const ends = Promise.allSettled(['first', 'broken', 'last'].map((id) => engine.nodes.start(id)));
  await vi.waitUntil(() => started.length > 0, { interval: 0 });
  await vi.advanceTimersByTimeAsync(10);
  expect(started).toEqual(['first']);
  await vi.advanceTimersByTimeAsync(50);
  expect(started).toEqual(['first', 'broken', 'last']);
  slow.resolve({});
  expect((await ends).map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
});
