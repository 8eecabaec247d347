import { expect, test } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { StepRecord } from '../steps/execution-record.ts';
import { addFailureCause } from './failure-cause.ts';

const failedStep = (step: object, commands: readonly object[] = []) =>
  [
    { state: 'failed', step: { kind: 'wait', id: 'health', title: 'Wait for node-3', ...step }, commands },
  ] as StepRecord[];
const steps = failedStep({ node: 'node-2' });
const about = (node: string): Warning => ({
  code: 'replica/crashing',
  message: `db keeps crashing on ${node}.`,
  node,
  quote: { node, text: 'no room', log: { file: 'db', at: 0 } },
});
const timeout = new LabError('step/timeout', 'Timed out after 60 s: no response yet');

test('a timeout ends with the cause on its node', async () => {
  expect(await addFailureCause(timeout, steps, async () => [about('node-20'), about('node-2')])).toMatchObject({
    code: 'step/timeout',
    message: 'db keeps crashing on node-2. Its log: no room',
    detail: timeout.message,
  });
});

test('a failed command keeps its own words first', async () => {
  const failed = new LabError('command/failed', '`start` ended with exit code 1.');
  expect((await addFailureCause(failed, steps, async () => [about('node-2')])).message).toBe(
    '`start` ended with exit code 1. db keeps crashing on node-2. Its log: no room',
  );
});

test('the problem of another node, and an engine that does not respond, change nothing', async () => {
  expect(await addFailureCause(timeout, steps, async () => [about('node-3')])).toBe(timeout);
  expect(await addFailureCause(timeout, steps, () => Promise.reject(new LabError('engine/unreachable', '')))).toBe(
    timeout,
  );
});

const commands = [
  { on: 'node-1', state: 'done' },
  { on: 'node-2', state: 'failed' },
];

test.each([
  ['the id of the step', failedStep({ id: 'join:node-2' }), timeout],
  ['the failed command', failedStep({ kind: 'commands' }, commands), timeout],
  [
    'the last observation',
    failedStep({}, [{ on: 'node-1', state: 'failed' }]),
    new LabError('step/timeout', 'db on node-2: stopped'),
  ],
])('finds the node by %s, and not by the title', async (_, records, error) => {
  const explained = await addFailureCause(error, records, async () => ['node-1', 'node-3', 'node-2'].map(about));
  expect(explained.message).toBe('db keeps crashing on node-2. Its log: no room');
});
