import { expect, it } from 'vitest';
import type { WriteSpan } from '../../../shared/model/writing.ts';
import { assignWriteTicks } from './write-ticks.ts';

const spans: readonly WriteSpan[] = [
  { lane: 0, kind: 'lost', from: 135, to: 139 },
  { lane: 0, kind: 'acknowledged', from: 50, to: 139 },
  { lane: 0, kind: 'at-risk', from: 120, to: 139 },
  { lane: 1, kind: 'failed', from: 0, to: 40 },
  { lane: 2, kind: 'failed', from: 155, to: 400 },
];

it('draws the worst fate of each place, and nothing where no write was tried', () => {
  expect(assignWriteTicks(spans, { from: 100, to: 170 }, 7)).toEqual([
    'acknowledged',
    'acknowledged',
    'at-risk',
    'lost',
    null,
    'failed',
    'failed',
  ]);
});
