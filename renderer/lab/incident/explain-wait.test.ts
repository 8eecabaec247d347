import { expect, test } from 'vitest';
import { activeBackup } from '../../../test/fakes/shared/replicas.ts';
import { explainWait } from './explain-wait.ts';

test.each([
  [3000, /The default of this timer is 30\ss\.$/],
  [30_000, /until it expires\.$/],
])('names the default of a timer of %i ms only if that differs', (failureTimeoutMs, expected) => {
  const replicated = activeBackup(['active', 'backup']);
  const traits = { ...replicated.traits, forecast: { defaultTimeoutMs: 30_000 } };
  const database = { ...replicated, electionTimer: null, failureTimeoutMs, traits };
  expect(explainWait({ databases: [database] }, database, failureTimeoutMs)).toMatch(expected);
});

test("does not explain a wait by a manager's timer that is much shorter", () => {
  const database = { ...activeBackup(['active', 'backup']), electionTimer: null, failureTimeoutMs: 20_000 };
  expect([21_000, 26_000].map((ms) => explainWait({ databases: [database] }, database, ms) !== null)).toEqual([
    true,
    false,
  ]);
});
