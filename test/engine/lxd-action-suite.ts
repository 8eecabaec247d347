import { describe } from 'vitest';
import type { LxdDialect } from '../../electron/products/lxd/dialect.ts';
import { testLxdFailureActions } from './lxd-failure-actions.ts';
import { LxdActionLab } from './lxd-action-lab.ts';
import { testLxdResourceActions } from './lxd-resource-actions.ts';

/**
 * Registers tests that run every action of the LXD or Incus recipe on one real lab.
 * @param quick skips the tests that take almost a minute each: kills of whole nodes, and members that join after the
 *   deploy
 */
export function lxdActionSuite(dialect: LxdDialect, quick = false): void {
  const lab = new LxdActionLab(dialect);
  describe(`the actions of ${dialect.title}`, () => {
    testLxdResourceActions(lab, quick);
    testLxdFailureActions(lab, quick);
  });
}
