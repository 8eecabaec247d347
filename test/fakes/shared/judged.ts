import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import type { VerdictInput } from '../../../shared/verdict/verdict-types.ts';

/**
 * Builds the input of a verdict: a fully deployed lab with these databases and one node for each replica.
 * @param dead the nodes that are stopped; all others are running
 */
export function buildVerdictInput(databases: readonly DatabaseView[], dead: readonly string[] = []): VerdictInput {
  const names = [...new Set(databases.flatMap(({ replicas }) => replicas.map(({ node }) => node)))];
  const nodes = names.map((name) => ({ name, state: dead.includes(name) ? 'stopped' : 'running' }) as const);
  return { state: 'complete', nodes, databases };
}

/** Returns the database with overrides for some of its replicas, by node name. */
export const withReplicaOverrides = (
  database: DatabaseView,
  changes: Readonly<Record<string, Partial<Replica>>>,
): DatabaseView => ({
  ...database,
  replicas: database.replicas.map((one) => ({ ...one, ...changes[one.node] })),
});

/** A replica override for a backup that has lost its replication connection to node-1. */
export const notReplicating: Partial<Replica> = {
  sync: { from: 'tcp:172.28.31.11:6641', node: 'node-1', connected: false, behind: null, exclude: [] },
};
