import { describe, expect, it } from 'vitest';
import { getAuxiliaryRole, labelKeys } from './labels.ts';

describe('auxiliaryRole', () => {
  it.each([
    [{}, null],
    [{ [labelKeys.role]: 'node' }, null],
    [{ [labelKeys.role]: 'balancer' }, 'balancer'],
  ])('of a node with the labels %j is %s', (labels, role) => {
    expect(getAuxiliaryRole(labels)).toBe(role);
  });
});
