import { expect, it, vi } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import { StuckMembers } from './stuck-members.ts';

it('names a member only after its request has failed, and only while it is followed', async () => {
  const ask = (node: string) =>
    node === 'node-2' ? Promise.reject(new LabError('source/silent', 'No response.')) : Promise.resolve([]);
  const stuck = new StuckMembers({ now: () => 1, query: ask, onChange: () => undefined });
  stuck.follow(['node-2', 'node-3']);
  expect([stuck.nodes, stuck.isInitialPollPending]).toEqual([[], true]);
  await vi.waitUntil(() => !stuck.isInitialPollPending);
  expect(stuck.nodes).toEqual(['node-2']);
  stuck.follow([]);
  expect(stuck.nodes).toEqual([]);
});
