import { expect, test } from 'vitest';
import type { CommandView, RunView, StepState, StepView } from '../../shared/model/run.ts';
import { causeOf, footerText, progressWithin, runNote, runTitle, stepText } from './run-text.ts';

const command = (line: string, state: StepState): CommandView => ({
  on: 'node-1',
  line,
  state,
  startedAt: null,
  endedAt: null,
  exitCode: null,
  output: '',
  hasSecret: false,
});
const step = (state: StepState, commands: readonly CommandView[] = []): StepView => ({
  id: 's',
  title: 'Join node-2',
  on: 'node-2',
  state,
  startedAt: null,
  endedAt: null,
  commands,
  note: '',
});
const run = (more: Partial<RunView>): RunView => ({
  id: 'r',
  lab: 'a',
  kind: 'deploy',
  title: 'Deploy a',
  state: 'running',
  startedAt: 1000,
  endedAt: null,
  steps: [step('done'), step('running'), step('todo')],
  made: { containers: 0, networks: 0 },
  ...more,
});

test('the heading shows the progress of a run, and the note what failed and what was kept', () => {
  expect(runTitle(run({}))).toBe('Step 2 of 3');
  expect(runNote(run({}), 2940, 3400)).toBe('1.94 s so far · 3.40 s last time');
  expect(runNote(run({ state: 'undoing' }), 2940, 3400)).toBe('1.94 s so far');
  const failed = run({
    state: 'failed',
    steps: [step('done'), step('done'), step('failed')],
    error: { code: 'step/timeout', message: 'node-3 did not answer.' },
  });
  expect([runTitle(failed), runNote(failed, 0, null)]).toEqual([
    'Stopped at step 3 of 3',
    'node-3 did not answer. Earlier steps were kept.',
  ]);
  const withError = { ...step('failed'), error: { code: 'step/timeout', message: 'node-3 did not answer.' } as const };
  expect(runNote({ ...failed, steps: [withError] }, 0, null)).toBe('"Join node-2" failed.');
  expect(runTitle(run({ kind: 'destroy', state: 'done' }))).toBe('Destroyed');
});

test('a cancelled run and a failed one that was undone have different headings, and both say what is left', () => {
  const receipt = { removed: [], remained: [], closedTerminals: 0, ms: 1 };
  const cancelled = run({ state: 'undone', endedAt: 4100, receipt, steps: [step('undone'), step('cancelled')] });
  expect([runTitle(cancelled), runNote(cancelled, 0, null)]).toEqual([
    'Cancelled',
    'Everything it created was removed. 3.10 s in total.',
  ]);
  const failed = { ...cancelled, steps: [step('undone'), step('failed'), step('todo')] };
  expect(runTitle(failed)).toBe('Undone');
  const remained = [{ kind: 'network', name: 'a-mgmt', why: 'in use' }] as const;
  expect(runNote({ ...failed, receipt: { ...receipt, remained } }, 0, null)).toMatch(
    /^Some of what it created could not be removed/,
  );
  const destroy = run({ kind: 'destroy', state: 'cancelled', endedAt: 4100 });
  expect(runNote(destroy, 0, null)).toBe(
    'What was already removed is gone. Everything else was kept. 3.10 s in total.',
  );
});

test('the reason of a failure does not repeat the output of the command', () => {
  const printed = { ...command('docker create a', 'failed'), output: 'Conflict. The name is in use.\n' };
  const error = (message: string) => ({ code: 'engine/conflict', message }) as const;
  const failed = {
    ...step('failed', [printed]),
    error: error('The node could not be made: Conflict. The name is in use.'),
  };
  expect(causeOf(run({}), failed)).toBe('The node could not be made.');
  expect(causeOf(run({}), { ...failed, error: error('The token was used.') })).toBe('The token was used.');
  expect(causeOf(run({}), { ...failed, error: error('Conflict. The name is in use.') })).toBe(
    'Conflict. The name is in use.',
  );
  const long = `\`ovn-nbctl ${'-- ls-add a '.repeat(9)}\` on node-1 ended with exit code 1.`;
  expect(causeOf(run({}), { ...failed, error: error(long) })).toBe('`ovn-nbctl …` on node-1 ended with exit code 1.');
  expect(causeOf(run({ error: error('It ended.') }), step('failed'))).toBe('It ended.');
});

test('a row shows the failed command, or else the running one, or else the first one', () => {
  const lines = [command('a', 'done'), command('b', 'running'), command('c', 'failed')];
  expect(stepText(step('failed', lines))).toMatchObject({ mark: 'danger', command: 'c', note: 'and 2 more' });
  expect(stepText({ ...step('done', lines), note: 'c' }).note).toBe('and 2 more');
  expect(stepText(step('running', lines.slice(0, 2))).command).toBe('b');
  expect(stepText(step('todo'))).toMatchObject({ command: null, title: 'Join node-2' });
});

test('a row does not repeat a command of the row above, unless it has no other', () => {
  const wait = step('done', [command('waitready', 'done')]);
  expect(stepText(step('done', [...wait.commands, command('bootstrap', 'done')]), wait).command).toBe('bootstrap');
  expect(stepText(wait, wait).command).toBe('waitready');
});

test('the progress within a step is the share of its commands that have ended', () => {
  expect(progressWithin(step('running', [command('a', 'done'), command('b', 'running')]))).toBe(0.5);
  expect([progressWithin(step('running')), progressWithin(step('done'))]).toEqual([0, 1]);
});

test('a failed restore leaves the lab partly restored, a failed snapshot does not change it', () => {
  const stopped = (kind: 'restore-snapshot' | 'take-snapshot') => {
    const failed = run({ kind, state: 'failed', steps: [step('failed')] });
    return [runNote(failed, 0, null), footerText(failed)];
  };
  expect(stopped('restore-snapshot')).toEqual([
    '"Join node-2" failed. a is only partly restored.',
    'Retry restores the rest.',
  ]);
  expect(stopped('take-snapshot')).toEqual([
    '"Join node-2" failed. a itself did not change.',
    'Undo removes what was saved so far.',
  ]);
  const cancelled = run({ kind: 'restore-snapshot', state: 'cancelled', endedAt: 4100 });
  expect(runNote(cancelled, 0, null)).toBe('a is only partly restored. 3.10 s in total.');
});

test('says whether a failed action has changed the lab', () => {
  const failed = (...steps: StepView[]) => run({ kind: 'action', state: 'failed', steps });
  expect(runNote(failed(step('undone'), step('failed')), 0, null)).toMatch(/ Earlier steps were undone\.$/);
  const error = { code: 'input/invalid', message: 'Data would be lost.' } as const;
  expect(runNote({ ...failed({ ...step('failed'), error }), error }, 0, null)).toMatch(/^a itself did not change\.$/);
});
