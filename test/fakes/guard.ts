import type { Change } from '../../electron/core/recipes/guard/changes.ts';
import type { Copies } from '../../electron/core/recipes/guard/copies.ts';
import { guard, uncompared } from '../../electron/core/recipes/guard/guard.ts';
import { noConsent } from '../../electron/core/recipes/losses.ts';
import type { Operator } from '../../electron/core/steps/step.ts';
import { toWireError } from '../../shared/errors.ts';
import type { DatabaseView } from '../../shared/model/database.ts';

/**
 * An empty operator for tests of the guard, which runs no command itself and only passes the operator on to the
 * product.
 */
export const operator = {} as Operator;

/**
 * Runs the guard (the safety check before a change to a cluster) on `change`, without the user's consent to any risk.
 * Returns null if the change is allowed, and otherwise the refusal's message followed by its fix.
 */
export const refusalOf = (change: Change, copies: Partial<Copies> = {}) =>
  guard(operator, { changes: [change], copies: { ...uncompared, ...copies }, consent: noConsent }).catch(
    (error: unknown) => `${toWireError(error).message} ${toWireError(error).fix}`,
  );

/**
 * Creates a stub for a product's `unsaved` or `unreplicated` check that reports data loss on every node, e.g.
 * `node-1 has a table`.
 */
export const loses = (what: string) => async (_: Operator, __: DatabaseView, node: string) => ({
  what: `${node} ${what}`,
  instead: 'Save it.',
});

/** Creates a stub replica comparison in which only the replicas on `nodes` are missing writes. */
export const staleOn = (...nodes: readonly string[]): Copies => ({
  lacks: async (_, { source, keeper }) => (nodes.includes(keeper) ? `${keeper} lacks rows of ${source}` : null),
});
