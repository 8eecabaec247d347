import type { DatabaseView } from '../../../../../shared/model/database.ts';

/** The role that a database server reports for itself, to be compared with the role that Pacemaker lists. */
export interface SelfReportedRole {
  readonly database: string;
  readonly databaseShortName: string;
  readonly node: string;
  readonly state: 'active' | 'backup';
  /**
   * The line in the output of `sync-status` that names the server from which a backup replicates. Null for an active
   * server.
   */
  readonly sourceStatusLine: string | null;
}

/** Lists the self-reported role of each active-backup server that responds. */
export function listSelfReportedRoles(databases: readonly DatabaseView[]): readonly SelfReportedRole[] {
  return databases
    .filter(({ protocol }) => protocol === 'ovsdb-sync')
    .flatMap(({ id, short, replicas }) =>
      replicas
        .filter(({ answers, role }) => answers && (role === 'active' || role === 'backup'))
        .map(({ node, role, status }) => ({
          database: id,
          databaseShortName: short,
          node,
          state: role === 'active' ? ('active' as const) : ('backup' as const),
          sourceStatusLine: role === 'active' ? null : status,
        })),
    );
}
