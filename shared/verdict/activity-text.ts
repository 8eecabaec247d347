import { listFailoverReadyNodes, listReplicatingBackups } from './activity.ts';
import { getRolePhrases } from './role-phrases.ts';
import { hasVotes, type DatabaseView, type ReplicationTraits } from '../model/database.ts';
import type { Quorum } from '../model/quorum.ts';
import { formatList, plural } from '../text/sentences.ts';

/** Says who promotes a replica, e.g. `promotion by hand`. Empty if a majority elects the leader. */
export function describePromotion(database: DatabaseView): string {
  return hasVotes(database) ? '' : `promotion ${describePromoter(database)}`;
}

/** Names who promotes a replica: `by Pacemaker`, or `by hand`. */
export const describePromoter = (database: DatabaseView): string => `by ${database.promotedBy ?? 'hand'}`;

/**
 * Describes a primary/standby database (one without votes) in two parts: its replicas, and what a failure would mean.
 * `phrases` has the product's own terms for active (primary) and backup (standby). Examples:
 * - `1 active, 1 of 2 backups in sync · promotion by hand`
 * - `1 active, 1 of 2 backups can take over · promotion by Pacemaker`
 * - `2 active · split`
 * - `none active · no writes`
 */
export function describeActivity(database: DatabaseView, { state, leaders, canLose }: Quorum): string {
  const phrases = getRolePhrases(database);
  const active = phrases.active(leaders.length);
  if (state === 'split') return `${active} · split`;
  if (state === 'no-leader') return `${leaders.length === 0 ? phrases.none : active} · no writes`;
  const backupCount = database.replicas.filter(({ kind, answers }) => kind === 'standby' && answers).length;
  const syncedCount = listReplicatingBackups(database).length;
  const readyCount = listFailoverReadyNodes(database).length;
  if (backupCount === 0) return `${active}, no ${phrases.backup} · can lose 0`;
  const allBackups = phrases.backups(backupCount);
  const someBackups =
    readyCount < syncedCount
      ? `${readyCount} of ${allBackups} can take over`
      : `${syncedCount} of ${allBackups} in sync`;
  // A backup is ready, but the automatic failover would still not keep writes going.
  const cannotFailOver = database.promotedBy !== undefined && readyCount > 0 && canLose === 0;
  return `${active}, ${readyCount === backupCount ? allBackups : someBackups} · ${cannotFailOver ? 'can lose 0' : describePromotion(database)}`;
}

/**
 * Names the active nodes, e.g. `node-1 is active`, `node-1 is active but disconnected`. In the state `no-leader`, an
 * active node is one that clients cannot reach.
 */
export function describeActiveNodes(database: DatabaseView, { state, leaders }: Quorum): string {
  const phrase = getRolePhrases(database).areActive(leaders);
  return state === 'no-leader' ? `${phrase} but disconnected` : phrase;
}

/**
 * Describes a split brain in which commits block on some side, e.g. `node-2 takes writes; node-1 acknowledges no write,
 * but still answers reads`. Null if all sides acknowledge writes.
 */
export function describeBlockedCommits({ leaders, waiting = [] }: Pick<Quorum, 'leaders' | 'waiting'>): string | null {
  if (waiting.length === 0) return null;
  const working = leaders.filter((node) => !waiting.includes(node));
  const [acknowledge, answer] = waiting.length === 1 ? ['acknowledges', 'answers'] : ['acknowledge', 'answer'];
  const blockedText = `${formatList(waiting)} ${acknowledge} no write, but still ${answer} reads`;
  return working.length === 0
    ? blockedText
    : `${formatList(working)} ${plural(working.length, 'takes', 'take')} writes; ${blockedText}`;
}

/**
 * The summary of one database in the strip (the bar that shows the headline): the parts of a `StripCell` that are
 * needed here.
 */
interface Cell {
  readonly short: string;
  readonly traits: ReplicationTraits;
  readonly quorum: Quorum;
  /** Who promotes a replica, e.g. `promotion by hand`. */
  readonly promotion: string;
}

/**
 * Returns the headline for the worst problem among databases without votes: several active replicas, or none. Null if
 * each has exactly one, or its state is unknown.
 */
export function findActivityProblem(cells: readonly Cell[]): { readonly text: string; readonly detail: string } | null {
  const inState = (state: Quorum['state']) => cells.filter(({ quorum }) => !quorum.votes && quorum.state === state);
  const [split, withoutActive] = [inState('split'), inState('no-leader')];
  const formatNames = (selected: readonly Cell[]) => formatList(selected.map(({ short }) => short));
  if (split.length > 0) {
    const nodes = [...new Set(split.flatMap(({ quorum }) => quorum.leaders))].toSorted();
    const text = `${formatNames(split)} ${plural(split.length, 'is', 'are')} split`;
    const waiting = split.flatMap(({ quorum }) => quorum.waiting ?? []);
    const allWrite = `${formatList(nodes)} ${nodes.length === 2 ? 'both' : 'all'} take writes`;
    return { text, detail: describeBlockedCommits({ leaders: nodes, waiting }) ?? allWrite };
  }
  const [first] = withoutActive;
  if (first === undefined) return null;
  const disconnectedActives = [...new Set(withoutActive.flatMap(({ quorum }) => quorum.leaders))].toSorted();
  // In the state `no-leader`, any node that is listed as a leader is active but disconnected.
  if (withoutActive.every(({ quorum }) => quorum.leaders.length > 0))
    return {
      text: `Clients cannot write to ${formatNames(withoutActive)}`,
      detail: `${getRolePhrases(first).areActive(disconnectedActives)} but disconnected · ${first.promotion}`,
    };
  const text = `${formatNames(withoutActive)} ${plural(withoutActive.length, 'has', 'have')} no ${getRolePhrases(first).missing}`;
  return { text, detail: `No writes · ${first.promotion}` };
}

/**
 * Returns the headline's note about manually promoted databases, e.g. `node-1 is active · promotion by hand`. Empty if
 * there are none.
 */
export function manualPromotionNote(manualCells: readonly Cell[]): string {
  const nodes = [...new Set(manualCells.flatMap(({ quorum }) => quorum.leaders))].toSorted();
  const [first] = manualCells;
  if (first === undefined || nodes.length === 0) return '';
  return `${getRolePhrases(first).areActive(nodes)} · ${first.promotion}`;
}
