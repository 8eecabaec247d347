import { describe } from 'vitest';
import type { Dialect } from '../../electron/products/lxd/dialect.ts';
import { failureActions } from './lxd-failure-actions.ts';
import { LxdActionLab } from './lxd-action-lab.ts';
import { resourceActions } from './lxd-resource-actions.ts';

/**
 * Registers tests that run every action of the LXD or Incus recipe on one real lab.
 * @param quick skips the tests that take almost a minute each: kills of whole nodes, and members that join after the
 *   deploy
 */
export function lxdActionSuite(dialect: Dialect, quick = false): void {
  const lab = new LxdActionLab(dialect);
  describe(`the actions of ${dialect.title}`, () => {
    resourceActions(lab, quick);
    failureActions(lab, quick);
  });
}
