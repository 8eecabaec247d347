import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { toWireError } from '../../../shared/errors.ts';
import { formatErrorLines, type CliContext } from '../cli.ts';
import { followRun } from './follow-run.ts';

/** Follows a run that has already ended. Returns its error, and everything that a user would read. */
async function follow(run: object, json = false) {
  let progress = '';
  const stderr = new PassThrough().setEncoding('utf8').on('data', (text: string) => (progress += text));
  const subscribe = (_topic: string, _input: object, push: (value: object) => void) => {
    setImmediate(() => push({ lab: 'a', ...run }));
    return () => undefined;
  };
  const cli = { client: { subscribe }, stderr, json, signal: new AbortController().signal } as unknown as CliContext;
  const error = toWireError(
    await followRun(cli, 'run-1', { keepsFailedRun: true, printsJsonLines: false }).catch((thrown: unknown) => thrown),
  );
  return { error, printed: [progress, ...formatErrorLines(error)].join('\n') };
}

const step = (id: string, state: string, commands: readonly object[] = []) => ({
  id,
  title: id,
  state,
  startedAt: null,
  endedAt: null,
  note: '',
  commands,
});

const failedWith = (output: string) => ({
  kind: 'action',
  state: 'kept',
  steps: [step('start', 'failed', [{ on: 'node-2', line: 'start', state: 'failed', output }])],
  error: { code: 'command/failed', message: '`start` on node-2 ended with exit code 1.', detail: output },
});

it('prints the output of a failed command once, and keeps it in the error for JSON', async () => {
  const run = failedWith('FATAL: bad setting\n');
  expect((await follow(run)).printed.match(/FATAL/g)).toHaveLength(1);
  expect((await follow(run, true)).error.detail).toBe('FATAL: bad setting\n');
});

it('keeps an output that is longer than what the progress shows', async () => {
  expect((await follow(failedWith(`first\n${'more\n'.repeat(30)}`))).printed).toContain('first');
});

it.each([
  ['done', 'cancelled', 'the lab is restored'],
  ['cancelled', 'todo', 'only partly restored'],
])('says how far a cancelled restore came: nodes %s, final wait %s', async (nodes, wait, text) => {
  const steps = [step('nodes', nodes), step('settled', wait)];
  expect((await follow({ kind: 'restore-snapshot', state: 'cancelled', steps })).error.message).toContain(text);
});

it('says why a step has failed in a run that goes on after it, and only once in any other run', async () => {
  const error = { code: 'step/timeout', message: 'node-1 has not rejoined within 60 s.' };
  const steps = [{ ...step('rejoin', 'failed'), error }];
  const trial = { kind: 'experiment', state: 'done', addsSteps: true, steps };
  expect((await follow(trial)).printed).toContain(`✗ 1 rejoin\n    ${error.message}`);
  expect((await follow({ kind: 'action', state: 'kept', steps, error })).printed.match(/rejoined/g)).toHaveLength(1);
});
