import { LabError } from '../../../../shared/errors.ts';
import type { Fact } from '../../../../shared/model/entity.ts';
import type { MemberView } from '../../../../shared/model/member-view.ts';
import type { Observed } from '../../../../shared/model/observed.ts';
import type { RaftNode } from './raft-node.ts';
import { textOf, type Row } from './sql-results.ts';

/** A member as listed by `GET /1.0/cluster/members?recursion=1` (LXD 5.0, Incus 6). */
export interface ClusterMember {
  readonly name: string;
  /** E.g. `172.28.31.12:8443`. */
  readonly address: string;
  /** E.g. `database-leader`, `database`, `database-standby`; empty for a spare. */
  readonly roles: readonly string[];
  readonly status: string;
  readonly message: string;
  readonly failureDomain: string;
  readonly groups: readonly string[];
  readonly architecture: string;
}

/**
 * LXD's names for the database roles in its list of members. Newer versions use `database-voter` instead of `database`.
 */
const databaseRoles = [
  ['database-leader', 'leader'],
  ['database', 'voter'],
  ['database-voter', 'voter'],
  ['database-standby', 'stand-by'],
] as const;

/** Members in the metadata of a response. @throws LabError 'source/unreadable' */
export function readClusterMembers(metadata: unknown): readonly ClusterMember[] {
  if (!Array.isArray(metadata))
    throw new LabError('source/unreadable', 'The list of members has an unknown format.', {
      detail: JSON.stringify(metadata),
    });
  return metadata.map((value: unknown) => {
    const member = (typeof value === 'object' && value !== null ? value : {}) as Record<string, unknown>;
    const string = (key: string) => (typeof member[key] === 'string' ? member[key] : '');
    const strings = (key: string) => (Array.isArray(member[key]) ? member[key].map(String) : []);
    return {
      name: string('server_name'),
      address: string('url').replace(/^https:\/\//, ''),
      roles: strings('roles'),
      status: string('status'),
      message: string('message'),
      failureDomain: string('failure_domain'),
      groups: strings('groups'),
      architecture: string('architecture'),
    };
  });
}

/** What else is known about the members in the list. */
export interface MemberSources {
  readonly observed: Observed;
  /** Servers of the database according to the most credible node. */
  readonly raft: readonly RaftNode[];
  /** Rows of the table `nodes`. */
  readonly rows: readonly Row[];
  /** Nodes that wait for the upgrade of others. The list calls them Online, but they serve no requests. */
  readonly waiting: readonly string[];
  /** Nodes that respond, and that nothing keeps from voting. */
  readonly sound?: readonly string[];
  /** Node of the lab that has this address. */
  readonly nodeAt: (address: string) => string | null;
}

/**
 * A member in LXD's words. `role` is its database role as in `lxd cluster show`, because the list has no word for a
 * spare.
 */
export function memberView(member: ClusterMember, sources: MemberSources): MemberView {
  const { observed, raft, rows, waiting, sound = [], nodeAt } = sources;
  const node = nodeAt(member.address);
  const server = raft.find(({ address }) => address === member.address);
  const row = rows.find((one) => textOf(one, 'name') === member.name);
  const own = member.roles.filter((role) => !databaseRoles.some(([name]) => name === role));
  const facts: Fact[] = [
    { label: 'Roles', value: member.roles.join(', ') },
    { label: 'Raft ID', value: server?.id ?? '' },
    { label: 'Failure domain', value: member.failureDomain },
    { label: 'Groups', value: member.groups.join(', ') },
    { label: 'Architecture', value: member.architecture },
    { label: 'Schema', value: row === undefined ? '' : textOf(row, 'schema') },
    { label: 'API extensions', value: row === undefined ? '' : textOf(row, 'api_extensions') },
  ];
  return {
    ...observed,
    name: member.name,
    ...(member.failureDomain === '' ? {} : { failureDomain: member.failureDomain }),
    ...(node === null || node === member.name ? {} : { node }),
    address: member.address,
    role: databaseRole(member.roles) ?? server?.role ?? (own.length === member.roles.length ? 'spare' : ''),
    status: member.status,
    ...(member.status === 'Offline' && sound.includes(node ?? '') ? { outdated: true as const } : {}),
    message: node !== null && waiting.includes(node) ? 'Waits for the upgrade of the others' : member.message,
    facts: facts.filter(({ value }) => value !== ''),
  };
}

/** E.g. `leader` for `["database-leader", "database"]`; null if there is no database role. */
function databaseRole(roles: readonly string[]): string | null {
  return databaseRoles.find(([name]) => roles.includes(name))?.[1] ?? null;
}
