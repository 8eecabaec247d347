import { expect, it } from 'vitest';
import { readSetColumn, readMapColumn } from '../../../../shared/ovsdb/rows.ts';
import { northboundFile } from '../../../../test/fakes/products/northbound-files.ts';
import type { OvsdbContents } from './contents.ts';
import { parseOvsdbFile } from './read-database.ts';
import { formatOvsdbRecord } from './records.ts';

/** Without default values, which only a backup lists, and with the elements of sets and maps in order. */
function plain(contents: OvsdbContents) {
  const entries = contents.tables.flatMap((table) =>
    [...contents.rows(table)].flatMap(([uuid, row]) =>
      Object.entries(row).map(([column, value]) => {
        const items = readMapColumn(value).size > 0 ? [...readMapColumn(value)] : readSetColumn(value);
        return [
          `${table} ${uuid} ${column}`,
          items
            .map((item) => JSON.stringify(item))
            .toSorted()
            .join(),
        ] as const;
      }),
    ),
  );
  const isOptionalFlag = (key: string) => key.endsWith(' enabled');
  const defaults = ['', '""', '0', 'false', '["map",[]]'];
  return Object.fromEntries(
    entries.filter(([key, value]) => !defaults.includes(value) || (isOptionalFlag(key) && value === 'false')),
  );
}

it('replays the log of a clustered file to the rows that its server had', () => {
  const replayed = parseOvsdbFile(northboundFile('site-23.03-clustered'));
  expect([...replayed.rows('Logical_Switch').values()].map(({ name }) => name)).toEqual(['ls0', 'büro']);
  expect(plain(replayed)).toEqual(plain(parseOvsdbFile(northboundFile('site-23.03-backup'))));
});

it('reads what it has written', () => {
  const contents = parseOvsdbFile(northboundFile('site-23.03-clustered'));
  const again = parseOvsdbFile(Buffer.from(contents.toFile()));
  expect([again.schema, plain(again)]).toEqual([contents.schema, plain(contents)]);
});

const column = { type: 'string' };
const schema = (version: string, columns: object) => ({ name: 'D', version, tables: { T: { columns } } });
const cluster = (...records: readonly object[]) =>
  Buffer.from(records.map((record) => formatOvsdbRecord(record).replace('JSON', 'CLUSTER')).join(''));
const start = {
  prev_index: 1,
  prev_data: [schema('1.0.0', { a: column, b: column }), { T: { x: { a: '1', b: '2' } } }],
};
const insert = (index: number, uuid: string) => ({ index, data: [null, { T: { [uuid]: {} } }] });

it('drops the entries that a later leader has overwritten', () => {
  const file = cluster(
    start,
    insert(2, 'kept'),
    insert(3, 'lost'),
    insert(4, 'lost too'),
    { term: 3 },
    insert(3, 'new'),
  );
  expect([...parseOvsdbFile(file).rows('T').keys()]).toEqual(['x', 'kept', 'new']);
});

it('keeps the rows over a conversion that does not repeat them', () => {
  const contents = parseOvsdbFile(cluster(start, { index: 2, data: [schema('2.0.0', { a: column }), null] }));
  expect([contents.schema.version, [...contents.rows('T')]]).toEqual(['2.0.0', [['x', { a: '1' }]]]);
});

const backup = northboundFile('site-23.03-backup');
const second = backup.indexOf('OVSDB JSON', 1);

it.each([
  [Buffer.alloc(0), 'is empty'],
  [Buffer.from('switch 1234 (ls0)\n'), 'is not an OVSDB database file'],
  [backup.subarray(0, -1), `is truncated: record 2, at byte ${second}`],
  [backup.subarray(0, second + 20), 'is truncated: record 2'],
  [northboundFile('site-23.03-clustered').subarray(0, -5), 'is truncated'],
  [Buffer.from(backup.toString().replace('10.1.0.11', '10.1.0.99')), 'does not match its checksum'],
  [Buffer.from(backup.toString().replaceAll('\n', '\r\n')), 'has no valid header'],
  [Buffer.from(formatOvsdbRecord([1])), 'neither a schema nor a transaction'],
  [cluster({ name: 'D', remote_addresses: ['tcp:192.0.2.1:6643'] }), 'had not joined its cluster'],
  [cluster(start, insert(3, 'gap')), 'entry 3 of its Raft log is out of order'],
])('refuses the bad file %#', (file, why) => {
  expect(() => parseOvsdbFile(file)).toThrow(why);
});
