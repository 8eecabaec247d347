import { expect, it } from 'vitest';
import type { LabView } from '../../../shared/model/lab.ts';
import { buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { database, replica } from '../../../test/fakes/shared/replicas.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { nodeCommand } from '../recipes/commands.ts';
import type { GuidedCommands } from './paused-plan.ts';
import { readProgress, type Progress } from './progress.ts';

const view = buildViewWithLinkFaults([database([replica(1)])], []);
const nodes = [{ id: '1', node: 'node-1', state: 'running' }] as unknown as readonly FoundNode[];

/** Returns a node that answers each question by its program, with an exit code and the output. All others fail. */
const answerWith =
  (answers: Readonly<Record<string, string>>): NodeAccess['exec'] =>
  async (_, argv) => {
    const lines = argv.slice(argv.indexOf('ask') + 1);
    const stdout = lines.map((line) => `${answers[line.split(' ')[0] ?? ''] ?? '1 '}\0`).join('');
    return { exitCode: 0, stdout, stderr: '', timedOut: false };
  };

/** Reads the progress of a step that issues a token for node-2. Without `earlier`, the cluster lists that token. */
function read(expiresAt: number | null, { earlier, ...changes }: Partial<LabView> & { earlier?: Progress } = {}) {
  const step: GuidedCommands = {
    id: 'token',
    result: 'Add node-2',
    title: 'Issue a token',
    explanation: '',
    subject: 'node-2',
    node: 'node-1',
    commands: [{ ...nodeCommand('node-1', 'tool', 'add', 'node-2'), capture: { name: 'token', secret: true } }],
    explainFailure: undefined,
    probe: nodeCommand('node-1', 'tool', 'list-tokens'),
    readToken: (text) => ({ text, expiresAt }),
  };
  // 124 is the exit code of a question that has timed out.
  const exec = answerWith({ tool: earlier === undefined ? '0 abc' : '124 ' });
  const plan = { isAddition: true, founder: 'node-1', nodes: ['node-2'], steps: [], guide: [step] };
  return readProgress({ exec }, nodes, { plan, view: { ...view, ...changes }, earlier });
}

const notIssued = { passedProbes: new Set(), tokens: new Map(), values: new Map() };

it.each([view.at + 1, null])('ticks the step of a token that expires at %s, and offers it to the join', async (at) => {
  expect(await read(at)).toMatchObject({ passedProbes: new Set(['token']), values: new Map([['token', 'abc']]) });
});

it('asks for a new token if the cluster still lists one that has expired', async () => {
  expect(await read(view.at)).toMatchObject(notIssued);
});

it('remembers a token while its node does not answer, but only until it expires', async () => {
  const expiresAt = view.at + 60_000;
  const earlier = await read(expiresAt);
  expect((await read(expiresAt, { earlier })).passedProbes).toEqual(new Set(['token']));
  expect(await read(expiresAt, { earlier, at: expiresAt })).toMatchObject(notIssued);
});

it('does not offer a remembered token again once its node is listed as a member', async () => {
  const earlier = await read(null);
  expect(await read(null, { earlier, members: [{ name: 'node-2' }] as never })).toMatchObject(notIssued);
});

function readJoin(answers: Readonly<Record<string, string>>) {
  const commands = [{ ...nodeCommand('node-1', 'tool', 'cluster', 'join'), isMain: true as const }];
  const step = { id: 'join', subject: 'node-1', node: 'node-1', commands, isDone: () => false };
  const guide = [step as unknown as GuidedCommands];
  const plan = { isAddition: true, founder: 'node-2', nodes: ['node-1'], steps: [], guide };
  return readProgress({ exec: answerWith(answers) }, nodes, { plan, view });
}

it.each([
  ['/usr/bin/perl /usr/bin/tool cluster join abc', ['node-1']],
  ['tool cluster list', []],
])('tells from the process `%s` whether a join is running', async (process, busyNodes) => {
  expect(await readJoin({ ps: `0 init\n${process}` })).toMatchObject({ busyNodes });
});

it('calls no step open if its node answers nothing', async () => {
  await expect(readJoin({ cat: '124 ' })).rejects.toMatchObject({ code: 'source/silent' });
});
