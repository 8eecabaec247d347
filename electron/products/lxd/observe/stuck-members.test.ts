import { expect, it, vi } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import { StuckMembers } from './stuck-members.ts';

it('names a member only after its request has failed, and only while it is followed', async () => {
  const ask = (node: string) =>
    node === 'node-2' ? Promise.reject(new LabError('source/silent', 'No response.')) : Promise.resolve([]);
  const stuck = new StuckMembers({ now: () => 1, query: ask, onChange: () => undefined });
  stuck.setPolledMembers(['node-2', 'node-3']);
  expect([stuck.failingMembers, stuck.isInitialPollPending]).toEqual([[], true]);
  await vi.waitUntil(() => !stuck.isInitialPollPending);
  expect(stuck.failingMembers).toEqual(['node-2']);
  stuck.setPolledMembers([]);
  expect(stuck.failingMembers).toEqual([]);
});
