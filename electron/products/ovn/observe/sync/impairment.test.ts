import { expect, it } from 'vitest';
import { activeBackup } from '../../../../../test/fakes/shared/replicas.ts';
import { RowLagMeter } from './row-lag.ts';
import { diagnoseSyncImpairment, diagnoseSyncOutage } from './impairment.ts';

const [active, backup] = activeBackup(['active', 'backup']).replicas;
const healthy = { databaseName: 'OVN NB', laggingRows: 0, surplusRows: 0, failedWrite: null, isDiskFull: false };

it('copies that keep up and can write are not impaired', () => {
  for (const replica of [active, backup]) expect(replica && diagnoseSyncImpairment(replica, healthy)).toBeNull();
});

it('names an active server that cannot write, and a backup that does not catch up', () => {
  const failed = { ...healthy, failedWrite: { node: 'node-1', text: 'write failed (No space left on device)' } };
  expect(active && diagnoseSyncImpairment(active, { ...failed, isDiskFull: true })).toMatchObject({
    cause: 'cannot-write',
    message: 'node-1 cannot write to OVN NB: disk full',
  });
  expect(active && diagnoseSyncImpairment(active, failed), 'once there is room').toBeNull();
  expect(backup && diagnoseSyncImpairment(backup, { ...healthy, laggingRows: 12 })).toMatchObject({
    cause: 'behind',
    message: 'OVN NB on node-2 is 12 rows behind node-1 and does not catch up',
  });
});

it('a full disk counts before a write has failed, and another error gets no repair', () => {
  expect(backup && diagnoseSyncImpairment(backup, { ...healthy, isDiskFull: true })?.fix).toBe('Free space on node-2.');
  const quote = { node: 'node-1', text: 'write failed (Input/output error)' };
  expect(active && diagnoseSyncImpairment(active, { ...healthy, failedWrite: quote })).toMatchObject({
    fix: 'The cause is not known.',
    quote,
  });
});

it('counts a row as lagging after it has been missing for 3 s', () => {
  const row = (name: string) => ({ table: 'Logical_Switch', name, hash: name });
  const behind = new RowLagMeter();
  const at = (now: number, copy: readonly string[]) =>
    behind.measure(new Map([['1', row('a')]]), new Map(copy.map((uuid) => [uuid, row('a')])), [], now);
  expect(at(0, [])).toEqual({ rowsBehind: 0, overdueRows: 0, surplusRows: 0, hasRecentDifferences: true });
  expect(at(300, [])).toEqual({ rowsBehind: 1, overdueRows: 0, surplusRows: 0, hasRecentDifferences: true });
  expect(at(3000, [])).toEqual({ rowsBehind: 1, overdueRows: 1, surplusRows: 0, hasRecentDifferences: false });
  expect(at(3100, ['1'])).toEqual({ rowsBehind: 0, overdueRows: 0, surplusRows: 0, hasRecentDifferences: false });
});

it('does not call a backup behind that has a row of its own', () => {
  const rows = new Map([['1', { table: 'Logical_Switch', name: 'a', hash: 'a' }]]);
  const meter = new RowLagMeter();
  expect(meter.measure(new Map(), rows, [], 0).surplusRows).toBe(0);
  const { overdueRows: laggingRows, surplusRows } = meter.measure(new Map(), rows, [], 3000);
  expect(backup && diagnoseSyncImpairment(backup, { ...healthy, laggingRows, surplusRows })?.message).toBe(
    'OVN NB on node-2 has 1 row that node-1 lacks, and does not catch up',
  );
});

it('reports an outage if the only active server cannot write, or has not responded for 5 s', () => {
  const [first, second] = activeBackup(['active', 'backup']).replicas;
  if (first === undefined || second === undefined) throw new Error('no replicas');
  const impaired = { cause: 'cannot-write', message: 'node-1 cannot write to OVN NB: disk full' } as const;
  expect(diagnoseSyncOutage([first, second], 0)).toBeNull();
  expect(diagnoseSyncOutage([{ ...first, impaired }, second], 0)).toEqual({ why: impaired.message });
  expect(
    diagnoseSyncOutage(
      [
        { ...first, impaired },
        { ...second, leads: true },
      ],
      0,
    ),
  ).toBeNull();
  const hung = { ...first, kind: 'unknown', answers: false, observedAt: 1000 } as const;
  expect(diagnoseSyncOutage([hung, second], 6000)).toBeNull();
  expect(diagnoseSyncOutage([hung, second], 6001)).toEqual({ why: 'node-1 is active, but does not respond' });
  expect(diagnoseSyncOutage([{ ...hung, kind: 'gone' }, second], 6001)).toBeNull();
});

it('does not call it an unknown cause that a disconnected backup lacks rows', () => {
  expect(backup && diagnoseSyncImpairment({ ...backup, cut: true }, { ...healthy, laggingRows: 2 })).toBeNull();
});
