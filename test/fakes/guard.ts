import type { Change } from '../../electron/core/recipes/guard/changes.ts';
import type { Copies } from '../../electron/core/recipes/guard/copies.ts';
import { guard, uncompared } from '../../electron/core/recipes/guard/guard.ts';
import { noConsent } from '../../electron/core/recipes/losses.ts';
import type { Operator } from '../../electron/core/steps/step.ts';
import { toWireError } from '../../shared/errors.ts';
import type { DatabaseView } from '../../shared/model/database.ts';

/** The guard runs no command itself, and only passes its operator on to the product. */
export const operator = {} as Operator;

/** Null if the change passes, otherwise the refusal with its advice. */
export const refusalOf = (change: Change, copies: Partial<Copies> = {}) =>
  guard(operator, { changes: [change], copies: { ...uncompared, ...copies }, consent: noConsent }).catch(
    (error: unknown) => `${toWireError(error).message} ${toWireError(error).fix}`,
  );

/** For `unsaved` and `unreplicated`: a loss on every node, e.g. `node-1 has a table`. */
export const loses = (what: string) => async (_: Operator, __: DatabaseView, node: string) => ({
  what: `${node} ${what}`,
  instead: 'Save it.',
});

/** A product for which only the replicas on these nodes lack writes. */
export const staleOn = (...nodes: readonly string[]): Copies => ({
  lacks: async (_, { source, keeper }) => (nodes.includes(keeper) ? `${keeper} lacks rows of ${source}` : null),
});
