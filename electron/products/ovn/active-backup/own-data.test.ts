import { expect, test } from 'vitest';
import { readBackup } from '../ovsdb-copies.ts';
import { digestOfRows } from './own-data.ts';

const digest = (tables: object) => digestOfRows(readBackup(`{}\n${JSON.stringify(tables)}\n`));
const port = (columns: object) => ({ Logical_Switch_Port: { p1: { name: 'vm1', ...columns } } });
const dns = (key: string) => ({ DNS: { d1: { external_ids: ['map', [[key, 'e1.1']]] } } });

test("changes with what a user writes, but not with the test client's rows or northd's status", () => {
  const before = digest(port({ up: true }));
  expect(digest({ ...port({ up: false }), ...dns('quorate-canary') })).toBe(before);
  expect(digest({ ...port({ up: true }), ...dns('mine') })).not.toBe(before);
  expect(digest(port({ up: true, enabled: false }))).not.toBe(before);
  expect(digest({})).not.toBe(before);
});
