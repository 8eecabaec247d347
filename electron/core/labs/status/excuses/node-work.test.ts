import { expect, it } from 'vitest';
import { analyseFaults } from '../../../../../shared/incident/faults.ts';
import { IncidentTracker } from '../../../../../shared/incident/incident-tracker.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { NodeWorkKind } from '../../../../../shared/model/node-work.ts';
import { listRepairs } from '../../../../../shared/verdict/repairs.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';
import { threeNodeLab } from '../../../../../test/fakes/shared/lab-view.ts';
import { activeBackup, cluster } from '../../../../../test/fakes/shared/replicas.ts';
import { showNodeWork } from './node-work.ts';

const show = (view: LabView, kind: NodeWorkKind, node: string) =>
  showNodeWork(view, { kind, nodes: [node], isOtherProcess: true });
const listCodes = ({ warnings }: LabView) => warnings.map(({ code }) => code);

const upgrading = threeNodeLab(
  [cluster(['up', 'up', 'silent'])],
  {
    warnings: [
      { code: 'lab/at-risk', message: 'The quorum needs every vote.' },
      { code: 'node/away', message: 'node-3 is down.', node: 'node-3' },
      {
        code: 'tunnel/down',
        message: 'The tunnel between node-1 and node-3 is down.',
        path: { nodes: ['node-1', 'node-3'] },
      },
    ],
  },
  { 'node-3': { state: 'stopped' } },
);

const split = threeNodeLab([activeBackup(['active', 'active', 'backup'], 2)], {
  warnings: [{ code: 'database/split', message: 'node-1 and node-2 both accept writes.' }],
});

it('names the work in place of the warnings, the fault, the repair and the incident', () => {
  const view = show(upgrading, 'upgrade', 'node-3');
  expect(listCodes(view)).toEqual(['change/running', 'work/upgrade']);
  expect(computeVerdict(view, 0)).toMatchObject({ text: 'node-3 is upgrading', mark: 'run', healthy: false });
  expect([analyseFaults(view, []).faults, listRepairs(view, [])]).toEqual([[], []]);
  const tracker = new IncidentTracker();
  tracker.observe(view, 0);
  expect(tracker.incident).toBeNull();
});

it('still shows a fault on another node', () => {
  const fault = { code: 'replica/cannot-write', message: 'node-2 cannot write.', node: 'node-2' } as const;
  const view = show({ ...upgrading, warnings: [...upgrading.warnings, fault] }, 'upgrade', 'node-3');
  expect(analyseFaults(view, []).faults.map(({ nodes }) => nodes)).toEqual([['node-2']]);
  const { mark, detail } = computeVerdict(view, 0);
  expect([mark, detail]).toEqual(['warn', expect.stringContaining('node-3 is upgrading')]);
});

it('still says that clients cannot reach another node', () => {
  const warnings = [{ code: 'client/unreachable', message: 'Clients cannot reach node-2.', node: 'node-2' }] as const;
  expect(listCodes(show({ ...upgrading, warnings }, 'upgrade', 'node-3'))).toContain('client/unreachable');
});

it('stays red if writes fail meanwhile', () => {
  const view = threeNodeLab([activeBackup(['stopped', 'backup', 'backup'])]);
  expect(computeVerdict(show(view, 'upgrade', 'node-1'), 0)).toMatchObject({
    mark: 'danger',
    detail: 'node-1 is upgrading',
  });
});

it('shows no split for an old primary that is kept from writes, but for one that is not', () => {
  const rejoining = show(split, 'rejoin', 'node-1');
  expect(listCodes(rejoining)).toEqual(['change/running', 'work/rejoin']);
  expect(computeVerdict(rejoining, 0).text).toBe('node-1 is rejoining');
  const returning = show(split, 'return', 'node-1');
  expect(listCodes(returning)).toContain('database/split');
  expect(computeVerdict(returning, 0).mark).toBe('danger');
});
