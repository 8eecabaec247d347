import { describe, expect, test } from 'vitest';
import { readRecordedLxdResponse, readRecordedLxdBytes } from '../../../../test/fakes/products/recorded-lxd.ts';
import { DqliteReader } from './dqlite-wire.ts';
import { readRaftMetadata } from './raft-metadata.ts';
import { parseRaftNodeLines, readRaftNodes } from './raft-node.ts';
import { parseSqlResults } from './sql-results.ts';

const bytes = (word: string) => readRecordedLxdBytes('dqlite-answers.txt', word);
const server = (n: number) => ({ id: String(n), address: `10.77.8.1${n}:8443`, role: 'voter' });

describe('DqliteReader', () => {
  test('reads the leader, that there is none, and the servers', () => {
    const reader = new DqliteReader();
    expect(reader.feed(bytes('leader'))).toEqual([{ kind: 'leader', leader: '10.77.8.11:8443' }]);
    expect(reader.feed(bytes('no-leader'))).toEqual([{ kind: 'leader', leader: null }]);
    expect(reader.feed(bytes('servers'))).toEqual([{ kind: 'servers', servers: [1, 2, 3].map(server) }]);
  });

  test('reads responses that arrive in pieces or together, and ignores other messages', () => {
    const all = Buffer.concat(['servers', 'other', 'leader', 'no-leader'].map(bytes));
    const whole = new DqliteReader().feed(all).map(({ kind }) => kind);
    expect(whole).toEqual(['servers', 'leader', 'leader']);
    const reader = new DqliteReader();
    expect([...all].flatMap((byte) => reader.feed(Uint8Array.of(byte))).map(({ kind }) => kind)).toEqual(whole);
  });

  test('reads the message of a failure, and rejects one without an end', () => {
    const failure = Buffer.alloc(24);
    failure.writeUInt32LE(2, 0);
    failure.write('not ldr', 16);
    expect(new DqliteReader().feed(failure)).toEqual([{ kind: 'failure', message: 'not ldr' }]);
    failure.fill(0x61, 16);
    expect(() => new DqliteReader().feed(failure)).toThrow(RangeError);
  });
});

test('reads term and vote from the newer of two metadata files', () => {
  const [first, second] = ['metadata1', 'metadata2'].map((word) => readRecordedLxdBytes('raft-metadata.txt', word));
  if (first === undefined || second === undefined) throw new Error('both are recorded');
  expect(readRaftMetadata([first, second])).toEqual({ term: 2, vote: null });
  const voted = Uint8Array.from(second);
  voted.set([5], 8);
  voted.set([7], 16);
  voted.set([3], 24);
  expect(readRaftMetadata([voted, first])).toEqual({ term: 7, vote: '3' });
  // A file that is being written is shorter or empty.
  expect(readRaftMetadata([voted.subarray(0, 16), first])).toEqual({ term: 2, vote: null });
  expect(readRaftMetadata([null, new Uint8Array(0)])).toBeNull();
  const format = Uint8Array.from(first);
  format.set([2], 0);
  expect(readRaftMetadata([format])).toBeNull();
});

test('reads the local copy of the servers from the daemon or from the output of sqlite3', () => {
  const rows = parseSqlResults(readRecordedLxdResponse('sql-raft-nodes.txt'))[0] ?? [];
  expect(readRaftNodes(rows)).toEqual([1, 2, 3].map(server));
  expect(parseRaftNodeLines('1|10.77.8.11:8443|0\n2|10.77.8.12:8443|0\n3|10.77.8.13:8443|0\n')).toEqual(
    [1, 2, 3].map(server),
  );
  expect(parseRaftNodeLines('4|10.77.8.14:8443|1\n5|10.77.8.15:8443|2\n').map(({ role }) => role)).toEqual([
    'stand-by',
    'spare',
  ]);
  expect(readRaftNodes(parseSqlResults(readRecordedLxdResponse('sql-raft-nodes-standalone.txt'))[0] ?? [])).toEqual([]);
  expect(parseRaftNodeLines('')).toEqual([]);
  expect(() => parseSqlResults({ Results: [{ columns: ['id'] }] })).toThrow(/unknown format/);
});
