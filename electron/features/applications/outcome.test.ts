import { expect, test } from 'vitest';
import { judgeMissedFaults, listMissedFaults } from './outcome.ts';

const faults = [1000, 5000].map(
  (from) => ({ kind: 'node', title: `At ${from}`, nodes: [], from, inPlace: from + 500, to: null }) as const,
);

test.each([
  ['passed', 3000, ['At 5000']],
  ['passed', 5200, ['At 5000']],
  ['failed', 5200, []],
  ['passed', 6000, []],
  ['hung', 3000, []],
] as const)('an application that has %s at %i has missed %j', (outcome, at, expected) => {
  expect(listMissedFaults({ outcome, at }, faults)).toEqual(expected);
});

test.each([
  ['passed', ['Kill node-1'], undefined, 'ended-early'],
  ['passed', ['Kill node-1'], true, 'passed'],
  ['passed', [], undefined, 'passed'],
  ['failed', ['Kill node-1'], undefined, 'failed'],
] as const)(
  'an application that has %s and missed %j (allowed: %s) has the outcome %s',
  (own, missed, allowed, outcome) => {
    expect(judgeMissedFaults(own, missed, allowed)).toBe(outcome);
  },
);
