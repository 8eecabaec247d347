import { describe, expect, it } from 'vitest';
import { getAuxiliaryRole, label } from './labels.ts';

describe('auxiliaryRole', () => {
  it.each([
    [{}, null],
    [{ [label.role]: 'node' }, null],
    [{ [label.role]: 'balancer' }, 'balancer'],
  ])('of a node with the labels %j is %s', (labels, role) => {
    expect(getAuxiliaryRole(labels)).toBe(role);
  });
});
