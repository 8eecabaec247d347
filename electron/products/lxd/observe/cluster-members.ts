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

/**
 * Parses the member list from the `metadata` of the API response.
 * @throws LabError 'source/unreadable'
 */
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
  /** The servers in the Raft configuration, from the node whose report is trusted most. */
  readonly raftServers: readonly RaftNode[];
  /** The rows of LXD's SQL table `nodes`, which has one row for each member. */
  readonly memberRows: readonly SqlResultRow[];
  /**
   * The lab nodes that wait for the upgrade of other members. The member list reports them as Online, but they serve no
   * requests.
   */
  readonly waitingNodes: readonly string[];
  /** The nodes that respond and are able to vote. If the list reports one as Offline, that status is out of date. */
  readonly healthyNodes?: readonly string[];
  /** Returns the lab node that has this address, or null. */
  readonly findNodeByAddress: (address: string) => string | null;
}

/**
 * Builds the view of one member, with LXD's own status and message. The view's `role` is the member's database role.
 * The member list names none for a spare.
 */
export function buildLxdMemberView(member: ClusterMember, sources: MemberSources): MemberView {
  const { observed, raftServers, memberRows, waitingNodes, healthyNodes = [], findNodeByAddress } = sources;
  const node = findNodeByAddress(member.address);
  const raftServer = raftServers.find(({ address }) => address === member.address);
  const row = memberRows.find((candidateRow) => getCellText(candidateRow, 'name') === member.name);
  const isWaitingForUpgrade = node !== null && waitingNodes.includes(node);
  const isStatusOutdated = member.status === 'Offline' && node !== null && healthyNodes.includes(node);
  const nodeHasOtherName = node !== null && node !== member.name;
  const facts: EntityFact[] = [
    { label: 'Roles', value: member.roles.join(', ') },
    { label: 'Raft ID', value: raftServer?.id ?? '' },
    { label: 'Failure domain', value: member.failureDomain },
    { label: 'Groups', value: member.groups.join(', ') },
    { label: 'Architecture', value: member.architecture },
    { label: 'Schema', value: row === undefined ? '' : getCellText(row, 'schema') },
    { label: 'API extensions', value: row === undefined ? '' : getCellText(row, 'api_extensions') },
  ];
  return {
    // When the member list was read, and whether its source responds.
    ...observed,
    name: member.name,
    ...(member.failureDomain === '' ? {} : { failureDomain: member.failureDomain }),
    ...(nodeHasOtherName ? { node } : {}),
    address: member.address,
    role: findDatabaseRole(member.roles) ?? raftServer?.role ?? 'spare',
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
  const [, displayedRole] = databaseRoles.find(([lxdRole]) => roles.includes(lxdRole)) ?? [];
  return displayedRole ?? null;
}
