import { expect, it } from 'vitest';
import { formatTunnelCounts } from './tunnels.ts';

it.for([
  [['up', 'down'], '1 of 2 tunnels up'],
  [['up', 'unknown', 'unknown'], '1 of 1 tunnel up, 2 unknown'],
  [['unknown', 'unknown'], '2 tunnels unknown'],
] as const)('does not count an unknown tunnel as down: %j', ([states, text]) => {
  expect(formatTunnelCounts(states.map((state) => ({ state })))).toBe(text);
});
