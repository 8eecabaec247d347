import { expect, test } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { describeChangedTimers } from '../../../shared/text/timer-text.ts';
import { listChangedTimers, parseTimerMs, type ProductTimer, type TimerLab } from './timers.ts';

const nodes = ['node-1', 'node-2', 'node-3'];

/** @param values those of the three nodes in ms, or null for one that cannot be read */
async function describe(
  values: readonly (number | null)[],
  deployedSeconds: number,
  changes: Partial<ProductTimer> = {},
) {
  const timer: ProductTimer = {
    name: 'ttl',
    defaultMs: 30_000,
    setting: 'lock',
    restoreCommand: 'reset ttl',
    scope: 'each node',
    read: async ({ node }) => values[nodes.indexOf(node)] ?? Promise.reject(new LabError('command/failed', 'No.')),
    ...changes,
  };
  const parameters = [{ key: 'lock', type: 'integer', unit: 's', default: 3 }];
  const lab = { nodes, parameters, settings: { lock: deployedSeconds } } as unknown as TimerLab;
  return describeChangedTimers({ timers: await listChangedTimers([timer], lab) });
}

test.each([
  [[3000, 3000, null], 3, ['The timer ttl is 3 s instead of 30 s. For the default, deploy with `--set lock=30`.']],
  [[30_000, 30_000, 30_000], 3, []],
  [
    [30_000, 500, 30_000],
    30,
    ['The timer ttl is 500 ms on node-2 instead of 30 s. For the default, run `reset ttl` on each node.'],
  ],
  [[null, null, null], 3, [expect.stringContaining('ttl was deployed as 3 s instead of 30 s')]],
])('reports the values %j of a lab that was deployed with %i s', async (values, deployedSeconds, expected) => {
  expect(await describe(values, deployedSeconds)).toEqual(expected);
});

test('says that a timer without a setting could not be read, and gives no advice', async () => {
  expect(await describe([], 3, { setting: 'none' })).toEqual(['The timer ttl could not be read (default: 30 s).']);
});

test.each([
  ['1.5s', 'ms', 1500],
  ['1m0s', 'ms', 60_000],
  ['20', 's', 20_000],
  ['300ms', 's', 300],
  ['', 'ms', null],
  ['s', 'ms', null],
] as const)('parses %j', (text, bareUnit, ms) => {
  expect(parseTimerMs(text, bareUnit)).toBe(ms);
});
