import { LabError } from '../../../../shared/errors.ts';
import type { EntityFact } from '../../../../shared/model/entity.ts';
import type { MemberView } from '../../../../shared/model/member-view.ts';
import type { Observed } from '../../../../shared/model/observed.ts';
import type { RaftNode } from './raft-node.ts';
import { getCellText, type SqlResultRow } from './sql-results.ts';

/** A member as listed by `GET /1.0/cluster/members?recursion=1` (LXD 5.0, Incus 6). */
export interface ClusterMember {
  readonly name: string;
  /** The cluster address, e.g. `172.28.31.12:8443`. */
  readonly address: string;
  /** LXD's roles, e.g. `database-leader`, `database`, `database-standby`; empty for a spare. */
  readonly roles: readonly string[];
  readonly status: string;
  readonly message: string;
  readonly failureDomain: string;
  readonly groups: readonly string[];
  readonly architecture: string;
}

/**
 * Maps the database roles in LXD's member list to the roles that Quorate shows. Newer versions use `database-voter`
 * instead of `database`.
 */
const databaseRoles = [
  ['database-leader', 'leader'],
  ['database', 'voter'],
  ['database-voter', 'voter'],
  ['database-standby', 'stand-by'],
] as const;

/** Parses the member list from the `metadata` of the API response. @throws LabError 'source/unreadable' */
export function readClusterMembers(metadata: unknown): readonly ClusterMember[] {
  if (!Array.isArray(metadata))
    throw new LabError('source/unreadable', 'The list of members has an unknown format.', {
      detail: JSON.stringify(metadata),
    });
  return metadata.map((value: unknown) => {
    const member = (typeof value === 'object' && value !== null ? value : {}) as Record<string, unknown>;
    const readString = (key: string) => (typeof member[key] === 'string' ? member[key] : '');
    const readStrings = (key: string) => (Array.isArray(member[key]) ? member[key].map(String) : []);
    return {
      name: readString('server_name'),
      address: readString('url').replace(/^https:\/\//, ''),
      roles: readStrings('roles'),
      status: readString('status'),
      message: readString('message'),
      failureDomain: readString('failure_domain'),
      groups: readStrings('groups'),
      architecture: readString('architecture'),
    };
  });
}

/** The facts from other sources that complete an entry of the member list. */
export interface MemberSources {
  readonly observed: Observed;
  /** The Raft servers according to the most credible node. */
  readonly raft: readonly RaftNode[];
  /** The rows of the table `nodes`. */
  readonly rows: readonly SqlResultRow[];
  /** The nodes that wait for the upgrade of others. The list reports them as Online, but they serve no requests. */
  readonly waitingNodes: readonly string[];
  /** The nodes that respond and are able to vote. If the list reports one as Offline, that status is out of date. */
  readonly healthyNodes?: readonly string[];
  /** Returns the lab node that has this address, or null. */
  readonly nodeAt: (address: string) => string | null;
}

/**
 * Builds the view of one member, with LXD's own status and message. `role` is its database role as in
 * `lxd cluster show`, because the member list has no role name for a spare.
 */
export function buildLxdMemberView(member: ClusterMember, sources: MemberSources): MemberView {
  const { observed, raft, rows, waitingNodes, healthyNodes = [], nodeAt } = sources;
  const node = nodeAt(member.address);
  const server = raft.find(({ address }) => address === member.address);
  const row = rows.find((candidateRow) => getCellText(candidateRow, 'name') === member.name);
  const isWaitingForUpgrade = node !== null && waitingNodes.includes(node);
  const isStatusOutdated = member.status === 'Offline' && healthyNodes.includes(node ?? '');
  const facts: EntityFact[] = [
    { label: 'Roles', value: member.roles.join(', ') },
    { label: 'Raft ID', value: server?.id ?? '' },
    { label: 'Failure domain', value: member.failureDomain },
    { label: 'Groups', value: member.groups.join(', ') },
    { label: 'Architecture', value: member.architecture },
    { label: 'Schema', value: row === undefined ? '' : getCellText(row, 'schema') },
    { label: 'API extensions', value: row === undefined ? '' : getCellText(row, 'api_extensions') },
  ];
  return {
    ...observed,
    name: member.name,
    ...(member.failureDomain === '' ? {} : { failureDomain: member.failureDomain }),
    ...(node === null || node === member.name ? {} : { node }),
    address: member.address,
    role: findDatabaseRole(member.roles) ?? server?.role ?? 'spare',
    status: member.status,
    ...(isStatusOutdated ? { outdated: true as const } : {}),
    message: isWaitingForUpgrade ? 'Waits for the upgrade of the others' : member.message,
    facts: facts.filter(({ value }) => value !== ''),
  };
}

/**
 * Returns the highest database role among LXD's roles, e.g. `leader` for `["database-leader", "database"]`, or null if
 * there is none.
 */
function findDatabaseRole(roles: readonly string[]): string | null {
  return databaseRoles.find(([name]) => roles.includes(name))?.[1] ?? null;
}
