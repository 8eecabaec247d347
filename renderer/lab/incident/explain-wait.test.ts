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
