import type { DatabaseView, Impairment, Replica, Sync } from '../../../shared/model/database.ts';
import type { Judged } from '../../../shared/verdict/judged.ts';
import { activeBackup, cluster } from './replicas.ts';

/** A healthy Raft database that node-1 leads. */
export const threeVoters = (facts: Partial<DatabaseView> = {}) => cluster(['up', 'up', 'up'], true, facts);

/** A healthy database whose two backups follow node-1. */
export const twoBackups = (facts: Partial<DatabaseView> = {}) => activeBackup(['active', 'backup', 'backup'], 1, facts);

/** The healthy membership of a Pacemaker cluster of three nodes. */
export const membership = (facts: Partial<DatabaseView> = {}) =>
  threeVoters({ id: 'corosync', short: 'Corosync', protocol: 'corosync', ...facts });

/** The change for a database whose backups Pacemaker promotes. */
export const byPacemaker = { promotedBy: 'Pacemaker' } as const;

/** The change for a replica whose node is paused. */
export const frozen = { kind: 'frozen', answers: false } as const;

/** The change for a replica whose server hangs. */
export const hanging = { kind: 'unknown', answers: false } as const;

/** The change for a node that has no replica. */
export const noReplica = { kind: 'none', leads: null, votes: false, servers: [] } as const;

/** The change for a replica that responds, but does not work. */
export const impairedBy = (cause: Impairment['cause'], message: string = cause): Partial<Replica> => ({
  impaired: { cause, message },
});

/** The change for a backup that replicates from this node, or from a virtual address. */
export const syncFrom = (node: string | null, facts: Partial<Sync> = {}): { readonly sync: Sync } => ({
  sync: { from: `tcp:${node ?? 'virtual'}`, node, connected: true, behind: 0, exclude: [], ...facts },
});

/** The lab with changes to some nodes. */
export const withNodes = <L extends Pick<Judged, 'nodes'>>(
  lab: L,
  changes: Readonly<Record<string, Partial<Judged['nodes'][number]>>>,
): L => ({
  ...lab,
  nodes: lab.nodes.map((one) => ({ ...one, ...changes[one.name] })),
});
