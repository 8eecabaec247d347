import { expect, test } from 'vitest';
import { activeBackup, cluster, replica } from '../../test/fakes/shared/replicas.ts';
import type { LabSummary } from '../../shared/model/lab.ts';
import type { NodeState } from '../../shared/model/node.ts';
import type { RunView } from '../../shared/model/run.ts';
import { getVerdictSeverity, computeVerdict } from '../../shared/verdict/verdict.ts';
import { getRunProgress } from '../lib/progress.ts';
import { words } from '../lib/words.ts';
import { formatLabCounts, buildLabRowContent, type LabRowFacts } from './lab-row.ts';
import { workloads } from '../../test/fakes/shared/workloads.ts';

function lab(states: readonly NodeState[], more: Partial<LabSummary> = {}): LabSummary {
  return {
    name: 'a',
    recipe: 'ovn-raft',
    recipeTitle: 'OVN Raft',
    createdAt: 0,
    nodes: states.map((state, index) => ({ name: `node-${index + 1}`, state, cut: false })),
    databases: [],
    state: 'complete',
    runId: null,
    warnings: [],
    ...more,
  };
}

const healthy: LabRowFacts = { run: undefined, databases: [], isEngineResponding: true, isWatched: true };
const northbound = (answers: readonly boolean[]) => cluster(answers.map((answering) => (answering ? 'up' : 'silent')));

test('a healthy lab shows its headline and a button to open it', () => {
  const row = buildLabRowContent(lab(['running', 'running', 'running']), {
    ...healthy,
    databases: [northbound([true, true, true])],
  });
  expect([row.mark, row.headline, row.suggestedAction.do, row.group]).toEqual([
    'ok',
    'Can lose any 1 node',
    'open',
    'running',
  ]);
});

test('a lab whose packets do not arrive needs attention', () => {
  const row = buildLabRowContent(lab(['running', 'running', 'running']), {
    ...healthy,
    databases: [northbound([true, true, true])],
    workloads: workloads({ judge: () => 'fails' }),
  });
  expect([row.mark, row.headline, row.group]).toEqual(['danger', 'No packets arrive', 'needs attention']);
});

test('the row names an interruption instead of an outage', () => {
  const warnings = [{ code: 'engine/restarted', message: 'It happened. Details.' }] as const;
  const summary = lab(['stopped', 'stopped', 'stopped'], { warnings });
  const row = buildLabRowContent(summary, { ...healthy, databases: [northbound([true, false, false])] });
  expect(row).toMatchObject({ headline: 'Stopped', note: 'It happened.', suggestedAction: { do: 'start-all' } });
});

test('the row names the nodes that it cannot see, and offers no repair', () => {
  const { replicas, ...database } = northbound([true, false, false]);
  const silent = replicas.map((one) => (one.answers ? one : ({ ...one, asking: true, silentSince: 1 } as const)));
  const databases = [{ ...database, replicas: silent }];
  expect(buildLabRowContent(lab(['running', 'running', 'running']), { ...healthy, databases })).toMatchObject({
    headline: 'Cannot see node-2 and node-3',
    tone: 'plain',
    suggestedAction: { do: 'open' },
  });
});

test('with one stopped node, the row names it and offers to start it', () => {
  const row = buildLabRowContent(lab(['running', 'running', 'stopped']), {
    ...healthy,
    databases: [northbound([true, true, false])],
  });
  expect([row.mark, row.tone, row.headline]).toEqual(['warn', 'warn', 'node-3 is stopped']);
  expect(row.suggestedAction).toMatchObject({ remedy: { do: 'start', nodes: ['node-3'] }, title: 'Start node-3' });
});

test('with two of three nodes stopped, the row reports the lost quorum and offers to start both', () => {
  const row = buildLabRowContent(lab(['running', 'stopped', 'stopped']), {
    ...healthy,
    databases: [northbound([true, false, false])],
  });
  expect([row.mark, row.headline]).toEqual(['danger', 'OVN NB has no quorum']);
  expect(row.suggestedAction).toMatchObject({ remedy: { do: 'start', nodes: ['node-2', 'node-3'] } });
});

test.each([
  ['no active copy', ['stopped', 'running', 'running'], activeBackup(['dead', 'backup', 'backup']), 'danger'],
  ['a split', ['running', 'running'], activeBackup(['active', 'active']), 'danger'],
  ['no reserve', ['running', 'running', 'stopped'], cluster(['up', 'up', 'silent']), 'warn'],
  ['an election', ['running', 'running', 'running'], cluster(['up', 'up', 'up'], false), 'warn'],
  [
    'a reserve',
    ['running', 'running', 'running', 'running', 'stopped'],
    cluster(['up', 'up', 'up', 'up', 'silent']),
    'ok',
  ],
] as const)('a lab with %s has the same mark and colour as its strip', (_what, states, database, mark) => {
  const summary = lab(states, { databases: [database] });
  const verdict = computeVerdict(summary, 0);
  const row = buildLabRowContent(summary, { ...healthy, databases: [database] });
  expect([row.mark, verdict.mark]).toEqual([mark, mark]);
  expect(row.tone === 'plain' ? 'none' : row.tone).toBe(getVerdictSeverity(verdict));
});

test('a lab with only stopped nodes counts as stopped, not as broken', () => {
  const row = buildLabRowContent(lab(['stopped', 'stopped']), { ...healthy, databases: [northbound([false, false])] });
  expect([row.mark, row.group, row.suggestedAction.do]).toEqual(['stopped', 'stopped', 'start-all']);
});

test('the row offers to resume a paused node, and to reconnect a disconnected one', () => {
  const paused = buildLabRowContent(lab(['running', 'paused', 'running']), healthy);
  expect(paused.suggestedAction).toMatchObject({ title: 'Resume node-2' });
  const summary = lab(['running', 'running', 'running']);
  const cut = { ...summary, nodes: summary.nodes.map((node, index) => ({ ...node, cut: index === 1 })) };
  expect(buildLabRowContent(cut, healthy).suggestedAction).toMatchObject({ title: 'Reconnect node-2' });
});

test('if a node was never started, the row offers to finish the deploy', () => {
  expect(buildLabRowContent(lab(['created', 'created'], { state: 'incomplete' }), healthy).suggestedAction.title).toBe(
    'Finish lab',
  );
});

test('the row of an incomplete lab offers to finish the deploy', () => {
  const row = buildLabRowContent(lab(['running', 'running'], { state: 'incomplete' }), healthy);
  expect([row.headline, row.note, row.suggestedAction.title]).toEqual([
    'The lab is incomplete',
    'Its deploy was interrupted, or another Quorate process is still working on it.',
    'Finish lab',
  ]);
});

test('the row of a lab that another process is deploying offers no repair', () => {
  const warnings = [{ code: 'change/running', message: '' }] as const;
  const row = buildLabRowContent(lab(['running', 'running'], { state: 'incomplete', warnings }), healthy);
  expect([row.headline, row.suggestedAction.do]).toEqual([words.row.changing, 'open']);
});

test('there is no number of nodes to lose while a voter has not responded, whether the lab is still watched or not', () => {
  const up = lab(['running', 'running', 'running']);
  const { replicas, ...facts } = northbound([true, true, true]);
  const [first, second] = replicas.map((one) => ({ ...one, peers: one.peers?.slice(0, 1) ?? [] }));
  if (first === undefined || second === undefined) throw new Error('three replicas were made');
  const silent = {
    kind: 'unknown',
    observedAt: null,
    answers: false,
    servers: [],
    votes: null,
    serverId: null,
  } as const;
  const half = { ...facts, replicas: [first, second, replica(3, { ...silent, asking: true })] };
  const southbound = { ...cluster(['up', 'up', 'up']), short: 'OVN SB' };
  const shown = (isWatched: boolean) => {
    const row = buildLabRowContent(up, { ...healthy, databases: [half, southbound], isWatched });
    return [row.mark, row.headline];
  };
  expect(shown(true)).toEqual(['run', 'Checking…']);
  expect(shown(false)).toEqual(['todo', 'Status unknown']);
});

test('the row warns if a database cannot lose a node, or has no leader', () => {
  const up = lab(['running', 'running', 'running']);
  const shown = (database: ReturnType<typeof cluster>) => {
    const row = buildLabRowContent(up, { ...healthy, databases: [database] });
    return [row.mark, row.headline];
  };
  expect(shown(cluster(['up', 'up', 'silent']))).toEqual(['warn', 'Cannot lose another node']);
  expect(shown(cluster(['up', 'up', 'up'], false))).toEqual(['warn', 'Electing a leader']);
});

test('a row that does not watch its lab does not say that it checks the nodes', () => {
  const up = lab(['running', 'running', 'running']);
  const none = cluster(['silent', 'silent', 'silent']);
  expect(buildLabRowContent(up, { ...healthy, isWatched: false })).toMatchObject({
    mark: 'todo',
    note: words.row.neverChecked,
  });
  expect(buildLabRowContent(up, { ...healthy, databases: [none], isWatched: false })).toMatchObject({ mark: 'todo' });
  expect(buildLabRowContent(up, { ...healthy, databases: [none], isWatched: false }).note).not.toContain('Checking');
});

test('if the engine of a lab does not respond, the row does not claim that its nodes are down', () => {
  const row = buildLabRowContent(lab(['unreachable', 'unreachable']), healthy);
  expect([row.mark, row.note]).toEqual(['warn', 'They may still be running.']);
});

test('without an engine the row shows no status', () => {
  const row = buildLabRowContent(lab(['running', 'running']), {
    ...healthy,
    databases: [northbound([true, true])],
    isEngineResponding: false,
  });
  expect([row.isBasedOnObservation, row.mark, row.headline]).toEqual([false, 'todo', 'Status unknown']);
});

test('a failed run shows at which step it stopped, and why', () => {
  const run: RunView = {
    id: 'r',
    lab: 'a',
    kind: 'deploy',
    title: 'Deploy a',
    state: 'failed',
    startedAt: 0,
    endedAt: null,
    made: { containers: 2, networks: 1 },
    error: { code: 'command/failed', message: 'The token names another node.' },
    steps: (['done', 'failed', 'todo'] as const).map((state, index) => ({
      id: `${index}`,
      title: `step ${index}`,
      on: 'engine',
      state,
      startedAt: null,
      endedAt: null,
      commands: [],
      note: '',
    })),
  };
  expect(getRunProgress(run)).toEqual({ stepNumber: 2, stepCount: 3 });
  const row = buildLabRowContent(lab(['running', 'running'], { runId: 'r' }), { ...healthy, run });
  expect([row.mark, row.headline, row.note]).toEqual([
    'danger',
    'Stopped at step 2 of 3',
    'The token names another node.',
  ]);
});

test('an interrupted restore is reported before the problems it causes, and can be finished', () => {
  const row = buildLabRowContent(lab(['running', 'created']), { ...healthy, partlyRestoredSnapshot: 'before-upgrade' });
  expect([row.mark, row.headline, row.suggestedAction.do]).toEqual([
    'warn',
    'Only partly restored to before-upgrade',
    'finish-restore',
  ]);
  const changing = buildLabRowContent(lab(['running'], { runId: 'r' }), {
    ...healthy,
    partlyRestoredSnapshot: 'before-upgrade',
  });
  expect(changing.group).toBe('changing');
});

test('the heading counts labs by what they need', () => {
  const labs = [
    { ...lab(['running']), name: 'a' },
    { ...lab(['stopped']), name: 'b' },
    { ...lab(['running', 'stopped']), name: 'c' },
    { ...lab(['running']), name: 'restoring' },
  ];
  const restoring = (name: string) => (name === 'restoring' ? 'before-upgrade' : undefined);
  expect(formatLabCounts(labs, [], restoring)).toBe('1 running, 2 need attention, 1 stopped');
});
