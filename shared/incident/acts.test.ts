import { expect, it } from 'vitest';
import type { HistoryEntry } from '../model/history.ts';
import { listUserActs } from './acts.ts';

const entry = (startedAt: number, more: Partial<HistoryEntry>): HistoryEntry => ({
  id: String(startedAt),
  kind: 'action',
  title: 'Action',
  state: 'done',
  rows: [],
  startedAt,
  endedAt: startedAt + 1,
  ...more,
});
const kill = (startedAt: number, node: string) => entry(startedAt, { act: { verb: 'kill', nodes: [node] } });

it('leaves out what the restore of a snapshot has undone, once that has happened', () => {
  const listKilled = (now: number, state: HistoryEntry['state']) =>
    listUserActs([kill(10, 'node-1'), entry(20, { kind: 'restore-snapshot', state }), kill(30, 'node-2')], now).flatMap(
      ({ nodes }) => nodes,
    );
  expect(listKilled(40, 'done')).toEqual(['node-2']);
  expect(listKilled(15, 'done')).toEqual(['node-1']);
  expect(listKilled(40, 'failed')).toEqual(['node-1', 'node-2']);
});
