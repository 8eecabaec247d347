import { expect, it } from 'vitest';
import { buildViewWithLinkFaults, linkFaultBetween } from '../../../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../../../test/fakes/shared/replicas.ts';
import { applyExcuse } from './excuse.ts';
import { LinkChange } from './link-change.ts';

it('holds back the symptom of a cut that may not be listed yet, but only just after another one has appeared', () => {
  const change = new LinkChange();
  const databases = [cluster(['up', 'up', 'up'])];
  const warnings = [{ code: 'replica/unreachable', message: '', node: 'node-1', peers: ['node-3'] } as const];
  const countAt = (at: number, faults: ReturnType<typeof linkFaultBetween>) => {
    const view = { ...buildViewWithLinkFaults(databases, faults), warnings, at };
    const excuse = change.findExcuse(view);
    return (excuse === null ? view : applyExcuse(view, excuse)).warnings.length;
  };
  const cut = linkFaultBetween(2, 3);
  expect([countAt(0, []), countAt(1000, cut), countAt(4500, cut), countAt(7000, cut)]).toEqual([1, 0, 0, 1]);
});
