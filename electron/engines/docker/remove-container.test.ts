import { expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { scriptedDocker } from '../../../test/fakes/engines/scripted-docker.ts';
import type { DockerApi } from './api.ts';
import { removeHelperContainer } from './attached-container.ts';
import { EngineTimeoutError } from './errors.ts';
import { removeNode } from './nodes.ts';

/** An engine that refuses the first removals, and whose waits for a removal never end. */
function createRacingEngine(refusalCount: number) {
  let removals = 0;
  const api = scriptedDocker(async ({ method, path, purpose, timeout = 0 }) => {
    if (path.endsWith('/wait')) throw new EngineTimeoutError(purpose, timeout);
    if (method === 'DELETE' && ++removals <= refusalCount)
      throw new LabError('engine/conflict', 'The removal is already in progress.');
    return { Config: { Labels: {} }, State: { Status: 'exited' } };
  });
  return { api, countRemovals: () => removals };
}

const removers: [string, (api: DockerApi, id: string) => Promise<void>][] = [
  ['a helper container', removeHelperContainer],
  ['a node', removeNode],
];

it.each(removers)('removes %s again if the wait for another removal does not end', async (_, remove) => {
  const { api, countRemovals } = createRacingEngine(2);
  await remove(api, 'x');
  expect(countRemovals()).toBe(3);
});

it.each(removers)("gives the engine's reason if it keeps refusing to remove %s", async (_, remove) => {
  await expect(remove(createRacingEngine(Infinity).api, 'x')).rejects.toThrow('already in progress');
});
