import { describe, expect, test } from 'vitest';
import { buildVerdictInput } from '../../test/fakes/shared/judged.ts';
import { buildViewWithLinkFaults, linkFaultBetween } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster, dqlite, type DqliteCondition } from '../../test/fakes/shared/replicas.ts';
import { impairedBy, twoBackups } from '../../test/fakes/shared/states.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Replica } from '../model/replica.ts';
import type { Warning } from '../model/warning.ts';
import { recoverQuorumId } from '../model/recipe.ts';
import type { VerdictInput } from './verdict-types.ts';
import { actionRemedy, formatRemedyCommand } from './remedy.ts';
import { listRepairs } from './repairs.ts';

type Condition = 'running' | 'stopped' | 'paused' | 'created' | 'cut' | 'removed';

function lab(conditions: readonly Condition[], database: DatabaseView, more: Partial<VerdictInput> = {}): VerdictInput {
  const nodes = conditions.map((condition, at): VerdictInput['nodes'][number] => {
    const name = `node-${at + 1}`;
    if (condition === 'cut') return { name, state: 'running', cut: true };
    return condition === 'removed' ? { name, state: 'stopped', outside: true } : { name, state: condition };
  });
  return { state: 'complete', nodes, databases: [database], ...more };
}

const changed = (database: DatabaseView, ...facts: readonly Partial<Replica>[]): DatabaseView => ({
  ...database,
  replicas: database.replicas.map((one, at) => ({ ...one, ...facts[at] })),
});

/** The commands, with a question mark if the user is warned first. */
const offered = (judged: VerdictInput, actions: Parameters<typeof listRepairs>[1] = []) =>
  listRepairs(judged, actions).map(
    (remedy) => `${formatRemedyCommand('a', remedy).replaceAll('quorate ', '')}${'caution' in remedy ? '?' : ''}`,
  );

test('a healthy lab needs nothing, nor does one that a run is changing', () => {
  expect(offered(lab(['running', 'running', 'running'], cluster(['up', 'up', 'up'])))).toEqual([]);
  expect(offered(lab(['running', 'stopped'], cluster(['up', 'silent']), { state: 'forming' }))).toEqual([]);
});

test.for(['proof/running', 'experiment/running'] as const)('nothing is offered beside %s', (code) => {
  const broken = lab(['running', 'stopped', 'running'], dqlite(['up', 'gone', 'up']));
  expect(offered(broken)).toEqual(['start a node-2']);
  expect(offered({ ...broken, warnings: [{ code, message: '' }] })).toEqual([]);
});

test('brings back voters, the stopped ones together', () => {
  const database = dqlite(['gone', 'gone', 'paused', 'cut', 'up']);
  expect(offered(lab(['stopped', 'stopped', 'paused', 'cut', 'running'], database))).toEqual([
    'start a node-1 && start a node-2',
    'resume a node-3',
    'reconnect a node-4',
  ]);
});

test('does not start a node that was removed, which could form a second cluster', () => {
  expect(offered(lab(['running', 'removed'], dqlite(['up'])))).toEqual([]);
});

test('finishes a lab with nodes that were never started', () => {
  expect(offered(lab(['running', 'created'], dqlite(['up']), { state: 'incomplete' }))).toEqual(['finish a']);
});

test('starting the old primary comes before a promotion, because it loses nothing', () => {
  const warnings = [
    { code: 'database/no-active', message: '', remedies: [{ do: 'action', action: 'promote', node: 'node-2' }] },
  ] as const;
  const judged = lab(['stopped', 'running', 'running'], activeBackup(['dead', 'backup', 'backup']), { warnings });
  expect(offered(judged)).toEqual(['start a node-1', 'do a promote node-2']);
});

test('warns before it brings back a primary that another has replaced', () => {
  const replaced = activeBackup(['dead', 'active', 'backup'], 2);
  expect(offered(lab(['stopped', 'running', 'running'], replaced))).toEqual(['start a node-1?']);
  expect(offered(lab(['paused', 'running', 'running'], replaced))).toEqual(['resume a node-1?']);
  const unknown = changed(replaced, { leads: null });
  expect(offered(lab(['stopped', 'running', 'running'], unknown))).toEqual(['start a node-1?']);
  const standby = changed(replaced, { leads: false });
  expect(offered(lab(['stopped', 'running', 'running'], standby))).toEqual(['start a node-1']);
});

test('a start that would cause a split comes after the repairs that cannot', () => {
  const judged = lab(
    ['stopped', 'running', 'running'],
    changed(activeBackup(['dead', 'active', 'stopped'], 2), {}, {}, { leads: false }),
  );
  expect(offered(judged)).toEqual(['restart a node-3', 'start a node-1?']);
});

test('of two stopped primaries, starts the one that was promoted last', () => {
  const states = ['stopped', 'stopped', 'running'] as const;
  const followed = activeBackup(['dead', 'dead', 'backup'], 2);
  expect(offered(lab(states, followed))).toEqual(['start a node-2', 'start a node-1?']);
  // The standby has missed the promotion.
  const timelines = changed(activeBackup(['dead', 'dead', 'backup'], 1), { term: 1 }, { term: 2 });
  expect(offered(lab(states, timelines))).toEqual(['start a node-2', 'start a node-1?']);
});

test('with a manager, starts the old server as a backup, and asks before it joins the sides of a split', () => {
  const managed = { promotedBy: 'Pacemaker' };
  expect(offered(lab(['stopped', 'running'], activeBackup(['dead', 'active'], 2, managed)))).toEqual([
    'start a node-1',
  ]);
  expect(offered(lab(['cut', 'running'], activeBackup(['cut', 'active'], 2, managed)))).toEqual([
    'reconnect a node-1?',
  ]);
  expect(offered(lab(['cut', 'running'], activeBackup(['cut', 'active'], 2)))).toEqual(['reconnect a node-1?']);
});

test('starts a stopped server with the action of the recipe, or else restarts its node', () => {
  const all = ['running', 'running', 'running'] as const;
  const actions = [
    { id: 'start-server', repairs: 'server' },
    { id: 'rejoin', repairs: 'old primary' },
  ] as const;
  const silent = lab(all, dqlite(['up', 'up', 'silent']));
  expect([offered(silent, actions), offered(silent)]).toEqual([['do a start-server node-3'], ['restart a node-3']]);
  expect(offered(lab(all, activeBackup(['stopped', 'active', 'backup'], 2)), actions)).toEqual(['do a rejoin node-1']);
});

test('does not start a server that a warning says must be replaced', () => {
  const remedies = [{ do: 'remove-member', node: 'node-3' }] as const;
  const warnings = [{ code: 'node/removed', message: '', node: 'node-3', remedies }] as const;
  const removed = lab(['running', 'running', 'running'], dqlite(['up', 'up', 'silent']), { warnings });
  expect(offered(removed, [{ id: 'start-server', repairs: 'server' }])).toEqual(['member remove a node-3']);
});

test('repairs the cluster before it lets a node join', () => {
  const warnings = [
    { code: 'node/not-a-member', message: '', remedies: [{ do: 'finish' }] },
    { code: 'client/unreachable', message: '', remedies: [{ do: 'type', command: 'mend' }] },
  ] as const;
  expect(offered(lab(['running'], cluster(['up']), { warnings }))).toEqual(['mend', 'finish a']);
});

test('restarts the node of a backup that hangs', () => {
  const hung = lab(['running', 'running', 'running'], activeBackup(['active', 'silent', 'backup'], 1));
  expect(offered(hung, [{ id: 'start-server', repairs: 'server' }])).toEqual(['restart a node-2']);
});

const byHand = [
  { id: 'promote', promotes: { ends: [] } },
  { id: 'rejoin', repairs: 'old primary' },
  { id: 'start-server', repairs: 'server' },
] as const;

test.for([
  ['stopped', 'dead', 'start'],
  ['paused', 'dead', 'resume'],
  ['cut', 'cut', 'reconnect'],
] as const)('after a failover, first brings back a %s old primary as a backup', ([condition, state, verb]) => {
  const judged = lab([condition, 'running', 'running'], activeBackup([state, 'active', 'backup'], 2));
  expect(offered(judged, byHand)).toEqual(['do a rejoin node-1', `${verb} a node-1?`]);
  expect(listRepairs(judged, byHand)[0]).toMatchObject({ backAs: 'backup' });
});

test('the advice of a warning gets a caution if it would make a second primary', () => {
  const advising = (action: string, node: string) => ({
    warnings: [{ code: 'database/no-active', message: '', remedies: [{ do: 'action', action, node }] }] as const,
  });
  const stopped = changed(activeBackup(['stopped', 'active'], 2), { leads: true });
  expect(offered(lab(['running', 'running'], stopped, advising('start-server', 'node-1')), byHand)).toEqual([
    'do a rejoin node-1',
    'do a start-server node-1?',
  ]);
  const cut = lab(['cut', 'running'], activeBackup(['cut', 'backup'], 1), advising('promote', 'node-2'));
  expect(offered(cut, byHand)).toEqual(['reconnect a node-1', 'do a promote node-2?']);
});

describe('the recovery of a quorum', () => {
  const actions = [{ id: 'other' }, { id: recoverQuorumId }];
  const survivorOf = (...databases: readonly DatabaseView[]) =>
    listRepairs(buildVerdictInput(databases), actions).flatMap((one) => (one.do === 'action' ? one.node : []));

  test('is the last resort, if the recipe has it', () => {
    const lost = lab(['running', 'stopped'], dqlite(['up', 'gone'], false));
    expect(offered(lost, actions)).toEqual(['start a node-2', 'do a recover-quorum node-1?']);
    expect(offered(lost, [{ id: 'other' }])).toEqual(['start a node-2']);
  });

  test('keeps the node of a primary, or else the longest log', () => {
    const lost = dqlite(['up', 'up', 'gone', 'gone'], false);
    expect(survivorOf(changed(lost, { index: 5 }, { index: 9 }))).toEqual(['node-2']);
    expect(survivorOf(changed(lost, { index: 9 }, { index: 5 }))).toEqual(['node-1']);
    expect(survivorOf(changed(lost, { index: 9 }), activeBackup(['backup', 'active'], 2))).toEqual(['node-2']);
  });

  test.for<DqliteCondition[]>([
    ['up', 'up', 'gone'],
    ['up', 'cut', 'gone'],
    ['up', 'paused', 'gone', 'gone'],
  ])('is not offered beside voters that are %s and %s', (conditions) => {
    expect(survivorOf(dqlite(conditions, false))).toEqual([]);
  });
});

const warned = (code: Warning['code'], more: Partial<Warning> = {}) => ({ warnings: [{ code, message: '', ...more }] });

test.for<[Partial<VerdictInput>, string[]]>([
  [{ concealed: true }, []],
  [{ saving: { before: null } }, []],
  [warned('change/running'), []],
  [warned('experiment/running'), []],
  [warned('proof/running'), []],
  [warned('proof/interrupted'), ['finish a']],
  [warned('change/interrupted'), ['finish a', 'start a node-3']],
  [{ state: 'incomplete' }, ['start a node-3', 'finish a']],
])('a stopped voter in a lab with %j gets %j', ([more, expected]) => {
  expect(offered(lab(['running', 'running', 'stopped'], dqlite(['up', 'up', 'gone']), more))).toEqual(expected);
});

test('restarts a silent voter only after its own warning, and if a restart can help', () => {
  const silent = (more: Partial<VerdictInput>, facts: Partial<Replica> = {}) =>
    offered({ ...buildVerdictInput([changed(dqlite(['silent', 'up', 'up']), facts)]), ...more });
  const node = 'node-1';
  expect(silent(warned('replica/offline', { node }))).toEqual(['restart a node-1']);
  expect([
    ...silent(warned('replica/offline', { node: 'node-2' })),
    ...silent(warned('replica/offline', { node, database: 'other' })),
    ...silent(warned('replica/crashing', { node })),
    ...silent(warned('status/ignored', { node })),
    ...silent({}, { asking: true }),
    ...silent({}, { cutFrom: ['node-2'] }),
    ...silent({}, impairedBy('damaged')),
  ]).toEqual([]);
});

test('asks before a promotion that leaves a primary beyond a cut', () => {
  const advice = warned('replica/offline', { remedies: [actionRemedy('promote', 'node-2')] });
  const promoting = (facts: Partial<Replica>) =>
    offered({ ...buildVerdictInput([changed(twoBackups(), {}, facts)]), ...advice }, [
      { id: 'other' },
      { id: 'promote', promotes: { ends: ['responding'] } },
    ]);
  expect([...promoting({}), ...promoting({ cutFrom: ['node-1', 'node-3'] })]).toEqual([
    'do a promote node-2',
    'do a promote node-2?',
  ]);
});

test('a partition that has split a managed database can be healed, with a caution', () => {
  const list = (database: DatabaseView) => listRepairs(buildViewWithLinkFaults([database], linkFaultBetween(1, 2)), []);
  expect(list(activeBackup(['active', 'active'], 1, { promotedBy: 'Sentinel' }))).toEqual([
    { do: 'heal', caution: expect.stringContaining('Sentinel keeps the writes of one') },
  ]);
});
