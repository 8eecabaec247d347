import { describe, expect, test } from 'vitest';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import { activeBackup } from '../../../../../test/fakes/shared/replicas.ts';
import { diffOvsdbRows, type RowDifference } from './row-lag.ts';
import { ProblemDebouncer } from '../../../../core/observers/problem-debouncer.ts';
import { listActiveBackupWarnings, type ActiveBackupDatabase } from './warnings.ts';

const row = (name: string) => ({ table: 'Logical_Switch', name, hash: name });
const nothing: RowDifference = { missing: [], changed: [], surplus: [] };

/** Returns the warnings of one lab at a time. */
const make =
  (subject: ActiveBackupDatabase, lasting = new ProblemDebouncer()) =>
  (now: number) =>
    lasting.runRound(now, (lasts) => listActiveBackupWarnings({ lab: 'a', observers: [subject] }, lasts));

/** Warnings about a database that has been in this state for four seconds. */
function warned(view: DatabaseView, found: RowDifference | null = nothing) {
  const warnings = make({ getView: () => view, getRowDifference: () => found });
  warnings(0);
  return warnings(4000);
}

describe('the warnings of active-backup', () => {
  test('there are none if all is well', () => {
    expect(warned(activeBackup(['active', 'backup', 'backup']))).toEqual([]);
  });

  test('a split, with the rows that exist only on one node', () => {
    const found = { missing: [row('a')], changed: [], surplus: [row('b'), row('c')] };
    expect(warned(activeBackup(['active', 'active', 'backup']), found)).toMatchObject([
      {
        code: 'database/split',
        message:
          'OVN NB is split: node-1 and node-2 are active, and both accept writes. Only on node-1: 1 row: Logical_Switch a. Only on node-2: 2 rows: Logical_Switch b, Logical_Switch c.',
        fix: 'Choose the node that keeps its rows: `quorate do a mend node-1` or `quorate do a mend node-2`. Rows that only the others have are saved in a file there.',
        database: 'nb',
      },
    ]);
    expect(warned(activeBackup(['active', 'active']))[0]?.message).toContain('They still have the same rows.');
  });

  test('waits for the first comparison of a split, but not forever', () => {
    const split = activeBackup(['active', 'active']);
    let found: RowDifference | null = null;
    const lasting = new ProblemDebouncer();
    const warnings = make({ getView: () => split, getRowDifference: () => found }, lasting);
    const at = (now: number) => [warnings(now)[0]?.message, lasting.waiting];
    const message = 'OVN NB is split: node-1 and node-2 are active, and both accept writes.';
    expect(at(0)).toEqual([undefined, true]);
    expect(at(600)).toEqual([`${message} Their rows have not been compared yet.`, true]);
    expect(at(5000)).toEqual([`${message} Their rows have not been compared yet.`, false]);
    found = { missing: [row('a')], changed: [], surplus: [] };
    expect(at(5100)).toEqual([`${message} Only on node-1: 1 row: Logical_Switch a.`, false]);
  });

  test('a split of three, with the rows that exist only on one node, or are missing only there', () => {
    const rows = { a: row('a'), ab: row('ab'), abToo: row('ab'), c: row('c') };
    const holds: Readonly<Record<string, ReadonlyMap<string, ReturnType<typeof row>>>> = {
      'node-1': new Map([
        ['1', rows.a],
        ['2', rows.ab],
      ]),
      'node-2': new Map([['2', rows.abToo]]),
      'node-3': new Map([['3', rows.c]]),
    };
    const view = activeBackup(['active', 'active', 'active']);
    const compared = (source: string, copy: string) =>
      diffOvsdbRows(holds[source] ?? new Map<string, never>(), holds[copy] ?? new Map<string, never>());
    const warnings = make({ getView: () => view, getRowDifference: compared });
    warnings(0);
    expect(warnings(4000)[0]?.message).toBe(
      'OVN NB is split: node-1, node-2 and node-3 are active, and all accept writes. Only on node-1: 1 row: Logical_Switch a. Only on node-3: 1 row: Logical_Switch c. Missing on node-3: 1 row: Logical_Switch ab.',
    );
    const silent = {
      getView: () => view,
      getRowDifference: (a: string, b: string) => (b === 'node-3' ? null : compared(a, b)),
    };
    const unknown = make(silent);
    unknown(0);
    expect(unknown(4000)[0]?.message).toMatch(/all accept writes\. Their rows have not been compared yet\.$/);
  });

  test('a backup with a wrong source comes with the command that changes it, except if Pacemaker sets the source', () => {
    const well = activeBackup(['active', 'backup']);
    const elsewhere = { from: 'tcp:172.28.31.100:6641', node: null, connected: false, behind: null, exclude: [] };
    const wrong = { ...well, replicas: well.replicas.map((one, i) => (i === 1 ? { ...one, sync: elsewhere } : one)) };
    const [byHand] = warned(wrong);
    expect(byHand).toMatchObject({
      code: 'replica/not-in-sync',
      node: 'node-2',
      fix: 'Let node-2 replicate from node-1: `quorate do a repoint node-2 --set source=node-1`',
    });
    const [managed] = warned({ ...wrong, promotedBy: 'Pacemaker' });
    expect(managed).toMatchObject({ code: 'replica/not-in-sync', node: 'node-2' });
    expect(managed?.fix).toBe('The cause is not known.');
  });

  test('a database without an active copy', () => {
    expect(warned(activeBackup(['dead', 'backup', 'backup']))).toMatchObject([
      {
        code: 'database/no-active',
        message: 'OVN NB has no active copy, so writes fail. The copies on node-2 and node-3 can only be read.',
        fix: 'Promote node-2 or node-3: `quorate do a promote node-2`',
      },
    ]);
    expect(warned(activeBackup(['dead', 'stopped', 'stopped']))).toMatchObject([
      {
        code: 'database/no-active',
        message: 'OVN NB has no active copy, so writes fail. Its servers on node-2 and node-3 are stopped.',
        fix: 'Start the servers on node-2: `quorate do a start-servers node-2`',
      },
    ]);
    expect(warned(activeBackup(['cut', 'backup']))).toMatchObject([
      { code: 'database/no-active', fix: expect.stringContaining('Reconnect node-1') as string },
    ]);
    const managed = activeBackup(['dead', 'backup'], 1, { promotedBy: 'Pacemaker' });
    expect(warned(managed)[0]?.fix).toBe('Pacemaker should promote a copy. Check its status.');
  });

  test('an active server that hangs, and not that its backups are out of sync', () => {
    const [active, ...backups] = activeBackup(['active', 'backup', 'backup']).replicas;
    const hung = { ...active, kind: 'unknown', answers: false } as const;
    const view = (facts: Partial<DatabaseView>) =>
      ({ ...activeBackup([]), replicas: [hung, ...backups], ...facts }) as DatabaseView;
    const outage = { why: 'node-1 is active, but does not respond' };
    expect(warned(view({})).map(({ code }) => code)).toEqual(['replica/not-in-sync', 'replica/not-in-sync']);
    expect(warned(view({ outage }))).toEqual([
      {
        code: 'database/active-silent',
        message: 'The active server of OVN NB on node-1 does not respond, so writes fail.',
        fix: 'A restart keeps its rows: `quorate restart a node-1`. Or `quorate kill a node-1`, then promote node-2 or node-3: `quorate do a promote node-2`',
        remedies: [{ do: 'restart', nodes: ['node-1'] }],
        node: 'node-1',
        database: 'nb',
      },
    ]);
    expect(warned(view({ outage, promotedBy: 'Pacemaker' }))[0]?.fix).toMatch(/^Pacemaker should restart it/);
  });

  test('a backup of a backup, and one without a connection', () => {
    const chain = activeBackup(['active', 'backup', 'backup'], 2);
    expect(warned(chain).map(({ code, node }) => [code, node])).toContainEqual(['replica/backup-of-backup', 'node-3']);
    const base = activeBackup(['active', 'backup']);
    const lost = {
      ...base,
      replicas: base.replicas.map((one) =>
        one.sync === undefined
          ? one
          : { ...one, status: 'replicating: tcp:172.28.31.11:6641', sync: { ...one.sync, connected: false } },
      ),
    };
    expect(warned(lost)).toMatchObject([
      {
        code: 'replica/not-in-sync',
        message:
          'The copy of OVN NB on node-2 is not in sync: no connection to node-1. Its own status is `replicating: tcp:172.28.31.11:6641`.',
        node: 'node-2',
      },
    ]);
  });

  test('a short interruption causes no warning', () => {
    const warnings = make({ getView: () => activeBackup(['active', 'active']), getRowDifference: () => nothing });
    expect(warnings(0)).toEqual([]);
    expect(warnings(499)).toEqual([]);
    expect(warnings(500)).toHaveLength(1);
  });
});
