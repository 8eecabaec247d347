import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { LabSummary } from '../../../shared/model/lab.ts';
import { ScriptedLab } from '../../../test/fakes/runs/scripted-lab.ts';
import { deferred } from '../../lib/deferred.ts';
import { Labs } from './labs.ts';

let lab: ScriptedLab;
beforeEach(async () => {
  lab = await ScriptedLab.open();
});
afterEach(() => {
  vi.useRealTimers();
  lab.close();
});

test('lists labs without observing them', async () => {
  expect(await lab.labs.listSummaries()).toEqual([
    expect.objectContaining({
      name: 'a',
      recipeTitle: 'A recipe',
      state: 'unknown',
      databases: [],
      nodes: ['node-1', 'node-2'].map((name) => ({ name, state: 'running', cut: false })),
    }),
  ]);
  expect(lab.script.open).toBe(0);
});

test('sends the list again after engine events', async () => {
  const lists: (readonly LabSummary[])[] = [];
  const undo = lab.labs.watchList((list) => lists.push(list));
  await vi.waitFor(() => expect(lists).toHaveLength(1));
  await lab.engine.nodes.stop(lab.getNodeId('node-2'), 1);
  await vi.waitFor(() => expect(lists.at(-1)?.[0]?.nodes[1]?.state).toBe('stopped'));
  undo();
});

test('sends no list while no engine responds', async () => {
  lab.engine.goAway();
  const late = new Labs({ engine: lab.engine, recipes: new Map() });
  const lists: unknown[] = [];
  late.watchList((list) => lists.push(list));
  expect(await late.listSummaries()).toEqual([]);
  expect(lists).toEqual([]);
  late.close();
});

test('a lab with a node that was never started is incomplete, and forming during a run', async () => {
  await lab.createNode('node-3', '10.9.0.13');
  await vi.waitFor(async () => expect((await lab.labs.listSummaries())[0]?.state).toBe('incomplete'));
  lab.labs.setRun('a', 'run-1');
  expect((await lab.labs.listSummaries())[0]).toMatchObject({ state: 'forming', runId: 'run-1' });
  lab.labs.setRun('a', null);
  expect((await lab.labs.listSummaries())[0]).toMatchObject({ state: 'incomplete', runId: null });
});

test('refreshes only the node of an event, not the whole lab', async () => {
  await lab.labs.listSummaries();
  lab.engine.calls.length = 0;
  const asked = () => lab.engine.calls.filter((call) => /^(list|inspectNode)/.test(call));
  await lab.engine.nodes.pause(lab.getNodeId('node-1'));
  await vi.waitFor(async () => expect((await lab.labs.listSummaries())[0]?.nodes[0]?.state).toBe('paused'));
  expect(asked()).toEqual(['inspectNode a-node-1']);
  await lab.engine.nodes.remove(lab.getNodeId('node-2'));
  await vi.waitFor(async () => expect((await lab.labs.listSummaries())[0]?.nodes).toHaveLength(1));
  expect(asked().filter((call) => call.startsWith('list'))).toEqual([]);
});

test('sends no incomplete list, even if an event arrives before the first listing', async () => {
  const whole = deferred();
  const list = lab.engine.list.bind(lab.engine);
  lab.engine.list = async (name) => {
    if (name === undefined) await whole.promise;
    return list(name);
  };
  const fresh = new Labs({ engine: lab.engine, recipes: lab.recipes });
  const lists: string[][] = [];
  fresh.watchList((labs) => lists.push(labs.map(({ name }) => name)));
  const network = { name: 'z-mgmt', lab: 'z', role: 'mgmt', subnet: '172.29.0.0/24', internal: false, labels: {} };
  vi.useFakeTimers();
  await lab.engine.networks.create(network, new AbortController().signal);
  // Longer than changes are collected before they are sent.
  await vi.advanceTimersByTimeAsync(1000);
  vi.useRealTimers();
  whole.resolve();
  await vi.waitFor(() => expect(lists).toContainEqual(['a', 'z']));
  expect(lists.every((names) => names.length === 2)).toBe(true);
  fresh.close();
});

test.for([
  [[], ['running', 'gone']],
  [['node-2'], ['running']],
] as const)('a run has removed %j, and the engine reports node-2 missing afterwards: %j', async ([removed, shown]) => {
  let states: readonly string[] = [];
  const unwatch = lab.labs.watch(
    'a',
    ({ nodes }) => (states = nodes.map(({ state }) => state)),
    () => undefined,
  );
  await vi.waitFor(() => expect(states).toEqual(['running', 'running']));
  lab.labs.setRun('a', 'run-1');
  lab.labs.setRun('a', null, { removedNodes: removed });
  await lab.engine.nodes.remove(lab.getNodeId('node-2'));
  await vi.waitFor(() => expect(states).toEqual(shown));
  unwatch();
});
