import { getReplicationStatus } from '../../../shared/verdict/activity.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica, ReplicaKind } from '../../../shared/model/replica.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { labWords } from '../words.ts';

/** The emphasis of a field on a node's card: a leader, normal, needing attention, or inactive. */
export type FieldTone = 'lead' | 'plain' | 'warn' | 'off';

/** The role of a node in one database, ready for display on the node's card. */
export interface CardRole {
  /** The id of the database. */
  readonly databaseId: string;
  /** The short name of the database. */
  readonly databaseShortTitle: string;
  readonly kind: ReplicaKind;
  readonly votes: boolean;
  /** The role as the product prints it or, if the replica is unresponsive, Quorate's own label such as `unknown`. */
  readonly roleName: string;
  readonly tone: FieldTone;
  /** The tooltip, e.g. `Store on node-2: follower, term 3`. */
  readonly tooltip: string;
  /** The accessible name, which starts with the visible text, e.g. `Store follower on node-2, term 3`. */
  readonly accessibleName: string;
}

/**
 * Quorate's own label for each kind of replica. `active` is the primary of a database without elections. The last five
 * have no role: the node is paused (`frozen`) or stopped (`gone`), the server does not respond (`unknown`) or is not
 * running (`stopped`), or the node has no replica (`none`).
 */
export const replicaKindLabels: Readonly<Record<ReplicaKind, string>> = {
  leader: 'leader',
  voter: 'voter',
  candidate: 'candidate',
  joining: 'joining',
  active: 'active',
  standby: 'stand-by',
  spare: 'spare',
  frozen: 'paused',
  unknown: 'unknown',
  gone: 'gone',
  stopped: 'stopped',
  none: 'none',
};

/**
 * Returns the label next to a replica's glyph. It is the first of these that applies:
 * 1. `not seen` while its node is silent, and `asking` until the replica's first response.
 * 2. That a standby is not in sync, or has paused its replay.
 * 3. The role: in the product's words if the replica responds, otherwise in Quorate's. A standby's lag is added.
 */
export function formatReplicaRole(replica: Replica, database: DatabaseView): string {
  if (replica.silentSince !== undefined) return 'not seen';
  if (replica.asking === true) return 'asking';
  const responds = !['unknown', 'gone', 'stopped', 'frozen', 'none'].includes(replica.kind);
  const replicationStatus = getReplicationStatus(replica, database);
  if (replicationStatus?.state === 'outOfSync') return labWords.sync.notInSync;
  if (responds && replica.sync?.paused === true) return labWords.sync.replayPaused;
  const roleLabel = responds ? (replica.role ?? replicaKindLabels[replica.kind]) : replicaKindLabels[replica.kind];
  return replicationStatus?.state === 'behind'
    ? labWords.sync.behindBy(roleLabel, replica.sync?.behind ?? 0)
    : roleLabel;
}

/**
 * Returns the glyph for a role. A leader without a vote was not elected, so it gets the glyph of a primary, `active`.
 */
export function getRoleGlyph(role: Pick<CardRole, 'kind' | 'votes'>): ReplicaKind {
  return role.kind === 'leader' && !role.votes ? 'active' : role.kind;
}

/**
 * Builds the role that a node's card shows for one database.
 * @param replica undefined if the database lists no replica on this node
 * @param disagreesOnLeader whether this node names another leader than the other nodes do
 */
export function buildCardRole(
  node: NodeView,
  database: DatabaseView,
  replica: Replica | undefined,
  disagreesOnLeader: boolean,
): CardRole {
  const kind = replica?.kind ?? (node.state === 'running' ? 'none' : node.state === 'unreachable' ? 'unknown' : 'gone');
  const roleLabel = replica === undefined ? replicaKindLabels[kind] : formatReplicaRole(replica, database);
  const replicationStatus = replica === undefined ? null : getReplicationStatus(replica, database);
  const isOutOfSync = replicationStatus?.state === 'outOfSync';
  // A paused replica (`frozen`) does not respond either, but its field is not dimmed, and still shows its term.
  const isInactive = ['unknown', 'gone', 'stopped', 'none'].includes(kind);
  const needsAttention = kind === 'candidate' || disagreesOnLeader || isOutOfSync;
  let tone: FieldTone = 'plain';
  if (isInactive) tone = 'off';
  else if (needsAttention) tone = 'warn';
  else if (kind === 'leader' || kind === 'active') tone = 'lead';
  const termName = database.traits.words.term;
  const termSuffix =
    replica === undefined || isInactive || replica.term === null ? '' : `, ${termName} ${String(replica.term)}`;
  const reasonSuffix = isOutOfSync ? `: ${replicationStatus.reason}` : '';
  return {
    databaseId: database.id,
    databaseShortTitle: database.short,
    kind,
    votes: replica?.votes !== false,
    roleName: roleLabel,
    tone,
    tooltip: `${database.short} on ${node.name}: ${roleLabel}${termSuffix}${reasonSuffix}`,
    accessibleName: `${database.short} ${roleLabel} on ${node.name}${termSuffix}${reasonSuffix}`,
  };
}

/** How a replica of the drawn database is filled: solid if it leads, tinted if it votes, and pale without a vote. */
export type ReplicaFill = 'leading' | 'voting' | 'copying';

/** Returns the fill for a role. Null if the node has no working copy, or if the role has the colour of a warning. */
export function getReplicaFill({ kind, tone }: CardRole): ReplicaFill | null {
  if (tone === 'lead') return 'leading';
  if (tone !== 'plain') return null;
  if (kind === 'voter') return 'voting';
  return kind === 'standby' ? 'copying' : null;
}

const kindsByUrgency: readonly ReplicaKind[] = [
  'gone',
  'stopped',
  'unknown',
  'frozen',
  'candidate',
  'joining',
  'leader',
  'active',
  'voter',
  'standby',
  'spare',
  'none',
];

/**
 * Returns the role that needs most attention, or null if there are no roles. A role with a warning comes first, and the
 * others are ranked by `kindsByUrgency`.
 */
export function findMostUrgentRole(roles: readonly CardRole[]): CardRole | null {
  const rank = (role: CardRole): number => (role.tone === 'warn' ? -1 : kindsByUrgency.indexOf(role.kind));
  return [...roles].sort((a, b) => rank(a) - rank(b))[0] ?? null;
}
