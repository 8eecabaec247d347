import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { parseOvsdbSyncStatus } from './status.ts';

/** Commands and answers, recorded with ovsdb-server 3.1.0. */
const recorded = readFileSync(new URL('../../../../../test/fixtures/ovn/active-backup.txt', import.meta.url), 'utf8')
  .split(/^### /m)
  .flatMap((piece) => {
    const [, node, command, answer] = /^\[(\w+)\] \$ ([^\n]*)\n(.*?)# rc=0\n/s.exec(piece) ?? [];
    return command?.endsWith('ovsdb-server/sync-status') === true ? [{ node, command, answer: answer ?? '' }] : [];
  });

/** The last status in an answer, since a command line may contain several requests. */
const last = (answer: string) => answer.slice(answer.lastIndexOf('state: '));

describe('readSyncStatus on what was recorded', () => {
  test('reads every answer with a state', () => {
    const answers = recorded.filter(({ answer }) => answer.startsWith('state: '));
    expect(answers.length).toBe(12);
    for (const { answer } of answers) expect(['active', 'backup']).toContain(parseOvsdbSyncStatus(last(answer)).state);
  });

  test('reads an active server, a backup, and a backup that does not replicate all tables', () => {
    const of = (node: string, n: number) =>
      parseOvsdbSyncStatus(recorded.filter((one) => one.node === node)[n]?.answer ?? '');
    expect(of('db1', 0)).toEqual({
      state: 'active',
      source: null,
      sourceLine: null,
      isReplicating: false,
      excludedTables: [],
    });
    expect(of('db2', 0)).toEqual({
      state: 'backup',
      source: 'tcp:10.233.0.11:6641',
      sourceLine: 'replicating: tcp:10.233.0.11:6641',
      isReplicating: true,
      excludedTables: [],
    });
    expect(of('db3', 0)).toMatchObject({
      source: 'tcp:10.233.0.11:6641',
      excludedTables: ['OVN_Northbound:Address_Set'],
    });
  });

  test('reads a backup whose source has never responded', () => {
    const connecting = recorded.find(({ answer }) => answer.includes('connecting: '));
    expect(parseOvsdbSyncStatus(last(connecting?.answer ?? ''))).toMatchObject({
      state: 'backup',
      source: 'tcp:192.0.2.254:6641',
      sourceLine: 'connecting: tcp:192.0.2.254:6641',
      isReplicating: false,
    });
  });
});

describe('readSyncStatus in other words', () => {
  test('reads the output of OVS 3.5, which has the database in the first line, and commas between tables', () => {
    const text =
      'database: OVN_Northbound\nstate: backup\nreplicating: tcp:10.1.0.11:6641\nexclude: OVN_Northbound:A,OVN_Northbound:B\n';
    expect(parseOvsdbSyncStatus(text)).toMatchObject({
      source: 'tcp:10.1.0.11:6641',
      excludedTables: ['OVN_Northbound:A', 'OVN_Northbound:B'],
    });
  });

  test.each([
    ['state: backup\nnot connected to ssl:10.1.0.11:6641\n', 'ssl:10.1.0.11:6641'],
    ['state: backup\nReplication to (tcp:10.1.0.11:6641) failed\n', 'tcp:10.1.0.11:6641'],
  ])('%j is not replicating', (text, from) => {
    expect(parseOvsdbSyncStatus(text)).toMatchObject({ source: from, isReplicating: false });
  });

  test.each(['', 'nothing', 'state: standby', '"ovsdb-server/sync-status" is not a valid command'])(
    'fails for %j',
    (text) => {
      expect(() => parseOvsdbSyncStatus(text)).toThrow(/Unexpected output/);
    },
  );
});
