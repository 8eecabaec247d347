import { randomUUID } from 'node:crypto';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { guardLinks } from './guard-links.ts';
import { guardTimedLinks } from './guard-timed-links.ts';

const sleep = async (milliseconds: number) => void vi.setSystemTime(Date.now() + milliseconds);

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: 0 }));
afterEach(() => void vi.useRealTimers());

const unreachable = new LabError('engine/unreachable', 'No response.');

/** A lab whose faults would lose data when they end, at these times. */
function labWithFaults(...ends: readonly number[]) {
  let links = ends.map((until) => ({ from: 'node-1', to: 'node-2', until }));
  const listing = (): object => ({ nodes: [], networks: [{ labels: {}, links }] });
  const find = vi.fn(async () => listing());
  const connect = vi.fn(async () => ({ labs: { requireResources: find } }) as never);
  const keep = vi.fn(async () => void (links = []));
  const guard = vi.fn<typeof guardLinks>();
  guard.mockRejectedValue(new LabError('input/invalid', 'Writes would be lost.', { reason: 'loses-data' }));
  const failBetween = (from: number, to: number) =>
    find.mockImplementation(async () =>
      Date.now() > from && Date.now() < to ? Promise.reject(unreachable) : listing(),
    );
  const run = () => guardTimedLinks(connect, randomUUID(), keep, new AbortController().signal, { guard, sleep });
  return { connect, find, guard, keep, failBetween, run };
}

test.for([
  ['connect', unreachable],
  ['find', unreachable],
  ['guard', new LabError('step/timeout', 'Timed out.')],
  ['keep', new LabError('command/failed', 'The sidecar did not start.')],
] as const)('connects again and keeps the faults after a failure of %s', async ([call, error]) => {
  const lab = labWithFaults(60_000);
  lab[call].mockRejectedValueOnce(error);
  await lab.run();
  expect(lab.connect).toHaveBeenCalledTimes(2);
  expect(lab.keep).toHaveResolvedTimes(1);
});

test('does not take the faults of an unreachable node for ended', async () => {
  const lab = labWithFaults(60_000);
  lab.find.mockResolvedValueOnce({ nodes: [{ node: 'node-1', state: 'unreachable' }], networks: [] });
  await lab.run();
  expect(lab.keep).toHaveResolvedTimes(1);
});

test('guards a later fault if an earlier one has ended while the engine was away', async () => {
  const lab = labWithFaults(30_000, 90_000);
  lab.failBetween(0, 40_000);
  await lab.run();
  expect(lab.keep).toHaveResolvedTimes(1);
});

test('gives up with the last failure when all faults have ended', async () => {
  const lab = labWithFaults(30_000);
  lab.failBetween(0, Infinity);
  await expect(lab.run()).rejects.toBe(unreachable);
  expect(Date.now()).toBe(30_500);
});

test('ends when the lab is destroyed', async () => {
  const lab = labWithFaults(30_000);
  lab.find.mockRejectedValueOnce(new LabError('input/unknown', 'There is no such lab.'));
  await expect(lab.run()).rejects.toMatchObject({ code: 'input/unknown' });
});
