import { expect, it, vi } from 'vitest';
import type { FoundNode } from '../found-resources.ts';
import type { DockerApi } from './api.ts';
import { markEngineRestart } from './restarts.ts';

const startedAt = Date.parse('2026-01-31T12:00:00Z');
const stopped = (lab: string, secondsBeforeStart: number, exitCode: number) =>
  ({ lab, state: 'stopped', since: startedAt - secondsBeforeStart * 1000, exitCode }) as FoundNode;
const responding = (response: object) => ({ json: vi.fn(() => Promise.resolve(response)) }) as Pick<DockerApi, 'json'>;
const mark = async (api: Pick<DockerApi, 'json'>, engine: string, ...nodes: FoundNode[]) =>
  (await markEngineRestart(api, engine, nodes)).map(({ restart }) => restart?.hasStoppedNode);

it('tells the nodes that Docker found dead from those that exited before or after its start', async () => {
  const docker = responding({ Created: '2026-01-31T12:00:00.000000001Z' });
  const nodes = [stopped('a', 1, 255), stopped('a', 3600, 255), stopped('a', 5, 143), stopped('a', -5, 137)];
  expect(await mark(docker, 'docker', ...nodes)).toEqual([true, false, false, undefined]);
  expect(await mark(responding({}), 'docker', stopped('a', 1, 255))).toEqual([undefined]);
});

it('does not query the engine for a lab with a running node', async () => {
  const docker = responding({ Created: '2026-01-31T12:00:00Z' });
  await mark(docker, 'docker', stopped('a', 1, 255), { ...stopped('a', 0, 0), state: 'running' });
  expect(docker.json).not.toHaveBeenCalled();
});

it("goes by the start of Podman's computer", async () => {
  const podman = responding({ SystemTime: '2026-01-31T15:02:05Z', Uptime: '3h 2m 5.00s (Approximately 0.12 days)' });
  expect(await mark(podman, 'podman', stopped('a', 5, 0), stopped('a', -5, 0))).toEqual([false, undefined]);
});
