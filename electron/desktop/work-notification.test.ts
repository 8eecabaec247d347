import { expect, it } from 'vitest';
import type { EndedWork } from '../backend/work-in-progress.ts';
import { buildWorkNotification } from './work-notification.ts';

const ended: EndedWork = {
  work: { lab: 'a', title: 'Deploy a', runId: 'run-1' },
  outcome: { state: 'finished' },
  durationMs: 60_000,
  isLabStillBusy: false,
};

it.each<[Partial<EndedWork>, object]>([
  [{}, { title: 'Deploy a', body: 'Finished.', route: '#/lab/a' }],
  [{ outcome: { state: 'failed', message: 'No space.' } }, { body: 'Failed: No space.' }],
  [{ work: { ...ended.work, effect: 'removes-lab' } }, { route: '#/run/run-1' }],
])('long work in the background with %j is notified', (changes, notification) => {
  expect(buildWorkNotification({ ...ended, ...changes }, false)).toMatchObject(notification);
});

it.each<[Partial<EndedWork>, boolean]>([
  [{}, true],
  [{ durationMs: 2000 }, false],
  [{ isLabStillBusy: true }, false],
  [{ outcome: { state: 'cancelled' } }, false],
])('work with %j is not notified if the focus is %s', (changes, isFocused) => {
  expect(buildWorkNotification({ ...ended, ...changes }, isFocused)).toBeNull();
});
