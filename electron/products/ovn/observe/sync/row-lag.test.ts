import { describe, expect, test } from 'vitest';
import { RowLagMeter, diffOvsdbRows, describeOvsdbRows } from './row-lag.ts';
import { buildFullMonitorRequest, type OvsdbRowDigests } from './rows.ts';

/** Rows `uuid: table name digest`. */
const rows = (...lines: string[]): OvsdbRowDigests =>
  new Map(
    lines.map((line) => {
      const [uuid = '', table = '', name = '', digest = ''] = line.split(' ');
      return [uuid, { table, name, hash: digest }];
    }),
  );
const source = rows('1 Logical_Switch a x', '2 Logical_Switch b x', '3 Address_Set s x');

describe('Behind', () => {
  test('a row counts after it has been missing, different or surplus for 300 ms', () => {
    const over = new RowLagMeter();
    const copy = rows('1 Logical_Switch a old', '4 Logical_Switch gone x');
    expect(over.measure(source, copy, [], 0)).toEqual({
      rowsBehind: 0,
      overdueRows: 0,
      surplusRows: 0,
      hasRecentDifferences: true,
    });
    expect(over.measure(source, copy, [], 299)).toEqual({
      rowsBehind: 0,
      overdueRows: 0,
      surplusRows: 0,
      hasRecentDifferences: true,
    });
    expect(over.measure(source, copy, [], 300)).toEqual({
      rowsBehind: 4,
      overdueRows: 0,
      surplusRows: 0,
      hasRecentDifferences: true,
    });
    expect(over.measure(source, source, [], 301)).toEqual({
      rowsBehind: 0,
      overdueRows: 0,
      surplusRows: 0,
      hasRecentDifferences: false,
    });
  });

  test('a row that keeps changing does not count, because the time starts again with each value', () => {
    const over = new RowLagMeter();
    const copy = rows('1 Logical_Switch a 0');
    for (let now = 0; now < 1000; now += 200)
      expect(over.measure(rows(`1 Logical_Switch a ${now + 1}`), copy, [], now).rowsBehind).toBe(0);
  });

  test('tables that are not replicated do not count', () => {
    const over = new RowLagMeter();
    const copy = rows('1 Logical_Switch a x', '2 Logical_Switch b x', '9 Address_Set own x');
    expect(over.measure(source, copy, ['OVN_Northbound:Address_Set'], 0)).toEqual({
      rowsBehind: 0,
      overdueRows: 0,
      surplusRows: 0,
      hasRecentDifferences: false,
    });
    expect(over.measure(source, copy, [], 0).hasRecentDifferences).toBe(true);
  });
});

test('the difference between two copies', () => {
  const found = diffOvsdbRows(source, rows('1 Logical_Switch a y', '7 Port_Group pg x'));
  expect(found.missing.map(({ name }) => name)).toEqual(['b', 's']);
  expect(found.changed.map(({ name }) => name)).toEqual(['a']);
  expect(found.surplus.map(({ name }) => name)).toEqual(['pg']);
});

test('rows in words start with those that have a name', () => {
  const all = [...rows('1 ACL  x', '2 Logical_Switch a x', '3 ACL  y', '4 ACL  z').values()];
  expect(describeOvsdbRows(all)).toBe('4 rows: Logical_Switch a, ACL, ACL and 1 more');
  expect(describeOvsdbRows(all.slice(1, 2))).toBe('1 row: Logical_Switch a');
});

test('a monitor follows all columns except the ephemeral ones', () => {
  const column = { type: 'string' };
  const schema = {
    tables: { Connection: { columns: { target: column, is_connected: { ...column, ephemeral: true } } } },
  };
  expect(buildFullMonitorRequest(schema)).toEqual({ Connection: [{ columns: ['target'] }] });
});
