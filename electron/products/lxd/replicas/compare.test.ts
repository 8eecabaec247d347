import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { readTarFolder } from '../../../lib/tar.ts';
import { compareDqliteReplicas, describeMemberLocalData } from './compare.ts';
import { readRaftLog, listVotersAtIndex, type RaftLog } from './raft-log.ts';
import { replayRaftLog } from './replay.ts';
import { readSqliteTables } from './tables.ts';

/**
 * Of LXD 5.0.2: a compressed snapshot, then heartbeats, the profile `a` with a long value, the profile `b`, and more
 * heartbeats.
 */
const archive = readFileSync(new URL('../../../../test/fixtures/lxd/global.tar.gz', import.meta.url));
const files = (await readTarFolder(gunzipSync(archive))) ?? expect.fail('no folder');
const whole = readRaftLog(files);
const upTo = (last: number): RaftLog => ({
  ...whole,
  lastIndex: last,
  entries: new Map([...whole.entries].filter(([index]) => index <= last)),
});
const rowsAt = (index: number, table: string) => [
  ...(readSqliteTables(replayRaftLog(whole, index)).get(table)?.values() ?? []),
];
const indexOf = (profile: string) =>
  1 +
  ([...whole.entries.keys()].findLast((index) => rowsAt(index, 'profiles').every(({ name }) => name !== profile)) ??
    NaN);
const [a, b] = [indexOf('a'), indexOf('b')];

/** Compares the copy of node-3 with those of node-1 and node-2. */
function compare(survivor: RaftLog, ...others: readonly (RaftLog | 'gone' | 'unreadable')[]) {
  const { nodesAhead, missingWritesDescription, unreadableNodesMaybeAhead } = compareDqliteReplicas({
    survivor: { node: 'node-3', log: survivor },
    otherReplicas: others.flatMap((log, at) => (typeof log === 'string' ? [] : [{ node: `node-${at + 1}`, log }])),
    unreadableNodes: others.flatMap((log, at) => (log === 'unreadable' ? [`node-${at + 1}`] : [])),
    findNodeByAddress: (address) => `node-${address.at(-6)}`,
  });
  return { ahead: nodesAhead, lacks: missingWritesDescription, uncertain: unreadableNodesMaybeAhead };
}
const nothing = { ahead: [], lacks: null, uncertain: [] };

test('reads the voters and the rows from a snapshot and the log after it', () => {
  expect(listVotersAtIndex(whole, whole.lastIndex)).toEqual([11, 12, 13].map((host) => `172.28.3.${host}:8443`));
  expect(rowsAt(whole.lastIndex, 'profiles_config')).toMatchObject([
    { key: 'user.long', value: Array.from({ length: 3000 }, (_, at) => at + 1).join() },
  ]);
});

test('names the acknowledged rows that the survivor lacks, and who has them', () => {
  expect(compare(upTo(a - 1), whole, whole)).toEqual({
    ahead: ['node-1', 'node-2'],
    lacks: '2 rows of profiles (a, b) and 1 row of profiles_config (user.long)',
    uncertain: [],
  });
});

test('heartbeats are no loss', () => {
  expect(whole.lastIndex).toBeGreaterThan(b);
  expect(compare(upTo(b), whole, whole)).toEqual(nothing);
});

test('a write that only the leader has was not acknowledged, unless a voter that is gone may have had it', () => {
  expect(compare(upTo(b - 1), whole, upTo(b - 1))).toEqual(nothing);
  expect(compare(upTo(b - 1), whole, 'gone')).toMatchObject({ ahead: ['node-1'], lacks: '1 row of profiles (b)' });
});

test('an entry of an older term does not stand for the one that replaced it', () => {
  const newer = new Map([...whole.entries].map(([index, entry]) => [index, index < b ? entry : { ...entry, term: 9 }]));
  const winner = { ...whole, entries: newer };
  expect(compare(whole, winner, winner).lacks).toBe('1 row of profiles (b)');
});

test('copies that cannot be read only matter if they can be a majority', () => {
  expect(compare(whole, whole, 'unreadable')).toEqual(nothing);
  expect(compare(whole, 'gone', 'unreadable').uncertain).toEqual(['node-2']);
  expect(compare(whole, 'gone', 'gone')).toEqual(nothing);
});

test('refuses a segment that is shorter than its name says', () => {
  expect(() => readRaftLog(new Map([...files, ['1-9', Buffer.alloc(8)]]))).toThrow('1-9 lacks entries');
});

test('lists the instances and custom volumes of a member', () => {
  const table = (...rows: readonly Record<string, string>[]) => new Map(rows.map((row, at) => [at + 1, row]));
  const tables = new Map([
    ['nodes', table({ name: 'node-1' }, { name: 'node-2' })],
    ['instances', table({ name: 'c1', node_id: '2' })],
    ['storage_volumes', table({ name: 'c1', node_id: '2', type: '0' }, { name: 'web', node_id: '2', type: '2' })],
  ]);
  expect(['node-1', 'node-2'].map((node) => describeMemberLocalData(tables, ({ name }) => name === node))).toEqual([
    null,
    '1 instance (c1) and 1 volume (web)',
  ]);
});
