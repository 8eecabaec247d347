import { expect, it } from 'vitest';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { MemberView } from '../../../../../shared/model/member-view.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { advise } from '../../../../../shared/verdict/remedy.ts';
import { listRepairs } from '../../../../../shared/verdict/repairs.ts';
import { threeNodeLab } from '../../../../../test/fakes/shared/lab-view.ts';
import { database, replica } from '../../../../../test/fakes/shared/replicas.ts';
import { withStaleMembershipWarnings } from './stale-membership.ts';

const stored = (clusterId: string, ...numbers: number[]) => ({
  clusterId,
  servers: numbers.map((n) => ({ id: `${clusterId}${n}`, address: `10.0.0.${n}`, node: `node-${n}` })),
});
const oldVoter = { kind: 'stopped', answers: false, stored: stored('old', 1, 2, 3) } as const;
const recovered = database([
  replica(1, { kind: 'leader', leads: true, stored: stored('new', 1) }),
  replica(2, oldVoter),
  replica(3, oldVoter),
]);
const stoppedWarning = (node: string): Warning => ({
  code: 'replica/stopped',
  message: `OVN NB is stopped on ${node}.`,
  node,
  database: 'nb',
  ...advise('lab', 'Start it', { do: 'type', node, command: 'systemctl start nb' }),
});
const check = (overrides: Partial<LabView> = {}, hasPersisted = true) =>
  withStaleMembershipWarnings(
    threeNodeLab([recovered], { warnings: ['node-2', 'node-3'].map(stoppedWarning), ...overrides }),
    [],
    () => hasPersisted,
  );

it('replaces the advice to start the old servers, and advises nothing while the better data is not known', () => {
  const view = check();
  expect(view.warnings.map(({ code, node, fix, followsFrom }) => [code, node, fix ?? followsFrom?.code])).toEqual([
    ['replica/stale-membership', 'node-2', expect.stringContaining('It is not known')],
    ['replica/stale-membership', 'node-3', expect.stringContaining('It is not known')],
    ['replica/stopped', 'node-2', 'replica/stale-membership'],
    ['replica/stopped', 'node-3', 'replica/stale-membership'],
  ]);
  expect(listRepairs(view, [])).toEqual([]);
});

it('advises removing the old voters that the running cluster still lists as members', () => {
  const members = [{ name: 'node-1' }, { name: 'node-2' }, { name: 'third', node: 'node-3' }] as MemberView[];
  expect(listRepairs(check({ members }), [])).toEqual([
    { do: 'remove-member', node: 'node-2', force: true },
    { do: 'remove-member', node: 'node-3', force: true },
  ]);
});

it('does not let the old voters be replaced as if they had been removed', () => {
  const advice = advise('lab', 'Replace it', { do: 'replace-member', node: 'node-2' });
  const warnings: Warning[] = [{ code: 'node/not-a-member', message: 'No member.', node: 'node-2', ...advice }];
  expect(listRepairs(check({ warnings }), [])).toEqual([]);
});

it('keeps the diagnosis of a wiped server, whose configuration alone names a cluster that it cannot form', () => {
  const running = stored('a', 1, 2, 3);
  const wiped = database([
    replica(1, { kind: 'leader', leads: true, stored: running }),
    replica(2, { kind: 'stopped', answers: false, stored: { ...stored('configured', 1, 2, 3), clusterId: null } }),
    replica(3, { stored: running }),
  ]);
  const removal = { do: 'remove-member', node: 'node-2', force: true } as const;
  const crash: Warning = { ...stoppedWarning('node-2'), code: 'replica/crashing' };
  const listCodes = (view: LabView) => view.warnings.map(({ code }) => code);

  const diagnosed = check({ databases: [wiped], warnings: [{ ...crash, ...advise('lab', 'Remove it', removal) }] });
  expect([listCodes(diagnosed), listRepairs(diagnosed, [])]).toEqual([['replica/crashing'], [removal]]);
  expect(listCodes(check({ databases: [wiped], warnings: [crash] }))).toContain('replica/stale-membership');
});

it('waits before it believes the member list of a server that has just started', () => {
  const nodes = threeNodeLab([recovered]).nodes.map((node) => ({ ...node, since: 100_000 }));
  const isWarned = (at: number) => check({ nodes, at }, false).warnings.some(({ code }) => code.includes('stale'));
  expect([isWarned(101_000), isWarned(120_000)]).toEqual([false, true]);
});
