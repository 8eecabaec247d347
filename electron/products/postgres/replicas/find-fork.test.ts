import { expect, it } from 'vitest';
import type { Operator } from '../../../core/steps/step.ts';
import { findFork } from './find-fork.ts';
import type { LiveWalState } from './read-wal-state.ts';

const history = [0n, 0x3000060n, 0x9000100n].map((begin, at) => ({ number: at + 1, startPosition: begin }));
const common = { systemId: '7', isPrimary: true, segmentBytes: 0x1000000n, walFolder: '/wal' };
const crashed = { ...common, node: 'node-1', history: history.slice(0, 2), endPosition: null };
const primary = { ...common, node: 'node-2', history, endPosition: 0xa000000n } as unknown as LiveWalState;

it.for([
  ['rmgr: Heap', { historyIndex: 1, position: 0x9000100n }],
  ['rmgr: Btree', { historyIndex: 1, position: 0x3000060n, areTimelinesTwins: true }],
  ['', { historyIndex: 1, position: 0x9000100n, mayTimelinesBeTwins: true }],
] as const)('judges a crashed primary without its first record by a later one: "%s"', async ([own, fork]) => {
  const attempt: Operator['attempt'] = async ({ node, words }) => {
    const record = node === 'node-1' ? own : 'rmgr: Heap';
    return { exitCode: 0, stdout: words.includes('--start=0/9000000') ? record : '', stderr: '' };
  };
  expect(await findFork({ attempt } as Operator, crashed, primary)).toEqual(fork);
});
