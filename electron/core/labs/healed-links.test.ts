import { expect, it } from 'vitest';
import { linkFaultBetween, buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { adviseUnknownCause } from '../recipes/causes.ts';
import { HealedLinks } from './healed-links.ts';

const databases = [cluster(['up', 'up', 'up'])];
const warnings = ['node-2', 'node-3'].map(
  (node) => ({ code: 'replica/unreachable', message: '', ...adviseUnknownCause(), node }) as const,
);

it('knows the cause of what a healed link leaves behind, but not forever', () => {
  const healed = new HealedLinks();
  const fixesAt = (at: number) =>
    healed
      .explainWarnings({ ...buildViewWithLinkFaults(databases, [], { warnings }), at })
      .warnings.map(({ fix }) => fix);
  const cut = healed.explainWarnings({
    ...buildViewWithLinkFaults(databases, linkFaultBetween(1, 2)),
    warnings,
    at: 1000,
  });
  expect(cut.warnings[0]?.fix, 'while the link is still cut').toBe(adviseUnknownCause().fix);
  expect(fixesAt(2000)).toEqual([expect.stringContaining('A link of node-2 was bad'), adviseUnknownCause().fix]);
  expect(fixesAt(40_000)).toEqual([adviseUnknownCause().fix, adviseUnknownCause().fix]);
});
