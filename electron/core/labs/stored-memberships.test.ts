import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { FoundNode } from '../../engines/found-resources.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { StoredMemberships } from './stored-memberships.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function watch(stateOfThird: FoundNode['state'], conditions: Parameters<typeof cluster>[0] = ['up', 'up', 'silent']) {
  const nodes = ['running', 'running', stateOfThird].map((state, i) => ({ node: `node-${i + 1}`, state }) as FoundNode);
  const files = { clusterId: 'old', reads: [] as string[] };
  const build = () => memberships.withStored([cluster(conditions)], nodes)[0]?.replicas[2]?.stored;
  const memberships: StoredMemberships = new StoredMemberships(
    async (_database, { node }) => {
      files.reads.push(node);
      return { clusterId: files.clusterId, servers: [] };
    },
    Date.now,
    build,
  );
  build();
  return { memberships, files, build };
}

it('reads nothing while all servers respond', () => {
  const { files, memberships } = watch('running', ['up', 'up', 'up']);
  expect([files.reads, memberships.settled]).toEqual([[], true]);
});

it('reads the leader and a stopped node once, and is not settled before', async () => {
  const { files, memberships, build } = watch('stopped');
  expect(memberships.settled).toBe(false);
  await vi.advanceTimersByTimeAsync(60_000);
  expect([files.reads, memberships.settled, build()]).toMatchObject([['node-1', 'node-3'], true, { clusterId: 'old' }]);
});

it('notices that the files of a stopped server in a running node were replaced, until it is closed', async () => {
  const { files, memberships, build } = watch('running');
  await vi.advanceTimersByTimeAsync(100);
  files.clusterId = 'new';
  await vi.advanceTimersByTimeAsync(2000);
  expect(build()).toMatchObject({ clusterId: 'new' });
  memberships.close();
  const readCount = files.reads.length;
  await vi.advanceTimersByTimeAsync(60_000);
  expect(files.reads).toHaveLength(readCount);
});
