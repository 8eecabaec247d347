import { describe, expect, it } from 'vitest';
import { activeBackup, cluster, dqlite } from '../../test/fakes/shared/replicas.ts';
import type { DatabaseView } from '../model/database.ts';
import { createReplica, type Replica } from '../model/replica.ts';
import { getTally } from './quorum.ts';
import { computeVerdict } from './verdict.ts';

const silence = { kind: 'unknown', answers: false, asking: true, silentSince: 1 } as const;
const ways = {
  'after a while': (replica: Replica): Replica => ({ ...replica, ...silence }),
  'from the start': ({ node }: Replica) => createReplica({ node, source: '', observedAt: null, ...silence }),
};

const change = (database: DatabaseView, numbers: readonly number[], edit: (one: Replica) => Replica): DatabaseView => ({
  ...database,
  replicas: database.replicas.map((one, index) => (numbers.includes(index + 1) ? edit(one) : one)),
});
const kill = (database: DatabaseView, ...numbers: number[]) =>
  change(database, numbers, (one) => ({ ...one, kind: 'gone', answers: false }));

function judge(database: DatabaseView) {
  const nodes = database.replicas.map(
    ({ node, kind }) => ({ name: node, state: kind === 'gone' ? 'stopped' : 'running' }) as const,
  );
  return computeVerdict({ state: 'complete', nodes, databases: [database] }, 0);
}

describe.each(Object.entries(ways))('nodes that are silent %s', (_way, toSilent) => {
  const silent = (database: DatabaseView, ...numbers: number[]) => change(database, numbers, toSilent);
  const raft = cluster(['up', 'up', 'up']);

  it.for([[1], [2], [1, 2], [2, 3], [1, 2, 3]])('are no failure, and give no margin: %j', (numbers) => {
    for (const database of [raft, dqlite(['up', 'up', 'up']), activeBackup(['active', 'backup', 'backup'])]) {
      const { databaseCells, ...verdict } = judge(silent(database, ...numbers));
      expect(verdict).toMatchObject({
        mark: 'todo',
        background: 'none',
        margin: 0,
        healthy: false,
        isUnobserved: true,
      });
      expect(verdict.text).toMatch(/^Cannot see node-/);
      expect(databaseCells).toMatchObject([{ severityColour: 'none', leaderText: expect.not.stringContaining('no ') }]);
    }
  });

  it('have a leader if the others name it', () => {
    expect(getTally(silent(raft, 1))).toMatchObject({ state: 'quorum', leader: 'node-1', term: 3, answering: 2 });
    expect(judge(silent(raft, 2, 3)).databaseCells).toMatchObject([
      { statusText: '2 of 3 not seen', leaderText: 'node-1 leads · term 3', quorum: { state: 'unknown' } },
    ]);
  });

  it('leave the margin that holds without them', () => {
    expect(judge(silent(cluster(['up', 'up', 'up', 'up', 'up']), 5))).toMatchObject({
      detail: 'Even without it, the lab can lose any 1 node',
      margin: 1,
    });
  });

  it('do not hide a quorum that is lost whatever they do', () => {
    expect(judge(silent(kill(cluster(['up', 'up', 'up', 'up', 'up']), 1, 2, 3), 4))).toMatchObject({
      text: 'OVN NB has no quorum',
      detail: expect.stringContaining('Cannot see node-4'),
      mark: 'danger',
    });
  });

  it('do not hide an election that the others hold', () => {
    const electing = change(kill(raft, 1), [2], (one) => ({ ...one, kind: 'candidate', leader: null }));
    expect(judge(silent(electing, 3))).toMatchObject({ text: 'Electing a leader', mark: 'warn' });
  });

  it('may have replaced a killed leader', () => {
    for (const database of [raft, activeBackup(['active', 'backup', 'backup'])])
      expect(judge(silent(kill(database, 1), 2, 3))).toMatchObject({
        text: 'Cannot see node-2 and node-3',
        detail: 'node-1 is not running',
        mark: 'warn',
      });
  });

  it('make no cluster of their own while the others have yet to respond', () => {
    const asking = ({ node }: Replica) =>
      createReplica({ node, source: '', observedAt: null, kind: 'unknown', answers: false, asking: true });
    for (const database of [raft, dqlite(['up', 'up', 'up'])])
      expect(getTally(change(silent(database, 1), [2, 3], asking)).state).toBe('unknown');
  });

  it('are not taken for a second primary', () => {
    expect(getTally(silent(activeBackup(['active', 'active', 'backup']), 1))).toMatchObject({ leaders: ['node-2'] });
  });
});
