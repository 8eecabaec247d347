import { expect, test } from 'vitest';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { listRepairs } from '../../../../../shared/verdict/repairs.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';
import { buildVerdictInput, withReplicaOverrides } from '../../../../../test/fakes/shared/judged.ts';
import { activeBackup, cluster, dqlite } from '../../../../../test/fakes/shared/replicas.ts';
import { withMissingWarnings } from './missing-warnings.ts';

const viewOf = (database: DatabaseView, dead: readonly string[] = [], warnings: readonly Warning[] = []) =>
  ({ ...buildVerdictInput([database], dead), observed: true, warnings, at: 0 }) as unknown as LabView;

const said = (view: LabView, hasLasted = true) =>
  withMissingWarnings(view, [], () => hasLasted).warnings.map(({ message, fix }) => `${message} ${fix ?? ''}`.trim());

test('a green lab, one at rest and one that a run changes get none', () => {
  const dead = viewOf(dqlite(['up', 'up', 'gone']), ['node-3']);
  expect(said(viewOf(cluster(['up', 'up', 'up'])))).toEqual([]);
  expect(said(viewOf(dqlite(['gone', 'gone', 'gone']), ['node-1', 'node-2', 'node-3']))).toEqual([]);
  expect([said(dead), said({ ...dead, state: 'forming' })]).toEqual([['node-3 is not running.'], []]);
});

test('a server that hangs gets a warning and a button, but only after it has lasted', () => {
  const view = viewOf(dqlite(['up', 'up', 'silent']));
  const repairs = (hasLasted: boolean) =>
    listRepairs(
      withMissingWarnings(view, [], () => hasLasted),
      [],
    );
  expect([said(view, false), repairs(false)]).toEqual([[], []]);
  expect(said(view)).toEqual([expect.stringMatching(/does not respond on node-3\.$/)]);
  expect(repairs(true)).toEqual([{ do: 'restart', nodes: ['node-3'] }]);
});

test('a warning about a link of that node does not explain its silence', () => {
  const link: Warning = { code: 'replica/half-connected', message: 'Link.', node: 'node-3', peers: ['node-1'] };
  const own: Warning = { code: 'replica/stopped', message: 'Own.', node: 'node-3' };
  const counts = [link, own].map((one) => said(viewOf(dqlite(['up', 'up', 'silent']), [], [one])).length);
  expect(counts).toEqual([2, 1]);
});

test('an amber headline is never without a warning, which says if no repair is known', () => {
  const managed = activeBackup(['active', 'backup'], 1, { promotedBy: 'Manager' });
  const passedOver = withReplicaOverrides(managed, { 'node-2': { passedOver: 'node-2 has priority 0' } });
  expect(said(viewOf(passedOver))).toEqual([
    'Can lose only node-2: node-2 has priority 0. No repair is known, but another node may help.',
  ]);
  expect(said(viewOf(cluster(['up', 'up'])))).toEqual(['Cannot lose a node. More nodes would let it lose one.']);
});

test('the headline after a failover names the dead node', () => {
  const view = viewOf(activeBackup(['dead', 'active', 'backup'], 2), ['node-1']);
  expect(computeVerdict(view, 0).detail).toMatch(/^node-1 is not running · /);
});

test('advice on the size of the quorum does not hide that a fault has no known repair', () => {
  const size: Warning = { code: 'database/even-voters', message: 'Even.', fix: 'Add a node.' };
  const fault: Warning = { code: 'replica/crashing', message: 'Crashes.', node: 'node-3' };
  const view = viewOf(dqlite(['up', 'up', 'silent']), [], [size, fault]);
  expect(said(view)).toEqual(['Even. Add a node.', 'Crashes. No repair is known.']);
});

test('an election that lasts is waited for, not called beyond repair', () => {
  expect(said(viewOf(cluster(['up', 'up', 'up'], false)))).toEqual([
    expect.stringMatching(/^Electing a leader: .*\. Wait for the election to end\./),
  ]);
});
