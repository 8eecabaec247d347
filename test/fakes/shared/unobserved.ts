import type { DatabaseView } from '../../../shared/model/database.ts';

/** Returns a database in which the replicas on these nodes are unobserved, and have their last known values. */
export const withUnobserved = (database: DatabaseView, ...nodes: readonly string[]): DatabaseView => ({
  ...database,
  replicas: database.replicas.map((one) =>
    nodes.includes(one.node) ? { ...one, answers: false, asking: true, kind: 'unknown', silentSince: 0 } : one,
  ),
});
