import { expect, it } from 'vitest';
import type { RunView, StepView } from '../../../shared/model/run.ts';
import { findActionResult } from './result.ts';

const step = (note: string, more: Partial<StepView> = {}): StepView => ({
  id: note,
  title: '',
  on: 'all',
  state: 'done',
  startedAt: 0,
  endedAt: 0,
  commands: [],
  note,
  ...more,
});
const steps = [step('2 leads'), step('node-3 took it', { hasResult: true }), step('a remark')];
const run = (more: Partial<RunView>) => ({ kind: 'action', state: 'done', steps, ...more }) as RunView;

it('the headline of a finished action is its last result, not its last remark', () => {
  expect(findActionResult(run({}))).toBe('node-3 took it');
  expect(findActionResult(run({ state: 'running' }))).toBeNull();
  expect(findActionResult(run({ kind: 'deploy' }))).toBeNull();
  expect(findActionResult(run({ steps: [step('a remark')] }))).toBeNull();
});
