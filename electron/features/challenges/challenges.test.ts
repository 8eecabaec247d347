import { expect, it, vi } from 'vitest';
import { labelKeys } from '../../engines/labels.ts';
import type { RpcHandlers } from '../../lib/rpc/handlers.ts';
import { Challenges, type ChallengeDependencies } from './challenges.ts';
import { withChallengeConcealment } from './conceal.ts';

it('destroys a lab although its commands cannot be read, and its result cannot be stored', async () => {
  const [unreachable, full] = [new Error('no response'), new Error('disk full')];
  const reportStoreFailure = vi.fn();
  const challenges = new Challenges({
    records: { list: () => [{ lab: 'quiz', state: 'running', goals: [] }] },
    engine: { list: () => Promise.reject(unreachable) },
    history: { read: () => Promise.resolve({ entries: [] }) },
    results: { store: () => Promise.reject(full), reportStoreFailure },
  } as unknown as ChallengeDependencies);
  const open = {
    calls: { 'lab.destroy': () => Promise.resolve({ runId: 'a' }) },
    topics: {},
  } as unknown as RpcHandlers;
  const { calls } = withChallengeConcealment(open, challenges);
  expect(await calls['lab.destroy']({ lab: 'quiz' }, new AbortController().signal)).toEqual({ runId: 'a' });
  expect(reportStoreFailure.mock.calls).toEqual([[unreachable], [full]]);
});

it.each([
  ['first', true],
  ['second', false],
])('conceals a lab with the id %s: %s', async (labId, isConcealed) => {
  let stored = [{ lab: 'quiz', labId: 'first', state: 'running', goals: [] }];
  const challenges = new Challenges({
    records: { list: () => stored, remove: async () => void (stored = []) },
    engine: { list: async () => ({ networks: [{ labels: { [labelKeys.labId]: labId } }] }) },
    results: { store: async () => undefined },
  } as unknown as ChallengeDependencies);
  const open = { calls: { 'writing.start': async () => undefined }, topics: {} } as unknown as RpcHandlers;
  const { calls } = withChallengeConcealment(open, challenges);
  const [{ status }] = await Promise.allSettled([
    calls['writing.start']({ lab: 'quiz' }, new AbortController().signal),
  ]);
  expect([status === 'rejected', stored.length > 0]).toEqual([isConcealed, isConcealed]);
});

it('fails instead of being solved if its trouble was never seen to have an effect', async () => {
  const setUp = { troubles: [{ cause: { name: 'harmless', warning: '' } }] };
  let record: object = { lab: 'quiz', state: 'running', process: { at: 0 }, setUp, typed: [{ text: 'ls' }] };
  const records = {
    list: () => [record],
    update: async (_: string, change: (stored: object) => object) => void (record = change(record)),
  };
  const challenges = new Challenges({ records } as unknown as ChallengeDependencies);
  await expect(challenges.check('quiz', new AbortController().signal)).rejects.toMatchObject({
    detail: expect.stringContaining('has not had the effect'),
  });
  expect(record).toMatchObject({ state: 'failed' });
});
