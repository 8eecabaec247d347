import { listFailoverReadyNodes, listReplicatingStandbys } from './activity.ts';
import { findLostPromotionQuorum } from './manager-quorum.ts';
import { getRolePhrases } from './role-phrases.ts';
import { hasElections, type ReplicationTraits } from '../model/replication.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Quorum } from '../model/quorum.ts';
import { formatList, plural } from '../text/sentences.ts';

/**
 * Says who promotes a replica, e.g. `promotion by hand`, or which quorum a promotion waits for. Empty if a majority
 * elects the leader.
 * @param labDatabases all databases of the lab, among which is the quorum of the failover manager
 */
export function describePromotion(database: DatabaseView, labDatabases: readonly DatabaseView[] = []): string {
  const lostQuorum = findLostPromotionQuorum(database, labDatabases);
  if (lostQuorum !== undefined) return `no promotion until ${lostQuorum.short} has a quorum`;
  return hasElections(database) ? '' : `promotion ${describePromoter(database)}`;
}

/** Names who promotes a replica: `by Pacemaker`, or `by hand`. */
export const describePromoter = (database: DatabaseView): string => `by ${database.promotedBy ?? 'hand'}`;

/**
 * Describes a primary/standby database (one without votes) in two parts: its replicas, and what a failure would mean.
 * It uses the product's own terms for active (primary) and backup (standby). Examples:
 * - `1 active, 1 of 2 backups in sync · promotion by hand`
 * - `1 active, 1 of 2 backups can take over · promotion by Pacemaker`
 * - `2 active · split`
 * - `none active · no writes`
 */
export function describeActivity(
  database: DatabaseView,
  { state, leaders, canLose }: Quorum,
  labDatabases: readonly DatabaseView[] = [],
): string {
  const phrases = getRolePhrases(database);
  const activeText = phrases.formatActiveCount(leaders.length);
  if (state === 'split') return `${activeText} · split`;
  if (state === 'no-leader') return `${leaders.length === 0 ? phrases.noActiveServer : activeText} · no writes`;
  const backupCount = database.replicas.filter(({ kind, answers }) => kind === 'standby' && answers).length;
  const syncedCount = listReplicatingStandbys(database).length;
  const readyCount = listFailoverReadyNodes(database).length;
  const hasFailoverManager = database.promotedBy !== undefined;
  // The headline may name nodes that the lab can lose, such as that of a stopped standby, so no count is given here.
  if (backupCount === 0) return `${activeText}, no ${phrases.backupNoun} · no failover`;
  const allBackupsText = phrases.formatBackupCount(backupCount);
  const someBackupsText =
    readyCount < syncedCount
      ? `${readyCount} of ${allBackupsText} can take over`
      : `${syncedCount} of ${allBackupsText} in sync`;
  // A backup is ready, but the automatic failover would still not keep writes going.
  const cannotFailOver = hasFailoverManager && readyCount > 0 && canLose === 0;
  const backupsText = readyCount === backupCount ? allBackupsText : someBackupsText;
  const lacksQuorum = findLostPromotionQuorum(database, labDatabases) !== undefined;
  const failureText = cannotFailOver || lacksQuorum ? 'no failover' : describePromotion(database);
  return `${activeText}, ${backupsText} · ${failureText}`;
}

/**
 * Names the active nodes, e.g. `node-1 is active`, `node-1 is active but disconnected`. In the state `no-leader`, an
 * active node is one that clients cannot reach.
 */
export function describeActiveNodes(database: DatabaseView, { state, leaders }: Quorum): string {
  const phrase = getRolePhrases(database).formatActiveNodes(leaders);
  return state === 'no-leader' ? `${phrase} but disconnected` : phrase;
}

/**
 * Describes a split brain in which commits block on some side, e.g. `node-2 accepts writes; node-1 acknowledges no
 * write, but still answers reads`. Null if all sides acknowledge writes.
 */
export function describeBlockedCommits({
  leaders,
  waiting: blockedLeaders = [],
}: Pick<Quorum, 'leaders' | 'waiting'>): string | null {
  if (blockedLeaders.length === 0) return null;
  const acknowledgingLeaders = leaders.filter((node) => !blockedLeaders.includes(node));
  const [acknowledge, answer] = blockedLeaders.length === 1 ? ['acknowledges', 'answers'] : ['acknowledge', 'answer'];
  const blockedText = `${formatList(blockedLeaders)} ${acknowledge} no write, but still ${answer} reads`;
  return acknowledgingLeaders.length === 0
    ? blockedText
    : `${formatList(acknowledgingLeaders)} ${plural(acknowledgingLeaders.length, 'accepts', 'accept')} writes; ${blockedText}`;
}

/** The fields of a `StripCell`, which summarises one database, that are needed here. */
interface DatabaseSummary {
  readonly short: string;
  readonly traits: ReplicationTraits;
  readonly quorum: Quorum;
  /** Who promotes a replica, e.g. `promotion by hand`. */
  readonly promotionText: string;
}

/**
 * Returns the headline for the worst problem among databases without votes: several active replicas, or none. Null if
 * each has exactly one, or its state is unknown.
 */
export function findActivityProblem(
  summaries: readonly DatabaseSummary[],
): { readonly text: string; readonly detail: string } | null {
  const listInState = (state: Quorum['state']) =>
    summaries.filter(({ quorum }) => !quorum.votes && quorum.state === state);
  const [split, withoutActive] = [listInState('split'), listInState('no-leader')];
  const formatNames = (selected: readonly DatabaseSummary[]) => formatList(selected.map(({ short }) => short));
  if (split.length > 0) {
    const nodes = [...new Set(split.flatMap(({ quorum }) => quorum.leaders))].toSorted();
    const text = `${formatNames(split)} ${plural(split.length, 'is', 'are')} split`;
    const blockedLeaders = split.flatMap(({ quorum }) => quorum.waiting ?? []);
    const allWriteText = `${formatList(nodes)} ${nodes.length === 2 ? 'both' : 'all'} accept writes`;
    return { text, detail: describeBlockedCommits({ leaders: nodes, waiting: blockedLeaders }) ?? allWriteText };
  }
  const [first] = withoutActive;
  if (first === undefined) return null;
  const disconnectedActives = [...new Set(withoutActive.flatMap(({ quorum }) => quorum.leaders))].toSorted();
  // In the state `no-leader`, any node that is listed as a leader is active but disconnected.
  if (withoutActive.every(({ quorum }) => quorum.leaders.length > 0))
    return {
      text: `Clients cannot write to ${formatNames(withoutActive)}`,
      detail: `${getRolePhrases(first).formatActiveNodes(disconnectedActives)} but disconnected · ${first.promotionText}`,
    };
  const text = `${formatNames(withoutActive)} ${plural(withoutActive.length, 'has', 'have')} no ${getRolePhrases(first).activeNoun}`;
  return { text, detail: `No writes · ${first.promotionText}` };
}

/**
 * Returns the headline's note about manually promoted databases, e.g. `node-1 is active · promotion by hand`. Empty if
 * there are none.
 */
export function describeManualPromotion(manuallyPromoted: readonly DatabaseSummary[]): string {
  const nodes = [...new Set(manuallyPromoted.flatMap(({ quorum }) => quorum.leaders))].toSorted();
  const [first] = manuallyPromoted;
  if (first === undefined || nodes.length === 0) return '';
  return `${getRolePhrases(first).formatActiveNodes(nodes)} · ${first.promotionText}`;
}
