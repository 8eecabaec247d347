import { expect, test } from 'vitest';
import { compareNatural } from './natural-order.ts';

test('compares numbers in names by their value', () => {
  const names = ['n10', 'n2', 'node-3', 'n02', 'n', 'a9b10', 'a9b2', 'B1', '10', '9'];
  expect(names.toSorted(compareNatural)).toEqual(['9', '10', 'B1', 'a9b2', 'a9b10', 'n', 'n2', 'n02', 'n10', 'node-3']);
});

test('compares very large numbers exactly', () => {
  expect(['n90071992547409930', 'n90071992547409929'].toSorted(compareNatural)[0]).toBe('n90071992547409929');
});
