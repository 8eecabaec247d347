import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { canWriteTo } from '../../../shared/verdict/can-write.ts';
import { noLinks } from '../../../shared/verdict/known-links.ts';
import { dqlite } from '../../../test/fakes/shared/replicas.ts';
import { probePeers } from './peer-probe.ts';
import { labelKeys } from '../../engines/labels.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const nodes = ['node-1', 'node-2', 'node-3'];

async function judged(cutOff: string | null) {
  const tried = new Set<string>();
  const named = (id: string) => ({ id, labels: { [labelKeys.addresses]: `{"a-mgmt":"172.28.31.1${id.at(-1)}"}` } });
  const lab = {
    addPart: (part: unknown) => part,
    nodes: { findByName: named },
    getSockets: () => ({}),
    links: noLinks,
    now: Date.now,
    reportChange: () => {},
  };
  const judge = probePeers(lab as never, {
    code: 'member/no-link',
    isCheap: false,
    findBlockage: async ({ from, address }) => {
      tried.add(`${from} ${address}`);
      return from === cutOff ? 'No route to host' : null;
    },
  });
  const seen = { databases: [dqlite(['up', 'up', 'up'])] as const, warnings: [] };
  judge(seen);
  await vi.advanceTimersByTimeAsync(4000);
  const { databases, warnings } = judge(seen);
  return {
    tried: [...tried].toSorted(),
    warnings,
    canLose: nodes.filter((node) => canWriteTo(databases[0], [node]).canWrite),
  };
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
    warnings: [
      {
        code: 'member/no-link',
        node: 'node-3',
        peers: ['node-2'],
        quote: { node: 'node-3', text: 'No route to host' },
      },
    ],
    canLose: ['node-2', 'node-3'],
  });
});
