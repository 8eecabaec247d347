import { expect, it } from 'vitest';
import { toPublicJson } from './publish.ts';

it.each([
  ['reconnect', 'restore'],
  ['start', 'start'],
] as const)('publishes the remedy %s as %s', (verb, released) => {
  expect(toPublicJson('Remedy', { do: verb, nodes: ['node-1'] })).toEqual({ do: released, nodes: ['node-1'] });
});

it('renames an action in a remedy, but not in a lab file', () => {
  expect(toPublicJson('Remedy', { do: 'action', action: 'rejoin' })).toEqual({ do: 'flow', flow: 'rejoin' });
  expect(toPublicJson('NextAction', { do: 'action' })).toEqual({ do: 'action' });
});
