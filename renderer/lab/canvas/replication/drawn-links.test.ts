import { expect, test } from 'vitest';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { activeBackup, cluster, dqlite } from '../../../../test/fakes/shared/replicas.ts';
import { describeReplication, describeUsualLinks } from './caption.ts';
import { listDrawnLinks } from './drawn-links.ts';

const listLinks = (database: DatabaseView) => listDrawnLinks({} as LabView, database);

test.each<[Partial<Replica>, string]>([
  [{}, 'voting replica, no lag'],
  [{ index: 21 }, 'voting replica, no lag'],
  [{ index: 19 }, 'voting replica, 1 entry behind'],
  [{ index: 17, observedAt: 900 }, 'voting replica, ≤ 3 entries behind'],
  [{ index: null }, 'voting replica'],
  [{ kind: 'gone', answers: false }, 'not replicating, node is down'],
  [{ kind: 'unknown', answers: false }, 'unknown, no response'],
  [{ cutFrom: ['node-1'] }, 'not replicating, cut off'],
  [{ impaired: { cause: 'cannot-write', message: '' } }, 'not replicating, cannot write'],
])('a follower with %j is labelled "%s"', (change, text) => {
  const database = cluster(['up', 'up', 'up']);
  const replicas = database.replicas.map((one) => (one.node === 'node-3' ? { ...one, ...change } : one));
  expect(listLinks({ ...database, replicas })[1]?.accessibleName).toBe(`Replication from node-1 to node-3: ${text}`);
});

test('a voter has a thick line, a stand-by a thin one and a spare none, and unmeasured lag is said once', () => {
  const database = dqlite(['up', 'up', 'up', 'up'], true, ['voter', 'voter', 'stand-by', 'spare']);
  const links = listLinks(database);
  expect(links.map(({ to, synchronous }) => [to, synchronous])).toEqual([
    ['node-2', true],
    ['node-3', false],
  ]);
  expect(describeReplication(database, links)).toBe('dqlite · a commit needs 2 of 2 voters');
  expect(describeUsualLinks(links)).toBe('voting replica, lag not measured');
});

test('a former primary that is down gets a stopped line from the new one', () => {
  const database = activeBackup(['dead', 'active', 'backup'], 2);
  const view = { nodes: database.replicas.map(({ node }) => ({ name: node })) } as unknown as LabView;
  expect(listDrawnLinks(view, database).map(({ key, state }) => `${key} ${state}`)).toEqual([
    'node-2 → node-3 up',
    'node-2 → node-1 down',
  ]);
});

test('there are no lines without a leader, or for a membership', () => {
  expect(
    [cluster(['up', 'up'], false), cluster(['up', 'up'], true, { protocol: 'corosync' })].flatMap(listLinks),
  ).toEqual([]);
});
