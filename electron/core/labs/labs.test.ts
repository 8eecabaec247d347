import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { LabSummary, LabView } from '../../../shared/model/lab.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { ScriptedLab } from '../../../test/fakes/runs/scripted-lab.ts';
import { deferred } from '../../lib/deferred.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { Labs } from './labs.ts';

let lab: ScriptedLab;
beforeEach(async () => {
  lab = await ScriptedLab.open();
});
afterEach(() => {
  lab.close();
});

const never = new AbortController().signal;

test('waitFor resolves when nothing is missing, and names what is missing while it waits and when it times out', async () => {
  const words: string[] = [];
  const unmet = (view: LabView) => (view.databases.length > 0 ? null : `${view.databases.length} databases`);
  const waiting = lab.labs.waitFor('a', unmet, { timeoutMs: 2000, signal: never, onUnmet: (text) => words.push(text) });
  await vi.waitFor(() => expect(words).toEqual(['0 databases']));
  lab.script.update({ databases: [cluster(['up', 'up'])] });
  await waiting;
  const late = lab.labs.waitFor('a', () => 'node-2 is not a member', { timeoutMs: 60, signal: never });
  await expect(late).rejects.toThrow(new LabError('step/timeout', 'Timed out after 0.06 s: node-2 is not a member'));
  const abort = new AbortController();
  const cancelled = lab.labs.waitFor('a', () => 'never', { timeoutMs: 5000, signal: abort.signal });
  abort.abort();
  await expect(cancelled).rejects.toMatchObject({ code: 'cancelled' });
});

test('a watch ends if another lab has taken the name between two listings', async () => {
  const onEnd = vi.fn();
  await lab.labs.inspect('a', { timeoutMs: 5000 });
  lab.labs.watch('a', () => undefined, onEnd);
  const { networks } = await lab.engine.list('a');
  const listing = { ...(await lab.engine.list('a')), networks: networks.map((one) => ({ ...one, id: 'later' })) };
  vi.spyOn(lab.engine, 'list').mockResolvedValue(listing);
  expect((await lab.labs.inspect('a', { timeoutMs: 5000 })).labId).toContain('later');
  expect(onEnd.mock.calls).toEqual([[null]]);
});

test('inspect waits until all sources have answered, or for its time limit', async () => {
  lab.script.settled = false;
  const inspecting = lab.labs.inspect('a', { timeoutMs: 5000 });
  await vi.waitFor(() => expect(lab.script.open).toBe(1));
  lab.script.settled = true;
  lab.script.update({ databases: [cluster(['up', 'up'])] });
  expect((await inspecting).databases).toHaveLength(1);
  lab.script.settled = false;
  expect(await lab.labs.inspect('a', { timeoutMs: 30 })).toMatchObject({ name: 'a', observed: true });
  await expect(lab.labs.inspect('b', { timeoutMs: 30 })).rejects.toMatchObject({ code: 'input/unknown' });
});

test('inspect waits for warnings that need time, and a plan does not', async () => {
  lab.script.awaitsWarnings = true;
  expect((await lab.labs.inspect('a', { timeoutMs: 5000 })).warnings).toEqual([]);
  const inspecting = lab.labs.inspect('a', { timeoutMs: 5000, waitsForWarnings: true });
  lab.script.update({});
  const split = { code: 'database/split', message: 'OVN NB is split.' } as const;
  setTimeout(() => {
    lab.script.awaitsWarnings = false;
    lab.script.update({ warnings: [split] });
  }, 50);
  expect((await inspecting).warnings).toEqual([split]);
});

test('a watcher of an unknown lab gets an error, even if the listing of the inventory responds first', async () => {
  const labs = new Labs({ engine: lab.engine, recipes: lab.recipes, scope: 'asked' });
  vi.spyOn(labs, 'requireResources').mockReturnValue(deferred<FoundResources>().promise);
  const ended = await new Promise((resolve) => labs.watch('b', vi.fn(), resolve));
  labs.close();
  expect(ended).toMatchObject({ code: 'input/unknown' });
});

test('sends a new listener no list while a slow engine is still being listed', async () => {
  const lists: number[] = [];
  const first = vi.fn();
  lab.labs.watchList(first);
  await vi.waitFor(() => expect(first).toHaveBeenCalled());
  const slow = deferred<FoundResources>();
  const listing = vi.spyOn(lab.engine, 'list');
  lab.engine.goAway();
  lab.engine.comeBack();
  listing.mockReturnValueOnce(slow.promise);
  lab.labs.watchList((labs) => lists.push(labs.length));
  await vi.waitFor(() => expect(listing).toHaveBeenCalled());
  first.mockClear();
  await lab.engine.nodes.pause(lab.getNodeId('node-1'));
  await vi.waitFor(() => expect(first).toHaveBeenCalled());
  expect(lists).toEqual([]);
  slow.resolve(await lab.engine.list());
  await vi.waitFor(() => expect(lists[0]).toBe(1));
});

test('records node events while the lab is not watched', async () => {
  await vi.waitFor(async () => expect((await lab.labs.listSummaries())[0]?.nodes[1]?.state).toBe('running'));
  await lab.engine.nodes.pause(lab.getNodeId('node-1'));
  await lab.engine.nodes.disconnect(lab.getNodeId('node-2'), 'a-mgmt');
  const lines: string[] = [];
  lab.labs.watchEvents('a', (events) =>
    lines.push(...events.map(({ action, actor_name }) => `${action} ${actor_name}`)),
  );
  await vi.waitFor(() => expect(lines).toEqual(expect.arrayContaining(['pause node-1', 'cut node-2'])));
  expect(lab.script.open).toBe(0);
});

test('with the scope `asked`, it lists other labs only when the list is needed', async ({ onTestFinished }) => {
  const other = { name: 'b-mgmt', lab: 'b', role: 'mgmt', subnet: '10.99.0.0/24', internal: true, labels: {} };
  await lab.engine.networks.create(other, never);
  lab.labs.close();
  const listing = vi.spyOn(lab.engine, 'list');
  const labs = new Labs({ engine: lab.engine, recipes: new Map(), scope: 'asked' });
  onTestFinished(() => labs.close());
  expect((await labs.inspect('a', { timeoutMs: 5000 })).name).toBe('a');
  expect(new Set(listing.mock.calls.map(([name]) => name))).toEqual(new Set(['a']));
  expect((await labs.listSummaries()).map(({ name }) => name)).toEqual(['a', 'b']);
});

test.for(['watchEvents', 'keepObserving', 'setRun'] as const)(
  'with the scope `asked`, %s makes a lab known, so that its first cut is recorded',
  async (call, { onTestFinished }) => {
    lab.labs.close();
    const labs = new Labs({ engine: lab.engine, recipes: new Map(), scope: 'asked' });
    onTestFinished(() => labs.close());
    const listing = vi.spyOn(lab.engine, 'list');
    if (call === 'setRun') labs.setRun('a', 'run-1');
    else if (call === 'keepObserving') labs.keepObserving('a');
    else labs.watchEvents('a', () => undefined);
    await vi.waitFor(() => expect(listing).toHaveResolved());
    await lab.engine.nodes.disconnect(lab.getNodeId('node-2'), 'a-mgmt');
    const actions: string[] = [];
    labs.watchEvents('a', (events) => actions.push(...events.map(({ action }) => action)));
    await vi.waitFor(() => expect(actions).toContain('cut'));
  },
);

test('the list forgets what was observed when a node changes while nobody watches', async () => {
  const lists: (readonly LabSummary[])[] = [];
  lab.labs.watchList((labs) => lists.push(labs));
  lab.script.update({ databases: [cluster(['up', 'up'])] });
  const { undo } = lab.watch();
  await vi.waitFor(() => expect(lists.at(-1)?.[0]?.databases).toHaveLength(1));
  vi.useFakeTimers();
  undo();
  vi.runOnlyPendingTimers();
  vi.useRealTimers();
  expect(lab.script.open).toBe(0);
  await lab.engine.nodes.pause(lab.getNodeId('node-1'));
  await vi.waitFor(() => expect(lists.at(-1)?.[0]?.nodes[0]?.state).toBe('paused'));
  expect(lists.at(-1)?.[0]?.databases).toEqual([]);
});
