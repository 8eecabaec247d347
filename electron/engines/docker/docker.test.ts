import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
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
