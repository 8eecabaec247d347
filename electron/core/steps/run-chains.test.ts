import { beforeEach, describe, expect, it, vi } from 'vitest';
import { createDockerCommandLines } from '../../engines/docker/command-lines.ts';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import type { ExecResult } from '../../engines/node-access.ts';
import { ExecutionRecord } from './execution-record.ts';
import { executeSteps, undoExecution } from './execute.ts';
import type { NodeCommand, Step } from './step.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';

const token = `eyJzZXJ2ZXJfbmFtZSI6${'ImU4ZTgxMGZhNmVkYTFk'.repeat(3)}`;

let engine: FakeEngine;
/** Command and input of each exec. */
let execs: { words: readonly string[]; stdin: string | undefined }[];
let answers: Partial<ExecResult>[];
/** The note of the first step after each change. */
let notes: string[];

beforeEach(async () => {
  engine = new FakeEngine();
  engine.imageTags.add('i');
  execs = [];
  answers = [];
  notes = [];
  engine.onExec = ({ command, options }) => {
    execs.push({ words: command, stdin: options.stdin });
    return answers.shift() ?? {};
  };
  const node = { name: 'a-node-1', lab: 'a', node: 'node-1', image: 'i', networks: [], needs: [], labels: {} };
  const id = await engine.nodes.create(
    { ...node, memoryMiB: 1, pids: 1, environment: {} },
    new AbortController().signal,
  );
  await engine.nodes.start(id);
});

const commands = (...chain: readonly Omit<NodeCommand, 'node'>[]): Extract<Step, { kind: 'commands' }> => ({
  kind: 'commands',
  id: 'form',
  title: 'Form',
  timeout: 1000,
  chains: [chain.map((command) => ({ node: 'node-1', ...command }))],
});

async function waitFor(_lab: string, unmet: (view: LabView) => string | null): Promise<void> {
  const words = unmet({} as LabView);
  if (words !== null) throw new LabError('step/timeout', words);
}

async function run(...steps: readonly Step[]): Promise<ExecutionRecord> {
  const record = new ExecutionRecord(steps, createDockerCommandLines('docker'), 'a');
  const none = { ensure: async () => '' };
  const deps = { engine, images: none, labs: { waitFor } };
  const changed = () => void notes.push(record.buildStepViews()[0]?.note ?? '');
  await executeSteps(record, deps, { signal: new AbortController().signal, onChange: changed }).catch(() => undefined);
  return record;
}

const add = {
  words: ['lxc', 'cluster', 'add', 'n'],
  capture: { name: 'token:n', secret: true, lastLineOnly: true },
} as const;
const join = { words: ['lxd', 'init', '--preseed'], stdin: ['cluster:\n  token: ', { captured: 'token:n' }] } as const;

it('runs a command with a captured word in the same exec as the command before it', async () => {
  answers = [{ stdout: `${token}\n` }];
  await run(commands(add, { words: ['waitready'] }, { words: ['join', { captured: 'token:n' }] }));
  expect(execs.map(({ words }) => words.slice(words.indexOf('chain') + 1).join(' '))).toEqual([
    'lxc cluster add n',
    `1 waitready 2 join ${token}`,
  ]);
});

describe('the input of a command', () => {
  it('is masked on screen, and only one command per exec has one', async () => {
    answers = [{ stdout: `Member n join token:\n${token}\n` }];
    const record = await run(
      commands(add, { words: ['true'] }, join, { words: ['tee'], stdin: ['x'] }, { words: ['id'] }),
    );
    expect(execs.map(({ words, stdin }) => [words.slice(words.indexOf('chain') + 1).join(' '), stdin])).toEqual([
      ['lxc cluster add n', undefined],
      ['1 true 3< lxd init --preseed', `cluster:\n  token: ${token}\n`],
      ['1< tee 1 id', 'x\n'],
    ]);
    const [added, , joined] = record.buildStepViews()[0]?.commands ?? [];
    expect(added?.output).toBe(`Member n join token:\n${token.slice(0, 14)}…\n`);
    expect(joined?.line).toBe(`lxd init --preseed <<EOF\ncluster:\n  token: ${token.slice(0, 14)}…\nEOF`);
    expect(JSON.stringify(record.buildStepViews())).not.toContain(token);
  });

  it('shows a variable until the captured value is known', () => {
    const [step] = new ExecutionRecord([commands(add, join)], createDockerCommandLines('docker'), 'a').buildStepViews();
    expect(step?.commands[1]?.line).toBe(`lxd init --preseed <<EOF\ncluster:\n  token: \${token_n}\nEOF`);
  });
});

describe('a command that is expected to fail', () => {
  const refused = { words: ['lxc', 'config', 'set', 'x', '10'], expectsFailure: true } as const;

  it('succeeds if it fails, and shows its output', async () => {
    answers = [{ exitCode: 1, stderr: "Value must be greater than '10'" }];
    const record = await run(commands(refused, { words: ['true'] }));
    const [step] = record.buildStepViews();
    expect(step).toMatchObject({ state: 'done', commands: [{ state: 'done', exitCode: 1 }, { exitCode: 0 }] });
    expect(step?.commands[0]?.output).toBe("Value must be greater than '10'");
  });

  it.each([
    [{ exitCode: 0 }, 'was expected to fail, but it succeeded.'],
    [{ exitCode: 127 }, 'ended with exit code 127.'],
    [{ exitCode: 137 }, 'was killed (exit code 137). Its node may have stopped.'],
    [{ exitCode: 137, outOfMemory: true as const }, 'was killed, because the node ran out of memory.'],
    [{ exitCode: 124, timedOut: true }, 'did not finish within 1 s.'],
  ])('fails with %o', async (answer, words) => {
    answers = [answer];
    const [step] = (await run(commands(refused))).buildStepViews();
    expect(step?.state).toBe('failed');
    expect(step?.error?.message).toContain(words);
  });
});

it('explains a timeout', async () => {
  answers = [{ exitCode: 124, timedOut: true }];
  const explain = (_output: string, _command: NodeCommand, timedOut: boolean) =>
    timedOut ? { message: 'It hangs.', fix: 'Retry.' } : null;
  const [step] = (await run({ ...commands(join), explainFailure: explain })).buildStepViews();
  expect(step?.error).toMatchObject({ code: 'command/timeout', message: 'It hangs.', fix: 'Retry.' });
});

describe('a command with a second attempt', () => {
  const hangs = { exitCode: 124, timedOut: true };
  const preparation: NodeCommand[] = [
    { node: 'node-1', words: ['empty'] },
    { node: 'node-1', ...add },
  ];
  const again = (command: NodeCommand, output: string, timedOut: boolean) =>
    command.words.includes('--preseed') && (timedOut || output.includes('offline')) ? preparation : null;
  const tried = () => execs.map(({ words, stdin }) => [words.join(' '), stdin]);

  it.each([
    [hangs, /did not finish within 1 s\. Retried once\.$/],
    [{ exitCode: 1, stderr: 'Error: all are offline' }, /ended with exit code 1\. Retried once\.$/],
  ])(
    'runs again after the preparing commands, with their output, followed by the rest of the chain: %o',
    async (answer, note) => {
      answers = [{ stdout: 'old' }, answer, {}, { stdout: token }];
      const record = await run({ ...commands(add, join, { words: ['true'] }), prepareRetry: again });
      expect(tried()).toEqual([
        ['lxc cluster add n', undefined],
        ['lxd init --preseed', 'cluster:\n  token: old\n'],
        ['empty', undefined],
        ['lxc cluster add n', undefined],
        ['lxd init --preseed', `cluster:\n  token: ${token}\n`],
        ['true', undefined],
      ]);
      const [step] = record.buildStepViews();
      expect(step).toMatchObject({ state: 'done', note: expect.stringMatching(note) as string });
      expect(step?.commands.map(({ state }) => state)).toEqual(['done', 'failed', 'done', 'done', 'done', 'done']);
      expect(JSON.stringify(record.buildStepViews())).not.toContain(token);
    },
  );

  it.each([
    ['is not repeated if it has had its effect', true, null, 'done', ['true']],
    ['erases nothing while the guard objects', false, 'it has a vote', 'failed', []],
    ['is rolled back if the preparation fails', false, null, 'failed', ['empty', 'restart']],
  ])('%s', async (_title, hasSucceeded, unmet, state, after) => {
    answers = [hangs, { exitCode: hasSucceeded ? 0 : 1 }];
    const retryGuard = {
      hasSucceeded: () => hasSucceeded,
      unmet: () => unmet,
      rollback: [{ node: 'node-1', words: ['restart'] }],
    };
    const [step] = (
      await run({ ...commands(join, { words: ['true'] }), prepareRetry: again, retryGuard })
    ).buildStepViews();
    expect([step?.state, execs.slice(1).flatMap(({ words }) => words)]).toEqual([state, after]);
  });

  it('runs again if it shared an exec with others, followed by the ones after it', async () => {
    answers = [hangs];
    const plain = commands({ words: ['lxd', 'init', '--preseed'] }, { words: ['true'] });
    const [step] = (await run({ ...plain, prepareRetry: () => [] })).buildStepViews();
    expect(execs.map(({ words }) => words)).toEqual([execs[0]?.words, execs[0]?.words]);
    expect(execs[0]?.words.join(' ')).toContain('true');
    expect(step?.commands.map(({ line, state }) => [line, state])).toEqual([
      ['lxd init --preseed', 'failed'],
      ['lxd init --preseed', 'done'],
      ['true', 'done'],
    ]);
  });

  it('fails after the second attempt, and immediately if no second attempt is defined', async () => {
    answers = [hangs, {}, {}, hangs];
    const [twice] = (await run({ ...commands(join), prepareRetry: again })).buildStepViews();
    expect(twice).toMatchObject({ state: 'failed', error: { code: 'command/timeout' } });
    expect(execs).toHaveLength(4);
    execs = [];
    answers = [hangs, hangs, { exitCode: 1, stderr: 'Error: something else' }];
    for (const step of [
      commands(join),
      { ...commands({ words: ['true'] }), prepareRetry: again },
      { ...commands(join), prepareRetry: again },
    ])
      expect((await run(step)).buildStepViews()[0]?.state).toBe('failed');
    expect(execs).toHaveLength(3);
  });
});

it('creates and starts a removed node again', async () => {
  const node = { name: 'a-node-1', lab: 'a', node: 'node-1', image: 'i', networks: [], needs: [], labels: {} };
  const spec = { ...node, memoryMiB: 1, pids: 1, environment: {} };
  const step = { title: '', timeout: 1000 };
  await run(
    { ...step, kind: 'remove-nodes', id: 'remove', nodes: ['node-1'] },
    { ...step, kind: 'nodes', id: 'nodes', nodes: [spec] },
  );
  expect((await engine.list('a')).nodes.map(({ state }) => state)).toEqual(['running']);
});

describe('a command that is temporarily refused', () => {
  const busy = (output: string) => output.includes('in progress');
  const refused = { exitCode: 1, stdout: '', stderr: 'Error: a change is in progress' };
  const step = {
    ...commands({ words: ['remove'] }, { words: ['show'], capture: { name: 'shown', secret: false } }),
    isTemporaryRefusal: busy,
  };

  it('is repeated until it is accepted, and the first refusal stays visible', async () => {
    answers = [refused, refused, refused, {}, {}];
    const [view] = (await run({ ...step, timeout: 60_000 })).buildStepViews();
    expect(execs).toHaveLength(5);
    expect([view?.state, view?.commands.map(({ line, state }) => `${line} ${state}`)]).toEqual([
      'done',
      ['remove failed', 'remove done', 'show done'],
    ]);
  });

  it('is explained next to the step until it is accepted', async () => {
    answers = [refused, refused, {}, {}];
    const record = await run({ ...step, note: 'A remark.', timeout: 60_000 });
    expect(notes).toContain('`remove` on node-1 ended with exit code 1. Trying again until it is accepted.');
    expect(record.buildStepViews()[0]).toMatchObject({ state: 'done', note: 'A remark.' });
  });

  /** The output of the chain script for one command. */
  const chainOutput = (index: number, output: string, exitCode: number) =>
    `\u001e${index}\u001e${output}\u001e${index} ${exitCode}\u001e`;
  const busyAt = (index: number) => chainOutput(index, 'Error: a change is in progress', 1);

  it('can be any command of a shared exec', async () => {
    const plain = commands({ words: ['one'] }, { words: ['two'] }, { words: ['three'] });
    answers = [
      { exitCode: 1, stdout: busyAt(0) },
      {},
      { exitCode: 1, stdout: chainOutput(0, 'fine', 0) + busyAt(1) },
      {},
    ];
    const [view] = (await run({ ...plain, isTemporaryRefusal: busy, timeout: 60_000 })).buildStepViews();
    expect([view?.state, view?.commands.map(({ line, state }) => `${line} ${state}`)]).toEqual([
      'done',
      ['one failed', 'one done', 'two done', 'three failed', 'three done'],
    ]);
    expect(execs.map(({ words }) => words.slice(words.indexOf('chain') + 1).join(' '))).toEqual([
      ...['1 one 1 two 1 three', 'one', '1 two 1 three', 'three'],
    ]);
  });

  it('can be combined with a second attempt after a failure, in either order', async () => {
    const again = (_command: NodeCommand, output: string) => (output.includes('broken') ? [] : null);
    const plain = {
      ...commands({ words: ['one'] }, { words: ['two'] }),
      isTemporaryRefusal: busy,
      prepareRetry: again,
      timeout: 60_000,
    };
    const broken = (index: number) => chainOutput(index, 'broken', 1);
    answers = [{ exitCode: 1, stdout: broken(0) }, { exitCode: 1, stdout: chainOutput(0, '', 0) + busyAt(1) }, {}];
    const [first] = (await run(plain)).buildStepViews();
    answers = [{ exitCode: 1, stdout: busyAt(0) }, {}, { exitCode: 1, stderr: 'broken' }, {}];
    const [second] = (await run(plain)).buildStepViews();
    const states = [first, second].map((view) => view?.commands.map(({ line, state }) => `${line} ${state}`));
    expect([first?.state, second?.state, ...states]).toEqual([
      ...['done', 'done'],
      ['one failed', 'one done', 'two failed', 'two done'],
      ['one failed', 'one done', 'two failed', 'two done'],
    ]);
  });

  it('fails at the time limit of the step, and immediately with any other error', async () => {
    engine.onExec = () => refused;
    const [late] = (await run({ ...step, timeout: 1 })).buildStepViews();
    expect([late?.state, late?.commands.map(({ state }) => state)]).toEqual(['failed', ['failed', 'failed', 'todo']]);
    let asked = 0;
    engine.onExec = () => ({ ...refused, stderr: asked++ === 0 ? refused.stderr : 'Error: not found' });
    const [other] = (await run({ ...step, timeout: 60_000 })).buildStepViews();
    expect([other?.state, other?.commands[1]?.output, asked]).toEqual(['failed', 'Error: not found', 2]);
  });
});

it('starts the other nodes after `first`, or all at the same time if there is no `first`', async () => {
  const ids = ['node-2', 'node-3', 'node-1'];
  const spec = { lab: 'a', image: 'i', networks: [], needs: [], labels: {}, memoryMiB: 1, pids: 1, environment: {} };
  const states: string[][] = [];
  const start = engine.nodes.start;
  vi.spyOn(engine.nodes, 'start').mockImplementation(async (id) => {
    const { nodes } = await engine.list('b');
    states.push(nodes.filter(({ state }) => state === 'running').map(({ node }) => node));
    await start(id);
  });
  const nodes = ids.map((node) => ({ ...spec, lab: 'b', node, name: `b-${node}` }));
  const step = { title: '', timeout: 1000, kind: 'nodes', id: 'nodes', nodes } as const;
  const record = new ExecutionRecord(
    [{ ...step, nodeToStartFirst: 'node-1' }],
    createDockerCommandLines('docker'),
    'b',
  );
  const deps = { engine, images: { ensure: async () => '' }, labs: { waitFor: async () => undefined } };
  const options = { signal: new AbortController().signal, onChange: () => undefined };
  await executeSteps(record, deps, options);
  expect(states).toEqual([[], ['node-1'], ['node-1']]);
  for (const { id } of (await engine.list('b')).nodes) await engine.nodes.remove(id, { keepVolumes: false });
  states.length = 0;
  await executeSteps(new ExecutionRecord([step], createDockerCommandLines('docker'), 'b'), deps, options);
  expect(states).toEqual([[], [], []]);
});

it('passes variables beside the command, and hides all of a foreign value that looks like a token', async () => {
  const environments: unknown[] = [];
  engine.onExec = ({ options }) => {
    environments.push(options.environment);
    return { stdout: token };
  };
  const save = { words: ['make'], capture: { name: 'value', secret: false, hasUnknownFormat: true } } as const;
  const use = { words: ['use'], environment: { a: 'b c', value: { captured: 'value' } } };
  const record = await run(commands(save, use, { words: ['other'] }));
  expect(environments).toEqual([undefined, { a: 'b c', value: token }, undefined]);
  expect(record.buildStepViews()[0]?.commands[1]).toMatchObject({
    line: "env a='b c' value=•••••• use",
    output: '••••••',
  });
});

it('masks a secret that is longer than the output that a record keeps', async () => {
  answers = [{ stdout: 'hush'.repeat(5000) }];
  const record = await run(
    commands({ words: ['read'], capture: { name: 'files', secret: true, hasUnknownFormat: true } }),
  );
  expect(record.buildStepViews()[0]?.commands[0]?.output).toBe('••••••');
});

it.each([
  ['on its last line', add.capture, `Member join token:\n${token}\n`],
  ['that a script does not declare', { name: 'token:n', secret: false, hasUnknownFormat: true } as const, token],
])('masks a secret of an undo command %s', async (_name, capture, stdout) => {
  const undo = commands({ words: ['add'], capture }, { words: ['join', { captured: 'token:n' }] }).chains.flat();
  const record = await run({ ...commands({ words: ['leave'] }), undo });
  answers = [{ stdout }, { exitCode: 1, stderr: `invalid token ${token}` }];
  await undoExecution(record, { engine, images: { ensure: async () => '' }, labs: { waitFor } }, () => undefined);
  expect(record.buildStepViews()[0]?.note).toContain('invalid token');
  expect(JSON.stringify(record.buildStepViews())).not.toContain(token);
});

it.each([{ exitCode: 137 }, { exitCode: 1, timedOut: true }])(
  'does not call a step undone after %j',
  async (answer) => {
    const record = await run({ ...commands({ words: ['join'] }), undo: commands({ words: ['leave'] }).chains.flat() });
    answers = [answer];
    const deps = { engine, images: { ensure: async () => '' }, labs: { waitFor } };
    expect(await undoExecution(record, deps, () => undefined)).toHaveLength(1);
    expect(record.buildStepViews()[0]?.state).toBe('done');
  },
);

it('masks a secret in the fix of an error', async () => {
  answers = [{ stdout: token }];
  const record = await run(commands(add));
  expect(record.maskError({ code: 'command/failed', message: '', fix: `Use ${token}` }).fix).not.toContain(token);
});

it.each([
  [1, []],
  [0, [['prepare-undo']]],
])('undoes what came before a join only if the node has left (exit code %i)', async (exitCode, earlierUndos) => {
  const withUndo = (name: string) => ({
    ...commands({ words: [name] }),
    id: name,
    undo: [{ node: 'node-1', words: [`${name}-undo`] }],
  });
  const record = await run(withUndo('prepare'), { ...withUndo('join'), undoGuard: () => null });
  [execs, answers] = [[], [{ exitCode: exitCode * 137 }]];
  await undoExecution(record, { engine, images: { ensure: async () => '' }, labs: { waitFor } }, () => undefined);
  expect(execs.map(({ words }) => words)).toEqual([['join-undo'], ...earlierUndos]);
});
