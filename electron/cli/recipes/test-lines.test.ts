import { expect, it } from 'vitest';
import { formatRecipeTestReport } from './test-lines.ts';

it('does not widen the whole table for a long piece of advice', () => {
  const advice = `law 5: ${'quorate restart LAB node-1; '.repeat(20)}quorate heal LAB`;
  const checks = ['write', advice].map(
    (what) => ({ what, claimed: 'works', happened: 'yes', result: 'passed' }) as const,
  );
  const cases = [{ id: 'a/b', title: 'B', result: 'passed', seconds: 1, checks }] as const;
  expect(
    formatRecipeTestReport('demo', { scope: 'full', passed: true, seconds: 1, cases, kept: [] }).slice(1, 6),
  ).toEqual([
    'CASE       CLAIMED  HAPPENED',
    'a/b: B',
    '  ✓ write  works    yes',
    `  ✓ ${advice}`,
    '           works    yes',
  ]);
});
