import { PassThrough } from 'node:stream';
import { afterEach, expect, it, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { HistoryEntry } from '../../../shared/model/history.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Remedy } from '../../../shared/verdict/remedy.ts';
import { readRecording } from '../../../test/troubles/recording.ts';
import { replayView } from '../../../test/troubles/replay.ts';
import { recipes } from '../../products/index.ts';
import type { CliContext } from '../cli.ts';
import { runInspectCommand } from '../labs/inspect.ts';
import { runRepairCommand } from './repair.ts';

afterEach(() => void vi.unstubAllEnvs());

/** Returns the recorded view of a `postgres` lab at one moment of a trouble. */
function replay(trouble: string, kind: 'healthy' | 'staged'): LabView {
  const moment = readRecording('postgres', trouble).find((one) => one.kind === kind);
  const recipe = recipes.get('postgres');
  if (moment === undefined || recipe === undefined) expect.fail(`${trouble} has no ${kind} moment`);
  return replayView(recipe, moment.observed);
}

const healthy = replay('standby-node-killed', 'healthy');
const killed = replay('standby-node-killed', 'staged');
const advising = (...remedies: Remedy[]): LabView => ({
  // A start is only offered for a node that does not run.
  ...stopped(...remedies.flatMap((remedy) => (remedy.do === 'start' ? remedy.nodes : []))),
  warnings: [{ code: 'client/refused', message: 'Clients are refused.', remedies }],
});
const stopped = (...names: string[]): LabView => ({
  ...healthy,
  nodes: healthy.nodes.map((node) => (names.includes(node.name) ? { ...node, state: 'stopped' } : node)),
});

interface Scene {
  /** The view once something was changed. */
  readonly after?: LabView;
  /** What new observers see first after the change, before they see `after`. */
  readonly meanwhile?: LabView;
  /** What the user types at a prompt. Without it, there is no terminal. */
  readonly answer?: string;
  readonly refusal?: LabError;
  readonly exitCode?: number;
  readonly json?: true;
  /** The user presses Ctrl+C while the command waits for the lab. */
  readonly interrupts?: true;
}

/** Creates a command line whose backend records the changes that it is asked for. */
function createCli(before: LabView, scene: Scene = {}) {
  const { after = healthy, meanwhile, answer, refusal, exitCode = 0, json, interrupts } = scene;
  const passingViews = meanwhile === undefined ? [] : [meanwhile];
  const seen = { stdout: '', stderr: '', changes: [] as unknown[], history: [] as HistoryEntry[] };
  const terminal = () => Object.assign(new PassThrough(), { isTTY: answer !== undefined });
  const [stdin, stderr, interrupt] = [terminal(), terminal(), new AbortController()];
  stderr.setEncoding('utf8').on('data', (text: string) => {
    seen.stderr += text;
    if (text.includes('[y/N]')) setImmediate(() => stdin.write(`${answer}\n`));
    if (interrupts && text.startsWith('Waiting')) setImmediate(() => interrupt.abort());
  });
  const call = (name: string, input: object) => {
    if (name === 'engine.look') return Promise.resolve({ state: 'ready' });
    // Observers that were open before the change still have their old results.
    const seesChange = seen.changes.length > 0 && 'afresh' in input && input.afresh === true;
    if (name === 'lab.inspect') return Promise.resolve(seesChange ? (passingViews.shift() ?? after) : before);
    if (name === 'action.caution') return Promise.resolve({ caution: null });
    if (refusal !== undefined) return Promise.reject(refusal);
    seen.changes.push([name, input]);
    return Promise.resolve(name === 'snapshot.list' ? [] : { runId: 'run-1' });
  };
  const subscribe = (topic: string, _input: object, push: (value: object) => void) => {
    if (topic === 'run') setImmediate(() => push({ kind: 'action', state: 'done', steps: [] }));
    return () => {};
  };
  const engine = {
    list: () => Promise.resolve({ nodes: before.nodes.map(({ name, state }) => ({ node: name, id: name, state })) }),
    exec: (node: string, argv: readonly string[]) => {
      seen.changes.push([node, argv]);
      return Promise.resolve({ exitCode, timedOut: false });
    },
  };
  const cli = {
    client: { call, subscribe },
    engine,
    recipes,
    history: { store: (_lab: string, entry: HistoryEntry) => seen.history.push(entry) },
    stdin,
    stderr,
    signal: interrupt.signal,
    json: json === true,
    write: (text: string) => (seen.stdout += text),
  } as unknown as CliContext;
  return { cli, seen };
}

async function repair(before: LabView, number?: string, scene: Scene & { yes?: true; timeout?: string } = {}) {
  const { cli, seen } = createCli(before, scene);
  const options = { timeout: scene.timeout ?? '0', allow: [], ...(scene.yes && { yes: scene.yes }) };
  const result = await runRepairCommand(cli, 'lab', number, options).catch((error: unknown) => error);
  return { result, ...seen };
}

const lab = 'lab';

it('runs the recommended repair without asking, names it first, and reports the state afterwards', async () => {
  const { result, changes, stdout, stderr } = await repair(killed);
  expect(stderr).toBe('Repair 1 of lab: Start node-2\n  quorate start lab node-2\n');
  expect(changes).toEqual([['node.act', { lab, node: 'node-2', action: 'start' }]]);
  expect(stdout).toMatch(/^The repair has run, and lab is healthy\.\n/);
  expect(result).toBe(0);
});

it.for<[Remedy, unknown]>([
  [{ do: 'restart', nodes: ['node-2'] }, ['node.act', { lab, node: 'node-2', action: 'restart' }]],
  [
    { do: 'action', action: 'promote', node: 'node-2', settings: { force: true } },
    ['lab.action', { lab, action: 'promote', node: 'node-2', settings: { force: true } }],
  ],
  [{ do: 'type', command: 'a "b" && c' }, ['node-1', ['bash', '-lc', 'a "b" && c']]],
  [{ do: 'add-member' }, ['member.add', { lab }]],
  [{ do: 'remove-member', node: 'node-2', force: true }, ['member.remove', { lab, node: 'node-2', force: true }]],
  [{ do: 'replace-member', node: 'node-2' }, ['member.replace', { lab, node: 'node-2', force: false }]],
  [{ do: 'snapshots', remove: 'old' }, ['snapshot.remove', { lab, name: 'old' }]],
])('runs %j only with consent', async ([remedy, change]) => {
  const view = advising(remedy);
  expect(await repair(view, '1')).toMatchObject({ result: { code: 'input/invalid', field: 'yes' }, changes: [] });
  expect(await repair(view, '1', { answer: 'n' })).toMatchObject({ result: { code: 'cancelled' }, changes: [] });
  expect(await repair(view, '1', { answer: 'y' })).toMatchObject({ result: 0, changes: [change] });
  expect(await repair(view, '1', { yes: true })).toMatchObject({ result: 0, changes: [change] });
});

it.for<[LabView, unknown]>([
  [advising({ do: 'heal' }), ['links.heal', { lab }]],
  [advising({ do: 'finish', from: 2 }), ['lab.finish', { lab, from: 2 }]],
  [advising({ do: 'snapshots' }), ['snapshot.list', { lab }]],
  [stopped('node-1', 'node-2', 'node-3'), ['lab.act', { lab, action: 'start' }]],
])('runs a harmless repair without consent (%#)', async ([view, change]) => {
  expect(await repair(view)).toMatchObject({ result: 0, changes: [change] });
});

it.for<Remedy>([
  { do: 'start', nodes: ['node-2'], caution: 'Mind.' },
  { do: 'replace-member', node: 'node-2' },
  { do: 'snapshots', remove: 'old' },
])('never chooses %j by itself, even with --yes', async (remedy) => {
  const { result, changes } = await repair(advising(remedy), undefined, { yes: true });
  expect(result).toMatchObject({
    code: 'input/invalid',
    field: 'number',
    detail: expect.stringMatching(/^1: quorate /),
  });
  expect(changes).toEqual([]);
});

it('asks before it finishes a proof, which can restore a snapshot', async () => {
  const warnings = [{ code: 'proof/interrupted', message: 'A proof was interrupted.', fix: 'Restore it.' }] as const;
  expect(await repair({ ...killed, warnings }, undefined, { answer: 'n' })).toMatchObject({
    stderr: expect.stringContaining('  quorate finish lab\nwarning: A proof was interrupted. Restore it.\n'),
    result: { code: 'cancelled' },
    changes: [],
  });
});

it('numbers the repairs as inspect does, the risky ones last, and prints the risk', async () => {
  const view = advising({ do: 'remove-member', node: 'node-3', force: true }, { do: 'heal' });
  const { cli, seen } = createCli(view);
  await runInspectCommand(cli, lab);
  const risk = 'Removes node-3 with its data, even if no other node has it.';
  expect(seen.stdout).toContain(
    `  fix 1: quorate heal lab\n   or 2: quorate member remove lab node-3 --force\n         ${risk}\n`,
  );
  expect((await repair(view, '2', { answer: 'n' })).stderr).toContain(
    `  quorate member remove lab node-3 --force\nwarning: ${risk}\nRun this repair? [y/N]`,
  );
});

it('takes no --yes for a risky start, since a repeated number can come to mean that', async () => {
  const view = advising({ do: 'start', nodes: ['node-2'], caution: 'It comes back as a second primary.' });
  expect(await repair(view, '1', { yes: true })).toMatchObject({
    result: { code: 'input/invalid', fix: expect.stringContaining('`quorate start lab node-2`') },
    changes: [],
  });
  expect((await repair(view, '1', { answer: 'y' })).changes).toHaveLength(1);
});

it('prints a start of all nodes as one command', async () => {
  expect((await repair(stopped('node-1', 'node-2', 'node-3'))).stderr).toContain('\n  quorate start lab\n');
});

it('names the repair by its number if the shell cannot quote its command', async () => {
  vi.stubEnv('QUORATE_SHELL', 'powershell');
  const fix = 'Run `quorate exec lab node-1 -- psql -c "SET a = \'\\"\'"`.';
  const remedy = { do: 'type', node: 'node-1', command: 'psql -c "SET a = \'\\"\'"' } as const;
  const { cli, seen } = createCli({ ...healthy, warnings: [{ code: 'a/b', message: 'No.', fix, remedies: [remedy] }] });
  await runInspectCommand(cli, lab);
  expect(seen.stdout).toContain(`  fix 1: on node-1, ${remedy.command}\n  To run it: quorate repair lab 1\n`);
  expect(seen.stdout).toContain('warning: No. (Run `quorate repair lab 1`.)');
});

it('prints how to connect in the syntax of the shell', async () => {
  vi.stubEnv('QUORATE_SHELL', 'powershell');
  const { cli, seen } = createCli(healthy);
  await runInspectCommand(cli, lab);
  expect(seen.stdout).toContain('  $env:PGPASSWORD = "$(quorate exec -n lab node-1 "--" sed');
});

it.each(['0', '1.5', 'x', '9'])('changes nothing for the number %s', async (number) => {
  expect(await repair(killed, number, { yes: true })).toMatchObject({ result: { field: 'number' }, changes: [] });
});

it('changes nothing in a healthy lab', async () => {
  const { result, changes, stdout } = await repair(healthy, undefined, { json: true });
  expect([result, changes]).toEqual([0, []]);
  expect(JSON.parse(stdout)).toMatchObject({ lab, repair: null, healthy: true, repairs: [] });
});

it('does not call a lab healthy that still has a fault, and lists the next repair without waiting', async () => {
  const { result, stdout, stderr } = await repair(advising({ do: 'heal' }), '1', { after: killed, timeout: '1h' });
  expect(stdout).toMatch(
    /^The repair has run, but lab is not healthy: node-2 is stopped\.\n.*\n {2}fix 1: quorate start/,
  );
  expect(stderr).not.toContain('Waiting');
  expect(result).toBe(1);
});

it('waits until the repair is no longer advised, even if the lab counts as healthy', async () => {
  const remedies = [{ do: 'type', node: 'node-2', command: 'resume' }] as const;
  const paused: LabView = { ...healthy, warnings: [{ code: 'replica/paused', message: 'Paused.', remedies }] };
  const { result, stdout } = await repair(paused, '1', { meanwhile: paused, yes: true, timeout: '1h', json: true });
  expect([result, JSON.parse(stdout)]).toMatchObject([0, { healthy: true, repairs: [] }]);
});

it('recommends the command of a risky repair, not its number, and states the loss once', async () => {
  const { result, stderr } = await repair(replay('node-paused', 'staged'), '2');
  expect(result).toMatchObject({ fix: expect.stringMatching(/own command: `quorate do lab promote node-\d`$/) });
  expect(stderr.match(/replicated/g)).toHaveLength(1);
  expect(stderr).toContain('warning: Writes that node-1 has not replicated stay on it');
});

it('prints the steps that the advice puts before the repair', async () => {
  const fix = 'Correct line 851. Then: `quorate start lab node-2`';
  const { stderr } = await repair({ ...killed, warnings: [{ code: 'replica/stopped', message: 'Stopped.', fix }] });
  expect(stderr).toContain(`warning: Stopped. (${fix})\n`);
});

it('names the edit that a repair needs in its line of `inspect`', async () => {
  const fix = 'Correct line 851. Then: `quorate start lab node-2`';
  const { cli, seen } = createCli({ ...killed, warnings: [{ code: 'replica/stopped', message: 'Stopped.', fix }] });
  await runInspectCommand(cli, lab);
  expect(seen.stdout).toContain(`\n  fix 1: ${fix}\n`);
});

it('prints the advice if no repair is offered, as after one has failed', async () => {
  const fix = 'Start it: `quorate do lab start-server node-2`';
  const view: LabView = { ...healthy, warnings: [{ code: 'replica/stopped', message: 'Stopped.', fix }] };
  expect(await repair(view)).toMatchObject({ result: 1, changes: [], stdout: expect.stringContaining(fix) });
});

it('reports a lab that is still broken at the timeout', async () => {
  const { result, stdout } = await repair(killed, '1', { after: advising(), timeout: '0.05', json: true });
  expect(JSON.parse(stdout)).toMatchObject({ repair: { number: 1, remedy: { do: 'start' } }, healthy: false });
  expect(result).toBe(1);
});

it('says after Ctrl+C that the repair has run', async () => {
  const { result } = await repair(killed, '1', { after: advising(), timeout: '1h', interrupts: true });
  expect(result).toMatchObject({ code: 'cancelled', message: expect.stringContaining('the repair has run') });
});

it("passes on the guard's refusal, and never forces", async () => {
  const refusal = new LabError('input/invalid', 'That would lose writes.', { reason: 'loses-data' });
  expect(await repair(killed, '1', { refusal, yes: true })).toMatchObject({ result: refusal, stdout: '' });
});

it('records a command in the history, and fails with it', async () => {
  const view = advising({ do: 'type', node: 'node-2', command: 'false' });
  const { result, history } = await repair(view, '1', { yes: true, exitCode: 4 });
  expect(result).toMatchObject({ code: 'command/failed', message: 'The command ended with exit code 4 on node-2.' });
  expect(history.at(-1)).toMatchObject({ state: 'failed', rows: [{ on: 'node-2', lines: ['false'] }] });
});

it.each([undefined, '1', '9'])('reveals nothing during a challenge, with the number %s', async (number) => {
  expect(await repair({ ...killed, concealed: true }, number, { yes: true })).toMatchObject({
    result: { message: 'A challenge hides the repairs of lab.' },
    changes: [],
    stdout: '',
    stderr: '',
  });
});
