import { expect, it } from 'vitest';
import { apart, linkedLab } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import type { DatabaseView } from '../model/database.ts';
import { sideForecast } from './side-forecast.ts';

/** What the sides `node-1` and `node-2, node-3` say, or others. */
function said(database: DatabaseView, [a, b]: [number[], number[]] = [[1], [2, 3]]): string[] {
  const view = linkedLab([database], apart(a, b));
  return [a, b].map((side) => {
    const nodes = side.map((number) => `node-${number}`);
    const { has, writes, reads } = sideForecast(view, view.databases[0] ?? database, nodes);
    return `${has}: ${writes.text}. ${reads.text}`;
  });
}

it('lets only the side with the majority write, after an election if the leader is on the other', () => {
  const raft = cluster(['up', 'up', 'up']);
  const minority = 'has no quorum: Cannot write. Reads: not known';
  expect(said(raft, [[1, 2], [3]])).toEqual(['has the quorum: Can write. Can read', minority]);
  expect(said(raft)).toEqual([minority, 'has the quorum: Can write after an election. Reads: not known']);
});

it('says that the writes of an active copy that is cut off are at risk', () => {
  expect(said(activeBackup(['active', 'backup', 'backup']))).toEqual([
    'has the active server: Can write, but the writes are at risk. Can read',
    'has no active copy: Cannot write. Reads: not known',
  ]);
});

it('lets nobody write if commits wait for a copy beyond the cut', () => {
  const [own] = said(activeBackup(['active', 'backup', 'backup'], 1, { needsFollowers: { count: 1 } }));
  expect(own).toBe('has the active server: Cannot write. Can read');
});

it('puts the writes of both sides of a split at risk', () => {
  const split = 'has its own active copy: Can write, but the writes are at risk. Can read';
  expect(said(activeBackup(['active', 'active', 'backup']))).toEqual([split, split]);
});

it('names the database in a lab with several, since a side can have the quorum of another', () => {
  const nb = cluster(['up', 'up', 'up']);
  const view = linkedLab([nb, { ...nb, id: 'sb', short: 'OVN SB' }], apart([1, 2], [3]));
  expect(sideForecast(view, view.databases[0] ?? nb, ['node-3']).has).toBe('has no quorum of OVN NB');
});
