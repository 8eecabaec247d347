import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import { canWriteTo } from '../../../../shared/verdict/can-write.ts';
import { dqlite } from '../../../../test/fakes/shared/replicas.ts';
import { FollowerLinks } from './follower-links.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const nodes = ['node-1', 'node-2', 'node-3'];

async function judged(cutOff: string | null) {
  const tried = new Set<string>();
  const links = new FollowerLinks({ now: Date.now, changed: () => {} }, (from, address) => {
    tried.add(`${from} ${address}`);
    return from === cutOff ? Promise.reject(new LabError('source/silent', 'No route to host')) : Promise.resolve();
  });
  links.judge(dqlite(['up', 'up', 'up']), nodes);
  await vi.advanceTimersByTimeAsync(4000);
  const { database, warnings } = links.judge(dqlite(['up', 'up', 'up']), nodes);
  links.close();
  return { tried: [...tried], warnings, canLose: nodes.filter((node) => canWriteTo(database, [node]).can) };
}

test('followers that reach each other change nothing', async () => {
  expect(await judged(null)).toEqual({
    tried: ['node-2 172.28.31.13:8443', 'node-3 172.28.31.12:8443'],
    warnings: [],
    canLose: nodes,
  });
});

test('the leader cannot be lost if one follower does not reach the other', async () => {
  expect(await judged('node-3')).toMatchObject({
    warnings: [{ code: 'member/no-link', node: 'node-2', quote: { node: 'node-3', text: 'No route to host' } }],
    canLose: ['node-2', 'node-3'],
  });
});
