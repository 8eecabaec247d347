import { expect, test } from 'vitest';
import { getMsUntilRenewal } from './renewal.ts';

const hour = 3_600_000;

test('the next renewal is between 02:00 and 02:30', () => {
  expect(getMsUntilRenewal(new Date(2026, 10, 20, 1, 0, 0), 0)).toBe(hour);
  expect(getMsUntilRenewal(new Date(2026, 10, 20, 2, 0, 0), 0)).toBe(24 * hour);
  expect(getMsUntilRenewal(new Date(2026, 10, 20, 2, 10, 0), 0.5)).toBe(5 * 60_000);
});
