import { spawnSync } from 'node:child_process';
import { appendFile, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { maxHistoryEntries, type HistoryEntry, type LabHistory } from '../../../../shared/model/history.ts';
import type { Step } from '../../steps/step.ts';
import { listDamagedFiles } from '../../../lib/state/damaged-files.ts';
import { LiveRun } from '../live-run.ts';
import type { RunPlan } from '../run-plan.ts';
import { ToyRuns } from '../../../../test/fakes/runs/toy-runs.ts';
import { parseHistoryFile, upsertHistoryEntry } from './history-file.ts';
import { CommandHistory } from './history.ts';
import { DirectChanges } from './direct-changes.ts';
import { recordRunInHistory } from './run-entries.ts';

let folder = '';
let toy: ToyRuns;
let history: CommandHistory;
let actions: DirectChanges;
const refuseDuringTrial = vi.fn<(lab: string) => Promise<void>>();

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-history-'));
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  toy = new ToyRuns();
  history = new CommandHistory(folder);
  toy.onRun = (run) => recordRunInHistory(history, toy.engine, run);
  const labs = {
    requireResources: (lab: string) => toy.engine.list(lab),
    inspect: () => Promise.reject(new Error('Not observed.')),
    expectExit: () => {},
  };
  const tag = () => Promise.resolve('quorate/net:1');
  actions = new DirectChanges({ engine: toy.engine, labs, images: { ensure: tag, tag } }, history, {
    refuseDuringTrial,
    guardLinks: async () => false,
    startTimedLinksJob: async () => {},
  });
});
afterEach(async () => {
  await written();
  vi.restoreAllMocks();
  await rm(folder, { recursive: true });
});

/** A run reports its end in the next turn of the event loop. */
const written = () => setImmediate().then(() => history.flush());
/** What a process that starts later reads. */
const entries = () => written().then(async () => (await new CommandHistory(folder).read('a')).entries);
const linesOf = (entry?: HistoryEntry) => entry?.rows.flatMap(({ lines }) => lines);
const entry = (id: string, more: Partial<HistoryEntry> = {}): HistoryEntry => ({
  id,
  kind: 'action',
  title: id,
  state: 'done',
  startedAt: Date.now(),
  endedAt: null,
  rows: [],
  ...more,
});

/** Runs steps that the toy recipe does not have. */
async function run(kind: RunPlan['kind'], title: string, steps: readonly Step[], more = {}): Promise<void> {
  const plan = { kind, title, steps, ...more, lab: 'a', replan: () => Promise.resolve(null), closeTerminals: () => 0 };
  const unused = () => Promise.reject(new Error('Not used.'));
  const deps = {
    engine: toy.engine,
    images: { ensure: unused },
    labs: { waitFor: unused },
    recordEvent: () => undefined,
  };
  const live = new LiveRun(title, plan, deps);
  recordRunInHistory(history, toy.engine, live);
  await live.run();
}

it('has the deploy, kills, starts and actions, and only the commands that ran', async () => {
  await toy.deploy();
  await actions.actOnNode('a', 'node-1', 'kill');
  await actions.actOnNode('a', 'node-1', 'kill');
  await expect(actions.actOnNode('a', 'node-1', 'pause')).rejects.toThrow('not running');
  await actions.actOnLab('a', 'start');
  await actions.actOnNode('a', 'node-2', 'cut');
  toy.answer = () => ({ exitCode: 1 });
  await toy.action({ action: 'set', settings: { value: 'y' } });
  const [deploy, ...later] = await entries();
  expect(later.map(({ act }) => act?.verb)).toEqual(['kill', 'start', 'cut', 'other']);
  expect(later[0]?.act?.nodes).toEqual(['node-1']);
  expect([deploy?.title, deploy?.state, linesOf(deploy)?.at(-1)]).toEqual(['Deploy a', 'done', 'form']);
  expect(later.map((one) => [one.title, one.state, linesOf(one)])).toEqual([
    ['Kill node-1', 'done', ['docker kill a-node-1']],
    ['Start all nodes', 'done', ['docker start a-node-1']],
    ['Disconnect node-2', 'done', ['docker network disconnect a-mgmt a-node-2']],
    [expect.stringContaining('set'), 'failed', ['set y']],
  ]);
});

it('stores which nodes were started and stopped, by runs and by actions', async () => {
  await toy.deploy();
  await actions.actOnNode('a', 'node-1', 'restart');
  await actions.actOnNode('a', 'node-1', 'pause');
  toy.engine.fail('kill');
  await expect(actions.actOnNode('a', 'node-2', 'kill')).rejects.toThrow();
  await written();
  const lines = (await readFile(join(folder, 'a.jsonl'), 'utf8')).trim().split('\n');
  const [deploy, ...later] = lines.map((line) => (JSON.parse(line) as HistoryEntry).powerChanges);
  expect(deploy).toContainEqual({ name: 'a-node-2', isOn: true });
  expect(later).toEqual([[false, true].map((isOn) => ({ name: 'a-node-1', isOn })), [], []]);
});

it('reads the starts and stops of an earlier release from its commands', () => {
  const lines = ['docker stop -t 10 a-node-1', 'docker pause a-node-2', 'podman start a-node-3'];
  const row = { on: 'engine', state: 'done', lines, startedAt: 1, endedAt: 2 };
  const stored = { ...entry('old'), rows: [row, { ...row, state: 'failed' }], version: 1, pid: 1 };
  expect(parseHistoryFile(JSON.stringify(stored))[0]?.powerChanges).toEqual([
    { name: 'a-node-1', isOn: false },
    { name: 'a-node-3', isOn: true },
  ]);
  expect(parseHistoryFile(JSON.stringify({ ...stored, powerChanges: [] }))[0]?.powerChanges).toEqual([]);
});

it('leaves the nodes alone while a trial measures the lab', async () => {
  await toy.deploy();
  refuseDuringTrial.mockRejectedValueOnce(new Error('busy')).mockRejectedValueOnce(new Error('busy'));
  await expect(actions.actOnNode('a', 'node-1', 'kill')).rejects.toThrow('busy');
  await expect(actions.actOnLab('a', 'stop')).rejects.toThrow('busy');
  expect((await toy.engine.list('a')).nodes.filter(({ state }) => state !== 'running')).toEqual([]);
});

it('says why the engine refused an action', async () => {
  await toy.deploy();
  toy.engine.fail('kill');
  await expect(actions.actOnNode('a', 'node-1', 'kill')).rejects.toThrow();
  const failed = { state: 'failed', error: 'The engine could not kill.', rows: [{ state: 'failed' }] };
  expect((await entries()).at(-1)).toMatchObject(failed);
});

it('is removed with its lab, even if the deploy is undone', async () => {
  await toy.deploy();
  expect(await entries()).toHaveLength(1);
  await toy.runs.waitUntilSettled((await toy.runs.destroy('a')).runId);
  await written();
  expect(await readdir(folder)).toEqual([]);

  toy.answer = () => ({ exitCode: 1 });
  const { id } = await toy.deploy();
  expect(await entries()).toMatchObject([{ state: 'failed' }]);
  await toy.undo(id);
  await written();
  expect(await readdir(folder)).toEqual([]);
});

it('does not show a new lab what an earlier one of its name did', async () => {
  history.store('a', entry('earlier', { startedAt: 1 }));
  await toy.deploy();
  expect((await entries()).map(({ title }) => title)).toEqual(['Deploy a']);
});

it('times lines that are one piece of work once, and leaves out the snapshots of walkthroughs', async () => {
  const lines = ['one', 'two'].map((line) => ({ on: 'engine', line }));
  const save: Step = {
    kind: 'work',
    id: 'save',
    title: 'Save',
    timeout: 1000,
    commandLines: lines,
    run: () => Promise.resolve(),
  };
  await run('take-snapshot', 'Take snapshot step-1-39e9b7 of a', [save], { snapshot: 'step-1-39e9b7' });
  await run('take-snapshot', 'Take snapshot healthy of a', [save], { snapshot: 'healthy' });
  expect(await entries()).toMatchObject([{ title: 'Take snapshot healthy of a', rows: [{ lines: ['one', 'two'] }] }]);
});

it('never stores a secret', async () => {
  await toy.deploy();
  toy.answer = (words) => (words === 'token' ? { stdout: 'swordfish\n' } : {});
  const token = { node: 'node-1', words: ['token'], capture: { name: 'token', secret: true } };
  const joining = { node: 'node-2', words: ['join', { captured: 'token' }] };
  const steps = [token, joining].map((command): Step => ({
    kind: 'commands',
    id: command.node,
    title: '',
    timeout: 1000,
    chains: [[command]],
  }));
  await run('action', 'Join', steps);
  expect(toy.typed).toContain('join swordfish');
  expect(linesOf((await entries()).at(-1))?.at(-1)).toBe('join ••••••');
  expect(await readFile(join(folder, 'a.jsonl'), 'utf8')).not.toContain('swordfish');
});

it('shows what another process does, and that it was killed', async () => {
  const seen: LabHistory[] = [];
  const stop = history.watch('a', (value) => seen.push(value));
  await expect.poll(() => seen).toEqual([{ entries: [] }]);
  const other = new CommandHistory(folder);
  other.store('a', entry('theirs'));
  await expect.poll(() => seen.at(-1)?.entries).toMatchObject([{ id: 'theirs' }]);
  const { pid } = spawnSync(process.execPath, ['--version']);
  const row = { on: 'engine', lines: ['x'], state: 'running', startedAt: 1, endedAt: null } as const;
  const line = { ...entry('killed', { state: 'running' }), rows: [row], version: 1, pid };
  await appendFile(join(folder, 'a.jsonl'), `${JSON.stringify(line)}\n`);
  await expect
    .poll(() => seen.at(-1)?.entries[1])
    .toMatchObject({ state: 'interrupted', rows: [{ state: 'interrupted' }] });
  stop();
});

it('keeps lines of a later version, and a damaged file aside', async () => {
  await writeFile(join(folder, 'a.jsonl'), '{"version":2}\n{"version":1,"id":"to');
  await toy.deploy();
  expect(await entries()).toHaveLength(1);
  expect(await readFile(join(folder, 'a.jsonl'), 'utf8')).toMatch(/^\{"version":2\}\n/);
  expect(await listDamagedFiles(folder)).toHaveLength(1);
});

it('keeps the deploy and the newest changes', () => {
  const line = (one: HistoryEntry) => JSON.stringify({ ...one, version: 1, pid: 1 });
  const changes = Array.from({ length: maxHistoryEntries }, (_, index) => entry(String(index), { startedAt: index }));
  const text = [entry('deploy', { kind: 'deploy', startedAt: -1 }), ...changes].map(line).join('\n');
  const ids = parseHistoryFile(upsertHistoryEntry(text, entry('new')).text).map(({ id }) => id);
  expect([ids.length, ...ids.slice(0, 2), ids.at(-1)]).toEqual([maxHistoryEntries + 1, 'deploy', '1', 'new']);
});

it('does not fail a change whose history cannot be written, and says so', async () => {
  await writeFile(join(folder, 'file'), '');
  history = new CommandHistory(join(folder, 'file'));
  expect((await toy.deploy()).state).toBe('done');
  await written();
  expect(process.stderr.write).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('could not be written'));
  expect((await history.read('a')).error).toBeDefined();
});

it('keeps the order of changes that started in the same millisecond', () => {
  const [first, second] = [entry('first', { state: 'running', startedAt: 1 }), entry('second', { startedAt: 1 })];
  const { text } = upsertHistoryEntry(upsertHistoryEntry(upsertHistoryEntry(null, first).text, second).text, {
    ...first,
    state: 'done',
  });
  expect(parseHistoryFile(text).map(({ id }) => id)).toEqual(['first', 'second']);
});
