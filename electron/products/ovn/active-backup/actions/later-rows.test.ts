import { expect, test } from 'vitest';
import { findLaterWrittenRows, type RowsWithHistory } from './later-rows.ts';

/** Transactions as a time, a row, and its new value. Null deletes it, and the row `*` is a compaction. */
function copy(...writes: readonly (readonly [number, string, string | null])[]): RowsWithHistory {
  const rows = new Map<string, { table: string; name: string; hash: string }>();
  let lines: string[] = [];
  for (const [_date, name, digest] of writes) {
    if (name === '*') lines = [JSON.stringify({ _date, _comment: 'compacting database online' })];
    else lines.push('OVSDB JSON 1 x', JSON.stringify({ _date, ACL: { [name]: digest === null ? null : {} } }));
    if (digest === null) rows.delete(name);
    else rows.set(name, { table: 'ACL', name, hash: digest });
  }
  return { rows, transactionLog: lines.join('\n') };
}

const later = (old: RowsWithHistory, other: RowsWithHistory) =>
  findLaterWrittenRows(old, other).map(({ name }) => name);
const shared = [
  [1, 'a', 'one'],
  [1, 'b', 'one'],
] as const;

test('what the new active server has inserted, changed or deleted is no loss', () => {
  expect(later(copy(...shared), copy(...shared, [5, 'a', 'two'], [5, 'b', null], [5, 'c', 'one']))).toEqual([]);
});

test('what the old one has inserted, changed or deleted is, although the new one has written since', () => {
  const old = copy(...shared, [3, 'a', 'two'], [3, 'b', null], [3, 'c', 'one']);
  expect(later(old, copy(...shared, [9, 'd', 'one']))).toEqual(['a', 'b', 'c']);
});

test('a difference whose time a compaction has hidden counts', () => {
  expect(later(copy(...shared), copy(...shared, [5, 'b', null], [6, '*', null]))).toEqual(['b']);
  expect(later(copy(...shared, [3, 'b', null], [4, '*', null]), copy(...shared))).toEqual(['b']);
});
