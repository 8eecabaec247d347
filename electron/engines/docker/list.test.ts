import { expect, it } from 'vitest';
import { scriptedDocker } from '../../../test/fakes/engines/scripted-docker.ts';
import type { DockerRequest } from './api.ts';
import { EngineTimeoutError } from './errors.ts';
import { listDockerResources } from './list.ts';
import { labelKeys } from '../labels.ts';

it('lists a node as unreachable if Docker hangs for its container', async () => {
  const Labels = { [labelKeys.lab]: 'a', [labelKeys.node]: 'node-1' };
  const json = async ({ path, purpose }: DockerRequest) => {
    if (path === '/containers/hung/json') throw new EngineTimeoutError(purpose, 30_000);
    const listed = { Id: 'hung', Names: ['/a-node-1'], Created: 5, Labels, NetworkSettings: { Networks: {} } };
    return path === '/containers/json' ? [listed] : [];
  };
  expect(await listDockerResources(scriptedDocker(json), 'docker')).toMatchObject({
    nodes: [{ name: 'a-node-1', lab: 'a', node: 'node-1', state: 'unreachable', createdAt: 5000 }],
    listingErrors: [],
  });
});
