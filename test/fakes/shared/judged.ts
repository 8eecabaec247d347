import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import type { Judged } from '../../../shared/verdict/judged.ts';

/** A complete lab of these databases, with a running node for each copy. @param dead nodes that are stopped */
export function labOf(databases: readonly DatabaseView[], dead: readonly string[] = []): Judged {
  const names = [...new Set(databases.flatMap(({ replicas }) => replicas.map(({ node }) => node)))];
  const nodes = names.map((name) => ({ name, state: dead.includes(name) ? 'stopped' : 'running' }) as const);
  return { state: 'complete', nodes, databases };
}

/** The database with changes to the copies of some nodes. */
export const withCopies = (
  database: DatabaseView,
  changes: Readonly<Record<string, Partial<Replica>>>,
): DatabaseView => ({
  ...database,
  replicas: database.replicas.map((one) => ({ ...one, ...changes[one.node] })),
});

/** The change for a backup that has no connection to node-1. */
export const notReplicating: Partial<Replica> = {
  sync: { from: 'tcp:172.28.31.11:6641', node: 'node-1', connected: false, behind: null, exclude: [] },
};
