import { describe } from 'vitest';
import type { Dialect } from '../../electron/products/lxd/dialect.ts';
import { failureFlows } from './lxd-failure-flows.ts';
import { LxdFlowLab } from './lxd-flow-lab.ts';
import { resourceFlows } from './lxd-resource-flows.ts';

/**
 * Runs every flow on one real lab.
 * @param quick leaves out what takes almost a minute each: power cuts, and members that join after the deploy
 */
export function lxdFlowSuite(dialect: Dialect, quick = false): void {
  const lab = new LxdFlowLab(dialect);
  describe(`the flows of ${dialect.title}`, () => {
    resourceFlows(lab, quick);
    failureFlows(lab, quick);
  });
}
