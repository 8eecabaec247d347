import { expect, it } from 'vitest';
import { remedyKeys } from './advice.ts';
import { toPublicJson } from './keys.ts';

it.each([
  ['reconnect', 'restore'],
  ['start', 'start'],
] as const)('publishes the remedy %s as %s', (verb, released) => {
  expect(toPublicJson(remedyKeys, { do: verb, nodes: ['node-1'] })).toEqual({ do: released, nodes: ['node-1'] });
});
