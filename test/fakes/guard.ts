import type { GuardedChange } from '../../electron/core/recipes/guard/changes.ts';
import type { ReplicaComparer } from '../../electron/core/recipes/guard/replica-comparer.ts';
import { runGuard, fallbackComparer } from '../../electron/core/recipes/guard/guard.ts';
import { noConsent } from '../../electron/core/recipes/losses.ts';
import type { Operator } from '../../electron/core/steps/step.ts';
import { toWireError } from '../../shared/errors.ts';
import type { DatabaseView } from '../../shared/model/database.ts';

/**
 * An empty operator for tests of the guard, which runs no command itself and only passes the operator on to the
 * product.
 */
export const unusedOperator = {} as Operator;

/**
 * Runs the guard (the safety check before a change to a cluster) on `change`, without the user's consent to any risk.
 * Returns null if the change is allowed, and otherwise the refusal's message followed by its fix.
 */
export const findGuardRefusal = (change: GuardedChange, copies: Partial<ReplicaComparer> = {}) =>
  runGuard(unusedOperator, {
    changes: [change],
    comparer: { ...fallbackComparer, ...copies },
    consent: noConsent,
  }).catch((error: unknown) => `${toWireError(error).message} ${toWireError(error).fix}`);

/**
 * Creates a stub for a product's `unsaved` or `unreplicated` check that reports data loss on every node, e.g.
 * `node-1 has a table`.
 */
export const stubDataLoss = (what: string) => async (_: Operator, __: DatabaseView, node: string) => ({
  description: `${node} ${what}`,
  advice: 'Save it.',
});

/** Creates a stub replica comparison in which only the replicas on `nodes` are missing writes. */
export const stubStaleReplicas = (...nodes: readonly string[]): ReplicaComparer => ({
  findMissingWrites: async (_, { source, survivor }) =>
    nodes.includes(survivor) ? `${survivor} lacks rows of ${source}` : null,
});
