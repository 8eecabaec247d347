import { expect, it } from 'vitest';
import type { CommandView, StepState, StepView } from '../../shared/model/run.ts';
import { groupByResult } from './result-groups.ts';

const times = (state: StepState) => ({
  state,
  startedAt: state === 'todo' ? null : 1,
  endedAt: state === 'done' ? 3 : null,
});
const command = (state: StepState, result?: string, id = ''): CommandView => ({
  ...times(state),
  on: 'node-1',
  line: 'plumbing',
  exitCode: null,
  output: '',
  hasSecret: false,
  ...(result !== undefined && { guide: { id, result, title: id, explanation: '', shown: `ctl ${id}` } }),
});
const step = (title: string, state: StepState, ...commands: CommandView[]): StepView => ({
  ...times(state),
  id: title,
  title,
  on: '',
  note: '',
  commands,
});

it("groups the product's commands by result, whatever the order of the steps", () => {
  const groups = groupByResult({
    steps: [
      step('Start 3 nodes', 'done', command('done')),
      step('tokens', 'done', command('done', 'Add node-2', 'add-2'), command('done', 'Add node-3', 'add-3')),
      step('join', 'done', command('failed', 'Add node-2', 'join-2'), command('done', 'Add node-2', 'join-2')),
      step('Wait for node-2', 'running'),
      step('join', 'todo', command('todo', 'Add node-3', 'join-3')),
      step('Ping', 'todo', command('todo')),
    ],
  });
  expect(
    groups.map(({ title, state, note, rows }) => [
      title,
      state,
      note,
      rows.map((row) => `${row.command}: ${row.state}`),
    ]),
  ).toEqual([
    ['Prepare', 'done', 'Start 3 nodes', []],
    ['Add node-2', 'running', 'Wait for node-2', ['ctl add-2: done', 'ctl join-2: done']],
    ['Add node-3', 'running', '', ['ctl add-3: done', 'ctl join-3: todo']],
    ['Check that it works', 'todo', 'Ping', []],
  ]);
});

it('has no groups for a run that follows no guide', () => {
  expect(groupByResult({ steps: [step('Remove the nodes', 'done', command('done'))] })).toEqual([]);
});
