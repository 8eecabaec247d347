import { followingOf } from '../../../shared/verdict/activity.ts';
import type { DatabaseView, Replica, ReplicaKind } from '../../../shared/model/database.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { labWords } from '../words.ts';

export type Tone = 'lead' | 'plain' | 'warn' | 'off';

/** The role of a node in one database. */
export interface CardRole {
  /** Id of the database. */
  readonly id: string;
  readonly short: string;
  readonly kind: ReplicaKind;
  readonly votes: boolean;
  /** As the software prints it. If it does not respond, a word of our own, e.g. `unknown`. */
  readonly word: string;
  readonly tone: Tone;
  /** `Store on node-2: follower, term 3` */
  readonly label: string;
  /** The same for screen readers, beginning with the visible words: `Store follower on node-2, term 3`. */
  readonly spoken: string;
}

export const kindWords: Readonly<Record<ReplicaKind, string>> = {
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
 * The word next to a replica's glyph: the software's own word if the replica responds, otherwise ours. A backup is only
 * in sync if its source is known to be fine, whatever the backup says itself.
 */
export function roleWord(replica: Replica, database: DatabaseView): string {
  if (replica.asking === true) return 'asking';
  const responds = !['unknown', 'gone', 'stopped', 'frozen', 'none'].includes(replica.kind);
  const following = followingOf(replica, database);
  if (following?.state === 'outOfSync') return labWords.sync.notInSync;
  if (responds && replica.sync?.paused === true) return labWords.sync.replayPaused;
  const word = responds ? (replica.role ?? kindWords[replica.kind]) : kindWords[replica.kind];
  return following?.state === 'behind' ? labWords.sync.behindBy(word, replica.sync?.behind ?? 0) : word;
}

/** The glyph of a role. A leader without a vote has the square glyph. */
export function glyphOf(role: Pick<CardRole, 'kind' | 'votes'>): ReplicaKind {
  return role.kind === 'leader' && !role.votes ? 'active' : role.kind;
}

/** @param disagrees the replica names another leader than the rest */
export function roleOf(
  node: NodeView,
  database: DatabaseView,
  replica: Replica | undefined,
  disagrees: boolean,
): CardRole {
  const kind = replica?.kind ?? (node.state === 'running' ? 'none' : 'gone');
  const word = replica === undefined ? kindWords[kind] : roleWord(replica, database);
  const following = replica === undefined ? null : followingOf(replica, database);
  const isAstray = following?.state === 'outOfSync';
  const isOff = ['unknown', 'gone', 'stopped', 'none'].includes(kind);
  const isOdd = kind === 'candidate' || disagrees || isAstray;
  const tone: Tone = isOff ? 'off' : isOdd ? 'warn' : kind === 'leader' || kind === 'active' ? 'lead' : 'plain';
  const counter = database.traits.words.term;
  const term = replica === undefined || isOff || replica.term === null ? '' : `, ${counter} ${String(replica.term)}`;
  const why = isAstray ? `: ${following.why}` : '';
  return {
    id: database.id,
    short: database.short,
    kind,
    votes: replica?.votes !== false,
    word,
    tone,
    label: `${database.short} on ${node.name}: ${word}${term}${why}`,
    spoken: `${database.short} ${word} on ${node.name}${term}${why}`,
  };
}

const severity: readonly ReplicaKind[] = [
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

/** The role that needs most attention. */
export function weakestOf(roles: readonly CardRole[]): CardRole | null {
  const rank = (role: CardRole): number => (role.tone === 'warn' ? -1 : severity.indexOf(role.kind));
  return [...roles].sort((a, b) => rank(a) - rank(b))[0] ?? null;
}
