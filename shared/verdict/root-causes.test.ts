import { expect, test } from 'vitest';
import { buildVerdictInput, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import type { Warning } from '../model/warning.ts';
import { actionRemedy, advise, formatRemedyCommand } from './remedy.ts';
import { listRepairs } from './repairs.ts';
import { withRootCauses } from './root-causes.ts';
import type { VerdictInput } from './verdict-types.ts';

const warning = (code: Warning['code'], node?: string, more: Partial<Warning> = {}): Warning => ({
  code,
  message: `${code}.`,
  ...(node === undefined ? {} : { node }),
  ...more,
});
const offering = (action: string, node: string) => advise('a', '', actionRemedy(action, node));

/** Returns the code of each warning's root cause, and the repairs. */
function judge(lab: VerdictInput, ...warnings: readonly Warning[]) {
  const linked = withRootCauses({ ...lab, warnings });
  return {
    causes: linked.warnings.map(({ followsFrom }) => followsFrom?.code ?? null),
    repairs: listRepairs(linked, []).map((remedy) => formatRemedyCommand('a', remedy).replace('quorate ', '')),
  };
}

const healthy = buildVerdictInput([activeBackup(['active', 'backup', 'backup'])]);

test('a standby that is down does not explain why another does not replicate', () => {
  const lab = buildVerdictInput([activeBackup(['active', 'silent', 'backup'])], ['node-2']);
  const away = warning('node/away', 'node-2', { message: 'node-2 is not running.' });
  expect(judge(lab, away, warning('address/nowhere')).causes).toEqual([null, 'node/away']);
  const notInSync = (node: string) =>
    warning('replica/not-in-sync', node, { database: 'nb', ...offering('repoint', node) });
  expect(judge(lab, away, notInSync('node-2'), notInSync('node-3'))).toEqual({
    causes: [null, 'node/away', null],
    repairs: ['start a node-2', 'do a repoint node-3'],
  });
});

test('a server that its manager has stopped in a partition is not started', () => {
  const votes = withReplicaOverrides(cluster(['cut', 'up', 'up'], true, { id: 'votes' }), {
    'node-1': { cutFrom: ['node-2', 'node-3'] },
  });
  const managed = activeBackup(['stopped', 'active', 'backup'], 2, { promotedBy: 'Patroni' });
  const cut = warning('link/cut', undefined, advise('a', '', { do: 'heal' }));
  const underRunningManager = warning('status/stopped', 'node-1', { database: 'nb' });
  expect(judge(buildVerdictInput([managed, votes]), cut, underRunningManager).causes).toEqual([null, 'link/cut']);
  expect(judge(buildVerdictInput([managed, votes]), cut, warning('address/nowhere')).causes).toEqual([
    null,
    'link/cut',
  ]);
  const judgeReport = (node: string, message: string) =>
    judge(buildVerdictInput([managed, { ...votes, short: 'etcd' }]), cut, {
      ...warning('status/warning', node, { database: 'nb' }),
      message,
    }).causes[1];
  expect(judgeReport('node-1', 'node-1: Patroni does not reach etcd.')).toBe('link/cut');
  expect(judgeReport('node-2', 'node-2: Patroni does not reach etcd.')).toBeNull();
  expect(judgeReport('node-1', 'node-1: Patroni is paused.')).toBeNull();
  const stopped = warning('replica/stopped', 'node-1', { database: 'nb', ...offering('start-services', 'node-1') });
  expect(judge(buildVerdictInput([managed, votes]), stopped, cut)).toEqual({
    causes: ['link/cut', null],
    repairs: ['heal a'],
  });
  const keepsServers = { ...votes, withoutQuorum: 'freezes' } as const;
  expect(judge(buildVerdictInput([managed, keepsServers]), stopped, cut).causes).toEqual([null, null]);
});

test('stated links lead to one root, and neither a cycle nor a missing or informational cause hides a fault', () => {
  const after = (code: Warning['code'], cause: Warning['code']) =>
    warning(code, undefined, { followsFrom: { code: cause } });
  expect(judge(healthy, after('x/a', 'x/b'), after('x/b', 'x/c'), after('x/c', 'x/a')).causes).toEqual([
    'x/c',
    'x/c',
    null,
  ]);
  const note = warning('x/note', undefined, { informational: true });
  expect(judge(healthy, after('x/a', 'x/gone'), after('x/b', 'x/note'), note).causes).toEqual([null, null, null]);
});

test('a promotion comes after the repair of its cause, and never undoes work in progress', () => {
  const lab = buildVerdictInput([activeBackup(['stopped', 'backup'])]);
  const outage = warning('database/no-active', undefined, { database: 'nb', ...offering('promote', 'node-2') });
  const cause = warning('replica/stopped', 'node-1', { database: 'nb', ...offering('resume', 'node-1') });
  expect(judge(lab, outage, cause).repairs).toEqual(['do a resume node-1', 'do a promote node-2']);
  const restart = warning('host/silent', 'node-1', advise('a', '', { do: 'restart', nodes: ['node-1'] }));
  expect(judge(lab, outage, restart, { ...cause, code: 'replica/restoring' }).repairs).toEqual(['do a resume node-1']);
});

test('no repair starts a node that runs', () => {
  expect(judge(healthy, warning('x/a', 'node-1', advise('a', '', { do: 'start', nodes: ['node-1'] }))).repairs).toEqual(
    [],
  );
});

test('an interface that is down explains only what needs its network', () => {
  const raft = buildVerdictInput([cluster(['up', 'up', 'up'], true, { id: 'nb' })]);
  const nodes = raft.nodes.map((node, index) => ({
    ...node,
    addresses: [
      { network: 'a-mgmt', address: `172.28.31.${11 + index}` },
      { network: 'a-underlay', address: `172.28.32.${11 + index}` },
    ],
  }));
  const lab = { ...raft, nodes };
  const down = (...lostAddresses: readonly string[]) =>
    warning('interface/down', 'node-2', { lostAddresses, ...advise('a', '', { do: 'type', command: 'up' }) });
  const symptoms = [
    warning('replica/unreachable', 'node-2', { database: 'nb', ...offering('repoint', 'node-2') }),
    warning('northd/not-working', 'node-2', { peers: [] }),
    warning('address/twice', undefined, { path: { nodes: ['node-1', 'node-2'] } }),
    warning('tunnel/down', 'node-3', { path: { network: 'a-underlay', nodes: ['node-3', 'node-2'] } }),
    warning('replica/unreachable', 'node-3', { database: 'nb' }),
    warning('replica/low-on-disk', 'node-2'),
  ];
  const cause = 'interface/down';
  expect(judge(lab, down('172.28.31.12'), ...symptoms.slice(0, 5))).toEqual({
    causes: [null, cause, cause, cause, null, null],
    repairs: ['up'],
  });
  expect(judge(lab, down(), ...symptoms).causes).toEqual([null, null, null, null, cause, null, null]);
});
