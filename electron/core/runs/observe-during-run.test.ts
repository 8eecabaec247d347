import { expect, it } from 'vitest';
import { createDockerCommandLines } from '../../engines/docker/command-lines.ts';
import { ExecutionRecord } from '../steps/execution-record.ts';
import type { Step } from '../steps/step.ts';
import { observeDuringRun } from './observe-during-run.ts';

const commands: Step = { kind: 'commands', id: 'c', title: 'c', timeout: 1, chains: [] };
const wait: Step = { kind: 'wait', id: 'w', title: 'w', timeout: 1, unmet: () => null, exportedCommands: [] };

/** Whether the status sources are open: before the run, when each step starts, and after the run. */
function openDuring(kind: 'deploy' | 'action', ...steps: readonly Step[]): readonly boolean[] {
  const record = new ExecutionRecord(steps, createDockerCommandLines('docker'), 'a');
  let isOpen = false;
  let changed: () => void = () => undefined;
  const watch = (onValue: (view: never) => void) => {
    changed = () => onValue(undefined as never);
    changed();
    return () => (changed = () => undefined);
  };
  const release = observeDuringRun(
    { kind, lab: 'a', record, watch, hasFurtherPlans: false },
    { keepObserving: () => ((isOpen = true), () => (isOpen = false)) },
  );
  const seen = [isOpen];
  for (const step of record.steps) {
    step.state = 'running';
    changed();
    seen.push(isOpen);
    step.state = 'done';
  }
  release();
  return [...seen, isOpen];
}

it('opens the status sources one step before the first wait', () => {
  expect(openDuring('action', commands, commands, commands, wait, wait)).toEqual([
    false,
    false,
    false,
    true,
    true,
    true,
    false,
  ]);
});

it('opens those of a deploy with its first wait', () => {
  expect(openDuring('deploy', commands, wait, commands)).toEqual([false, false, true, true, false]);
});

it.each([
  ['ends with its steps', false, [true, 'released']],
  ['has further plans', true, [false]],
])('after the last step of a deploy that %s, observes only if a step can follow', (_words, hasFurtherPlans, calls) => {
  const record = new ExecutionRecord([wait], createDockerCommandLines('docker'), 'a');
  const seen: unknown[] = [];
  const watch = (onValue: (view: never) => void) => {
    for (const state of ['running', 'done'] as const) {
      for (const step of record.steps) step.state = state;
      onValue(undefined as never);
    }
    return () => undefined;
  };
  observeDuringRun(
    { kind: 'deploy', lab: 'a', record, watch, hasFurtherPlans },
    { keepObserving: (_lab, isLastUse) => (seen.push(isLastUse), () => seen.push('released')) },
  );
  expect(seen).toEqual(calls);
});

it.each([
  ['starts with a wait', [wait, commands]],
  ['has no wait', [commands, commands]],
])('opens the status sources at the start of a run that %s', (_words, steps) => {
  expect(openDuring('action', ...steps)).toEqual([true, true, true, false]);
});
