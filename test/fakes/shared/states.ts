import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Impairment, Replica, ReplicaSync } from '../../../shared/model/replica.ts';
import type { VerdictInput } from '../../../shared/verdict/verdict-types.ts';
import { activeBackup, cluster } from './replicas.ts';

/** A healthy Raft database that node-1 leads. */
export const threeVoters = (overrides: Partial<DatabaseView> = {}) => cluster(['up', 'up', 'up'], true, overrides);

/** A healthy database whose two backups follow node-1. */
export const twoBackups = (overrides: Partial<DatabaseView> = {}) =>
  activeBackup(['active', 'backup', 'backup'], 1, overrides);

/** The healthy membership of a Pacemaker cluster of three nodes. */
export const membership = (overrides: Partial<DatabaseView> = {}) =>
  threeVoters({ id: 'corosync', short: 'Corosync', protocol: 'corosync', ...overrides });

/** A database override that lets Pacemaker promote its backups. */
export const byPacemaker = { promotedBy: 'Pacemaker' } as const;

/** A replica override for a node that is paused. */
export const frozen = { kind: 'frozen', answers: false } as const;

/** A replica override for a server that hangs. */
export const hanging = { kind: 'unknown', answers: false } as const;

/** A replica override for a node that hosts no replica of the database. */
export const noReplica = { kind: 'none', leads: null, votes: false, servers: [] } as const;

/** Returns a replica override for a server that responds but cannot do its work, for this cause. */
export const impairedBy = (cause: Impairment['cause'], message: string = cause): Partial<Replica> => ({
  impaired: { cause, message },
});

/**
 * Returns a replica override for a backup that replicates from this node, or from a virtual address if `node` is null.
 */
export const syncFrom = (
  node: string | null,
  overrides: Partial<ReplicaSync> = {},
): { readonly sync: ReplicaSync } => ({
  sync: { from: `tcp:${node ?? 'virtual'}`, node, connected: true, behind: 0, exclude: [], ...overrides },
});

/** Returns the lab with overrides for some of its nodes, by name. */
export const withNodes = <L extends Pick<VerdictInput, 'nodes'>>(
  lab: L,
  changes: Readonly<Record<string, Partial<VerdictInput['nodes'][number]>>>,
): L => ({
  ...lab,
  nodes: lab.nodes.map((one) => ({ ...one, ...changes[one.name] })),
});
