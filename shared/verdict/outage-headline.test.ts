import { expect, it } from 'vitest';
import { buildVerdictInput, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import { hanging, impairedBy, threeVoters, twoBackups, withNodes } from '../../test/fakes/shared/states.ts';
import type { VerdictInput, StatusMark } from './verdict-types.ts';
import { computeVerdict } from './verdict.ts';

const silent = cluster(['silent', 'silent']);
const south = { id: 'sb', short: 'OVN SB' };
const northd = { name: 'northd', nodes: [] };

it.for<[text: string, detail: string, StatusMark, VerdictInput]>([
  ['Unknown', 'Not observed yet', 'todo', buildVerdictInput([])],
  ['Unknown', 'No node is running', 'stopped', buildVerdictInput([silent], ['node-1', 'node-2'])],
  [
    'Unknown',
    'The engine does not respond',
    'stopped',
    withNodes(buildVerdictInput([silent], ['node-1']), { 'node-2': { state: 'unreachable' } }),
  ],
  [
    'No response',
    'OVN NB',
    'todo',
    withNodes(buildVerdictInput([silent], ['node-1']), { 'node-2': { state: 'paused' } }),
  ],
  [
    'Unknown',
    'The servers of OVN NB refuse to report their state',
    'todo',
    buildVerdictInput([withReplicaOverrides(silent, { 'node-1': { refusesStatus: true } })]),
  ],
  [
    'Unknown',
    'Some servers of OVN NB do not report their state',
    'todo',
    buildVerdictInput([withReplicaOverrides(twoBackups(), { 'node-1': hanging })]),
  ],
  [
    'Checking…',
    'Waiting for northd',
    'run',
    buildVerdictInput([
      threeVoters({
        parts: [
          { ...northd, asking: true },
          { name: 'other', nodes: ['node-1'] },
        ],
      }),
    ]),
  ],
  [
    'Starting…',
    'Waiting for northd',
    'run',
    {
      ...buildVerdictInput([
        threeVoters({
          parts: [
            { ...northd, initial: true },
            { name: 'other', nodes: ['node-1'] },
          ],
        }),
      ]),
      state: 'forming',
    },
  ],
  [
    'Electing a leader',
    'OVN NB and OVN SB',
    'warn',
    buildVerdictInput([cluster(['up', 'up'], false), cluster(['up', 'up'], false, south)]),
  ],
  [
    'OVN NB has no quorum',
    'Disk full',
    'danger',
    buildVerdictInput([
      withReplicaOverrides(cluster(['up', 'up']), { 'node-2': impairedBy('cannot-write', 'Disk full') }),
    ]),
  ],
  [
    'OVN NB has no quorum',
    '0 of 1 respond, 1 is needed',
    'danger',
    buildVerdictInput([withReplicaOverrides(cluster(['silent']), { 'node-1': { kind: 'stopped' } })]),
  ],
  [
    'Some clients cannot write to OVN NB',
    'Full',
    'danger',
    buildVerdictInput([threeVoters({ outage: { why: 'Full', partly: true } }), threeVoters(south)]),
  ],
  [
    'Clients cannot write to OVN NB and OVN SB',
    'Full; Closed',
    'danger',
    buildVerdictInput([
      threeVoters({ outage: { why: 'Full.', partly: true } }),
      threeVoters({ ...south, outage: { why: 'Closed' } }),
    ]),
  ],
])('%s: %s', ([text, detail, mark, lab]) => {
  const ground = mark === 'danger' ? 'danger' : 'none';
  expect(computeVerdict(lab, 0)).toMatchObject({
    text,
    detail,
    mark,
    background: ground,
    margin: 0,
    expendable: [],
    healthy: false,
  });
});

it('shows a split during a deploy, even if another database has not formed yet', () => {
  const lab = buildVerdictInput([activeBackup(['active', 'active']), activeBackup(['backup', 'backup'], 1, south)]);
  expect(computeVerdict({ ...lab, state: 'forming' }, 0)).toMatchObject({ text: 'OVN NB is split', mark: 'danger' });
});

it('reports a missing load balancer before any database is observed, but not during the deploy', () => {
  const lab = withNodes(buildViewWithLinkFaults([threeVoters()], [], { entry: 'balancer' }), {
    balancer: { state: 'stopped' },
  });
  expect(computeVerdict({ ...lab, databases: [] }, 0).text).toBe('Clients cannot reach the databases');
  expect(computeVerdict({ ...lab, databases: [], state: 'forming' }, 0).mark).toBe('run');
});
