import { expect, onTestFinished, test, vi } from 'vitest';
import type { FoundNode } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { ClientConnectionPoll } from './client-connections.ts';

const now = 1_800_000_000_000;
const stdout = [
  '0      0               172.28.2.11:6379           172.28.2.201:55032 cubic rto:204 lastsnd:152 lastack:152 delivered:2',
  '0      0      [::ffff:172.28.2.11]:2379  [::ffff:172.28.2.201]:53964 cubic rto:204 delivered:2',
  '0      0               172.28.2.11:6379           172.28.2.201:41000 cubic rto:204 lastsnd:9000 lastack:9000',
  '0      0               172.28.2.11:6379            172.28.2.13:41000 cubic rto:204 lastack:10',
  now,
].join('\n');

test.each([
  ['all of a client that is old enough', 'running', 10_000, [{ node: 'node-1', count: 3 }]],
  ['none that an earlier client with its address has left', 'running', 5000, [{ node: 'node-1', count: 2 }]],
  ['none for a client that has stopped', 'stopped', 10_000, []],
])('of the connections in a node, it counts %s', async (_which, state, ageMs, expected) => {
  const poll = new ClientConnectionPoll(
    { exec: () => Promise.resolve({ exitCode: 0, stdout, stderr: '', timedOut: false }) },
    () => [{ node: 'node-1', id: 'a', state: 'running' } as FoundNode],
    () => {},
  );
  onTestFinished(() => poll.close());
  await vi.waitUntil(() => poll.settled);
  const labels = { [labelKeys.addresses]: '{"mgmt":"172.28.2.201"}' };
  expect(poll.count({ state, since: now - ageMs, labels } as unknown as FoundNode)).toEqual(expected);
});
