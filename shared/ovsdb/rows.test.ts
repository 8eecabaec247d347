import { expect, test } from 'vitest';
import { readUuidColumn, readMapColumn, OvsdbTables } from './rows.ts';

test('applies initial, insert, modify and delete, with sets and maps as differences', () => {
  const tables = new OvsdbTables({ T: ['s'] });
  tables.apply({
    T: {
      a: {
        initial: {
          n: 1,
          s: ['set', ['x', 'y']],
          m: [
            'map',
            [
              ['k', 'v'],
              ['gone', '1'],
            ],
          ],
        },
      },
      b: { initial: {} },
    },
  });
  tables.apply({
    T: {
      a: {
        modify: {
          n: 2,
          s: ['set', ['y', 'z']],
          m: [
            'map',
            [
              ['k', 'w'],
              ['gone', '1'],
            ],
          ],
        },
      },
      b: { delete: null },
      c: { insert: { n: 9 } },
    },
  });
  expect(tables.getTable('T')).toEqual(
    new Map([
      ['a', { n: 2, s: ['set', ['x', 'z']], m: ['map', [['k', 'w']]] }],
      ['c', { n: 9 }],
    ]),
  );
});

test('adds a second element to a set column, but replaces the value of an optional column', () => {
  const tables = new OvsdbTables({ T: ['ports'] });
  tables.apply({ T: { a: { initial: { ports: ['uuid', 'u1'], up: true, chassis: ['uuid', 'c1'] } } } });
  tables.apply({ T: { a: { modify: { ports: ['uuid', 'u2'], up: false, chassis: ['set', []] } } } });
  const row = tables.getTable('T').get('a');
  expect([readUuidColumn(row?.['ports']), row?.['up'], readUuidColumn(row?.['chassis'])]).toEqual([
    ['u1', 'u2'],
    false,
    [],
  ]);
  expect(readMapColumn(undefined)).toEqual(new Map());
});
