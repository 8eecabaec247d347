import { expect, test } from 'vitest';
import { cluster } from '../../../../../test/fakes/shared/replicas.ts';
import { createManualFaultDelays } from '../../../../../test/fakes/products/fault-delays.ts';
import { judgeNorthd, type NorthdFacts, type NorthdInputs } from './judge.ts';
import type { NorthdStatus } from './source.ts';
import { listNorthdWarnings } from './warnings.ts';

const openedAt = 1_000_000;
const running = (role: NorthdStatus['role'], sb = true): Partial<NorthdFacts> => ({
  state: { role, isConnectedTo: { nb: true, sb }, remotes: { nb: [], sb: [] } },
});
const [active, standby, paused] = [running('active'), running('standby'), running('paused')];
const stopped = { state: 'stopped' } as const;
const all = ['node-1', 'node-2', 'node-3'];
const direct = (servers: readonly string[]) => servers.map((server) => ({ via: [], server }));
const quote = { node: 'node-1', text: 'the line' };

/** The result for a watched lab that has been like this for some seconds. */
function after(seconds: number, each: readonly Partial<NorthdFacts>[], more: Partial<NorthdInputs> = {}) {
  const usual = {
    since: 0,
    timeoutFactor: 1,
    state: null,
    hasRun: true,
    isExpected: true,
    paths: { nb: direct(all), sb: direct(all) },
  };
  const instances = each.map((one, at) => ({ ...usual, node: `node-${at + 1}`, ...one }));
  const nb = cluster(['up', 'up', 'up']);
  const picture = { instances, databases: { nb, sb: { ...nb, short: 'OVN SB' } }, backlog: null, ...more };
  const delays = createManualFaultDelays(openedAt);
  const at = (second: number) => delays.round(openedAt + second * 1000, (isDue) => judgeNorthd(picture, isDue));
  for (let second = 60; second < 60 + seconds; second++) at(second);
  const judged = at(60 + seconds);
  const setup = { runFolder: '/run', logPath: '', startedBy: 'runit' } as const;
  const getOption = (_: string, id: 'nb' | 'sb') => ({ id, running: [], correct: null, setting: undefined });
  const context = { lab: 'a', nodes: [], setup, findQuote: () => quote, getOption, getRunScript: () => null };
  return { ...judged, warnings: listNorthdWarnings(judged, context) };
}

test('standbys count, because they take over', () => {
  expect(after(60, [active, standby, standby])).toMatchObject({
    dependency: { nodes: all },
    predictions: [],
    warnings: [],
  });
});

test('after a start of the lab, northd is not taken to work before one is active and connected', () => {
  const disconnected = running('standby', false);
  const findDependency = (...each: Partial<NorthdFacts>[]) => after(1, each, { isStarting: true }).dependency;
  expect(after(1, [disconnected, disconnected, standby]).dependency).toEqual({ name: 'northd', nodes: all });
  expect(findDependency(disconnected, disconnected, standby)).toEqual({ name: 'northd', nodes: [], asking: true });
  expect(findDependency(disconnected, active, standby)).toEqual({ name: 'northd', nodes: all });
  expect(findDependency(paused, paused, paused)).not.toHaveProperty('asking');
});

test('one that is paused, frozen or stopped does not count, and has a repair', () => {
  const { dependency, warnings } = after(2, [paused, { state: 'frozen' }, stopped]);
  expect(dependency).toEqual({
    name: 'northd',
    nodes: [],
    why: 'ovn-northd on node-1 is paused; ovn-northd on node-2 is frozen; ovn-northd on node-3 is not running',
  });
  expect(warnings.map(({ remedies }) => remedies)).toMatchObject([
    [{ command: 'ovn-appctl -t ovn-northd resume' }],
    [{ command: 'pkill -CONT -F /run/ovn-northd.pid' }],
    [{ command: 'systemctl start ovn-northd' }],
  ]);
  expect(after(2, [stopped, stopped]).warnings.map(({ code }) => code)).toEqual(['northd/absent', 'northd/absent']);
});

test('one that is about to start is neither promised nor reported', () => {
  const young = { ...stopped, hasRun: false, since: openedAt + 59_000 };
  expect(after(5, [active, young, young])).toMatchObject({
    dependency: { nodes: ['node-1'], asking: true },
    warnings: [],
  });
  expect(after(5, [active, standby, young]).dependency).toEqual({ name: 'northd', nodes: ['node-1', 'node-2'] });
});

test('a node on which the recipe runs none needs none', () => {
  expect(after(60, [active, { ...stopped, isExpected: false }]).warnings).toEqual([]);
});

test('a lost connection only counts if it lasts, and while the databases work', () => {
  const lost = [active, standby, running('standby', false)];
  expect(after(10, lost)).toMatchObject({ dependency: { nodes: all }, warnings: [] });
  expect(after(25, lost).warnings).toMatchObject([{ node: 'node-3', fix: 'The cause is not known.', quote }]);
  const down = cluster(['up', 'silent', 'silent'], false);
  expect(after(60, lost, { databases: { nb: down, sb: down } }).warnings).toEqual([]);
});

test('a standby without the Northbound can get the lock when its holder or the leader is lost', () => {
  const { predictions } = after(60, [standby, active, { ...standby, paths: { nb: [], sb: direct(all) } }]);
  expect(predictions.map(({ without }) => without)).toEqual([['node-2'], ['node-1']]);
  expect(after(60, [standby, active, running('standby', false)]).predictions).toEqual([]);
});

test('standbys do not count if none of them gets the lock', () => {
  const held = [{ state: 'frozen' } as const, standby, standby];
  expect(after(10, held).dependency.nodes).toEqual(['node-2', 'node-3']);
  const { dependency, warnings } = after(15, held);
  expect([dependency.nodes, warnings.at(-1)?.code]).toEqual([[], 'northd/none-active']);
});

test('an active one that passes nothing on keeps the others from working', () => {
  const backlog = { changeId: 'a', description: 'the switch a is missing there' };
  expect(after(5, [active, standby, standby], { backlog }).warnings).toEqual([]);
  expect(after(15, [active, standby, standby], { backlog })).toMatchObject({
    dependency: { nodes: [] },
    warnings: [
      { message: `ovn-northd on node-1 is active, but does not update OVN SB: ${backlog.description}.`, quote },
    ],
  });
});

test('one that is active in another database does not count', () => {
  const elsewhere = { ...active, paths: { nb: direct(all), sb: [] } };
  expect(after(2, [active, standby, elsewhere]).dependency.nodes).toEqual(['node-1', 'node-2']);
});

test.each([
  ['server', direct(['node-1'])],
  ['proxy', [{ via: ['node-1'], server: null }]],
])('the only %s that every northd knows cannot be lost', (_what, nb) => {
  const each = [active, standby, standby].map((one) => ({ ...one, paths: { nb, sb: direct(all) } }));
  expect(after(0, each).predictions).toEqual([
    { without: ['node-1'], fails: 'ovn-northd only has the address of node-1' },
  ]);
});

test('a standby without the Northbound could get the lock, also beside a single one that works', () => {
  const misdirected = { ...standby, paths: { nb: [], sb: direct(all) } };
  const { predictions } = after(60, [stopped, active, misdirected]);
  expect(predictions).toContainEqual({ without: ['node-1'], fails: expect.stringContaining('node-3 could become') });
});
