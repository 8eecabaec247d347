import { expect, it } from 'vitest';
import { scriptedDocker } from '../../../test/fakes/engines/scripted-docker.ts';
import type { DockerApi, DockerRequest } from './api.ts';
import { EngineTimeoutError } from './errors.ts';
import { listSnapshots, replaceSnapshotRecord } from './snapshots.ts';
import { labelKeys } from '../labels.ts';

const labels = { [labelKeys.snapshotLab]: 'a', [labelKeys.snapshot]: 'first' };
const copy = { Name: 'copy', Labels: { ...labels, [labelKeys.node]: 'node-1', [labelKeys.originalVolume]: 'data' } };

/** An engine with a saved node of 10 bytes, and a copy of its volume. */
function engineThat(measures: (call: DockerRequest) => object): DockerApi {
  const json = async (call: DockerRequest) => {
    if (call.path === '/system/df') return measures(call);
    if (call.path === '/volumes') return { Volumes: [copy] };
    if (call.path.endsWith('/history')) return [{ Size: 10 }];
    return [{ Id: 'disk', RepoTags: ['quorate-snapshot/a/node-1:first'], Labels: labels }];
  };
  return scriptedDocker(json);
}

const unmeasured = [{ savedNodes: [{ node: 'node-1', bytes: 10, hasUnmeasuredVolumes: true }] }];

it('measures volumes, and nothing else, only if it is asked to', async () => {
  const queries: unknown[] = [];
  const api = engineThat(({ query }) => {
    queries.push(query);
    return { Volumes: [{ Name: 'copy', UsageData: { Size: 5 } }] };
  });
  expect(await listSnapshots(api)).toMatchObject(unmeasured);
  expect((await listSnapshots(api, 'a', { measuresVolumes: true }))[0]?.savedNodes).toEqual([
    { node: 'node-1', bytes: 15 },
  ]);
  expect(queries).toEqual([{ type: 'volume' }]);
});

it('lists a snapshot that cannot be measured', async () => {
  const api = engineThat(({ purpose }) => {
    throw new EngineTimeoutError(purpose, 10_000);
  });
  expect(await listSnapshots(api, 'a', { measuresVolumes: true })).toMatchObject(unmeasured);
});

it.for([0, 1, 2, 3])('keeps a record if its replacement ends after %i changes, and can repeat it', async (changes) => {
  const volumes = new Map<string, object>([['a.snapshot.first', { ...labels, [labelKeys.snapshotRecord]: 'old' }]]);
  let changesLeft = changes;
  const api = scriptedDocker(async ({ method, path, body }: DockerRequest) => {
    if (method === 'GET') return { Volumes: [...volumes].map(([Name, Labels]) => ({ Name, Labels })) };
    if (changesLeft-- === 0) throw new Error('killed');
    const { Name = '', Labels = {} } = (body ?? {}) as { Name?: string; Labels?: object };
    return method === 'DELETE' ? volumes.delete(path.replace('/volumes/', '')) : volumes.set(Name, Labels);
  });
  const replace = () => replaceSnapshotRecord(api, { lab: 'a', name: 'first' }, 'new');
  const readRecord = async () => (await listSnapshots(api, 'a', { skipsSavedNodes: true }))[0]?.record;
  await expect(replace()).rejects.toThrow('killed');
  expect(await readRecord()).toMatch(/old|new/);
  await replace();
  expect([await readRecord(), ...volumes.keys()]).toEqual(['new', 'a.snapshot.first']);
});
