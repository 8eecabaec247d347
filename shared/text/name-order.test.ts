import fc from 'fast-check';
import { expect, it } from 'vitest';
import { compareNames } from './name-order.ts';

it('sorts numbers in names by their value', () => {
  expect(['node-10', 'Node-3', 'node-2', 'node'].toSorted(compareNames)).toEqual([
    'node',
    'node-2',
    'Node-3',
    'node-10',
  ]);
});

it.each(['az019-.', 'aZé019-_ '])('has the order of the collator for names of "%s"', async (characters) => {
  // A module that has a collator uses nothing else.
  const fresh = './name-order.ts?fresh';
  const { compareNames } = await import(fresh);
  const { compare } = new Intl.Collator('en', { numeric: true });
  const name = fc.string({ unit: fc.constantFrom(...characters), maxLength: 6 });
  const agrees = (start: string, a: string, b: string) =>
    compareNames(start + a, start + b) === compare(start + a, start + b);
  fc.assert(fc.property(name, name, name, agrees), { numRuns: 5000 });
});
