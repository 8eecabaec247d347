import { readSetColumn, type OvsdbRow, type OvsdbTables, readStringColumn } from '../../../../../shared/ovsdb/rows.ts';
import type { Json } from '../../../../../shared/ovsdb/session.ts';
import type { MemberRole, MicroOvnService } from '../api.ts';
import type { AssignedMemberRole } from './roles.ts';
import type { KeyPair } from './x509.ts';

/** A member of the MicroOVN cluster: a row of table Member in the cluster database (`microovn.ovsschema`). */
export interface ClusterMemberRow {
  readonly uuid: string;
  readonly name: string;
  /** `ip:port` of the daemon, IPv6 in brackets. */
  readonly address: string;
  /** The member's server certificate, as PEM. */
  readonly certificate: string;
  readonly role: MemberRole;
  /**
   * The role that the leader wants the member to have, whereas `role` is the one in effect. Null until the member has
   * received its first heartbeat.
   */
  readonly assignedRole: AssignedMemberRole | null;
  /** Set before the member leaves, so that the leader first gives the member's vote to another member. */
  readonly isLeaving: boolean;
  /** Running services. */
  readonly services: readonly MicroOvnService[];
  /** Services that the member's join has not started yet. */
  readonly plannedServices: readonly MicroOvnService[];
  /** Order in which members joined, starting at 0. Numbers of removed members are not reused. */
  readonly joinOrder: number;
  /** When the member joined, in milliseconds since 1970 by the clock of the member that accepted the join. */
  readonly joinedAtMs: number;
  /** When the member's daemon last announced its start, in milliseconds since 1970 by the member's own clock. */
  readonly startedAtMs: number;
  /** Time of the last heartbeat that it responded to, in milliseconds since 1970. 0 if there was none. */
  readonly lastHeartbeat: number;
  readonly schemaInternal: number;
  readonly schemaExternal: number;
  readonly extensions: readonly string[];
  readonly encapIp: string;
}

/** The contents of the cluster database. Members are sorted in the order in which they joined. */
export interface ClusterContents {
  readonly members: readonly ClusterMemberRow[];
  readonly tokens: readonly { readonly name: string; readonly secretHash: string; readonly expires: number }[];
  readonly config: ReadonlyMap<string, string>;
  /** Increases with each change of members or their services. Transactions check it to notice changes by others. */
  readonly generation: number;
}

/** Keys of table Config. */
export const configKey = {
  caCertificate: 'ca_cert',
  caKey: 'ca_key',
  /** `yes` or `no` */
  caAutoRenew: 'ca_auto_renew',
  centralIps: 'ovn.central-ips',
} as const;

/** The columns that hold sets, by table. OVSDB's `update2` notification sends only the difference for such a column. */
export const setColumns = { Member: ['services', 'planned', 'extensions'] } as const;

/** Converts the monitored OVSDB tables into the contents of the cluster database. */
export function readClusterContents(tables: OvsdbTables): ClusterContents {
  const rows = (name: string): readonly OvsdbRow[] => [...tables.getTable(name).values()];
  return {
    members: [...tables.getTable('Member')].map(readMember).sort((a, b) => a.joinOrder - b.joinOrder),
    tokens: rows('Token').map((row) => ({
      name: readStringColumn(row['name']),
      secretHash: readStringColumn(row['secret_hash']),
      expires: readNumberColumn(row['expires']),
    })),
    config: new Map(rows('Config').map((row) => [readStringColumn(row['key']), readStringColumn(row['value'])])),
    generation: Math.max(0, ...rows('Cluster').map((row) => readNumberColumn(row['generation']))),
  };
}

function readMember([uuid, row]: readonly [string, OvsdbRow]): ClusterMemberRow {
  const assignment = readStringColumn(row['assignment']);
  return {
    uuid,
    name: readStringColumn(row['name']),
    address: readStringColumn(row['address']),
    certificate: readStringColumn(row['certificate']),
    // OVSDB leaves out default values. The default of an enumeration is its alphabetically first value.
    role: (readStringColumn(row['role']) || 'PENDING') as MemberRole,
    assignedRole: assignment === '' ? null : (assignment as AssignedMemberRole),
    isLeaving: row['leaving'] === true,
    services: readStringSetColumn(row['services']) as readonly MicroOvnService[],
    plannedServices: readStringSetColumn(row['planned']) as readonly MicroOvnService[],
    joinOrder: readNumberColumn(row['position']),
    joinedAtMs: readNumberColumn(row['joined']),
    startedAtMs: readNumberColumn(row['started']),
    lastHeartbeat: readNumberColumn(row['last_heartbeat']),
    schemaInternal: readNumberColumn(row['schema_internal']),
    schemaExternal: readNumberColumn(row['schema_external']),
    extensions: readStringSetColumn(row['extensions']),
    encapIp: readStringColumn(row['encap_ip']),
  };
}

function readStringSetColumn(value: Json | undefined): readonly string[] {
  return readSetColumn(value).map(String);
}

function readNumberColumn(value: Json | undefined): number {
  return typeof value === 'number' ? value : 0;
}

/** The CA for OVN certificates. */
export function getClusterAuthority(contents: ClusterContents): KeyPair {
  return {
    certificate: contents.config.get(configKey.caCertificate) ?? '',
    key: contents.config.get(configKey.caKey) ?? '',
  };
}
