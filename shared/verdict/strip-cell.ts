import { describeActiveNodes, describeActivity, describePromotion } from './activity-text.ts';
import { listFailoverReadyNodes, hasStaleStandby } from './activity.ts';
import { doClientsWrite } from './client-result.ts';
import { getRolePhrases } from './role-phrases.ts';
import type { DatabaseView } from '../model/database.ts';
import type { ReplicationTraits } from '../model/replication.ts';
import type { Millis } from '../model/observed.ts';
import { getQuorum } from './quorum.ts';
import type { Quorum } from '../model/quorum.ts';

/** The background colour that signals severity: `warn` is amber, and `danger` is red. */
export type SeverityColour = 'none' | 'warn' | 'danger';

/**
 * The summary of one database in the strip, the bar with a lab's headline.
 *
 * A database *with votes* (`quorum.votes`) elects its leader by a majority. One without has a primary and standbys. Its
 * `quorum.state` is one of:
 * - `quorum`: it has a leader with a majority or, without votes, exactly one primary.
 * - `no-leader`: it has a majority but no leader or, without votes, no primary.
 * - `lost`: too few voters respond for a majority. Only with votes.
 * - `split`: it has several primaries. Only without votes.
 * - `unknown`: no voter responds, or not all have been polled yet.
 */
export interface StripCell {
  readonly id: string;
  readonly short: string;
  readonly title: string;
  readonly traits: ReplicationTraits;
  readonly quorum: Quorum;
  /**
   * Set if clients can still write when this database has no quorum, because its failover manager keeps the servers
   * running. Missing if writes then stop.
   */
  readonly withoutQuorum: DatabaseView['withoutQuorum'];
  /** E.g. `3 of 3 voting · can lose 1`, or without votes `1 active, 2 backups · promotion by hand`. */
  readonly statusText: string;
  /** Who promotes a replica in a database without votes, e.g. `promotion by hand`. Empty for a database with votes. */
  readonly promotionText: string;
  /**
   * The leader, e.g. `node-1 leads · term 3`, `node-1 is active`, or `no leader for 0.94 s · term 4`. Empty
   * while unknown.
   */
  readonly leaderText: string;
  readonly severityColour: SeverityColour;
}

/** Whether every node responds and none has a replica, because the cluster was not formed. */
export function hasNoReplicas({ replicas }: DatabaseView): boolean {
  return replicas.length > 0 && replicas.every(({ answers, kind }) => answers && kind === 'none');
}

/** Whether every voter votes or, in a database without votes, every replica responds. */
export function hasAllMembers({ quorum }: StripCell): boolean {
  const expectedCount = quorum.votes ? quorum.voters : quorum.members.length;
  return quorum.answering === expectedCount;
}

/** Whether every server of a database works, even if there are too few to lose one. */
export const isCellHealthy = (cell: StripCell): boolean =>
  cell.quorum.state !== 'unknown' && hasAllMembers(cell) && cell.quorum.impaired.length === 0;

/** Says why servers that respond cannot vote or replicate. Empty if no server is impaired. */
export function describeImpairedServers(cells: readonly StripCell[]): string {
  return [...new Set(cells.flatMap(({ quorum }) => quorum.impaired))].join('; ');
}

/**
 * Builds the strip's cell for a database.
 * @param isForming whether a run is still forming the database, so that its missing votes are not a problem
 * @param labDatabases all databases of the lab, among which is the quorum of the failover manager
 */
export function buildStripCell(
  database: DatabaseView,
  now: Millis,
  isForming: boolean,
  labDatabases: readonly DatabaseView[] = [],
): StripCell {
  const quorum = getQuorum(database);
  const { id, short, title, traits, withoutQuorum } = database;
  const severity = isForming ? 'none' : getCellSeverity(database, quorum);
  return {
    id,
    short,
    title,
    traits,
    quorum,
    withoutQuorum,
    statusText: describeDatabaseStatus(database, labDatabases),
    promotionText: describePromotion(database, labDatabases),
    leaderText: describeLeader(database, quorum, now),
    severityColour: severity === 'danger' && doClientsWrite(database, labDatabases) ? 'warn' : severity,
  };
}

/**
 * Returns `danger` if clients cannot write or the database is split. Returns `warn` if the database could not survive a
 * failure, has a stale backup, or has lost a quorum that writes do not need.
 */
function getCellSeverity(database: DatabaseView, quorum: Quorum): SeverityColour {
  if (quorum.state === 'lost') return stopsWrites(database, quorum) ? 'danger' : 'warn';
  if (database.outage !== undefined || quorum.state === 'split') return 'danger';
  // Some servers have not responded to their initial poll yet, so it is too early to judge.
  if (quorum.asking) return 'none';
  if (quorum.state === 'no-leader') return 'danger';
  if (quorum.state === 'unknown') return 'none';
  if (quorum.votes) return quorum.canLose === 0 && quorum.voters > 1 ? 'warn' : 'none';
  // Without votes, a standby must be able to take over. `promotedBy` names the failover manager, if there is one.
  const isPromotedByHand = database.promotedBy === undefined;
  const hasSuccessor = isPromotedByHand ? listFailoverReadyNodes(database).length > 0 : quorum.canLose > 0;
  const lacksSuccessor = quorum.members.length > 1 && !hasSuccessor;
  return lacksSuccessor || hasStaleStandby(database) ? 'warn' : 'none';
}

/** Whether clients cannot write because too few voters respond, and no failover manager keeps the servers running. */
export function stopsWrites({ withoutQuorum }: Partial<Pick<StripCell, 'withoutQuorum'>>, { state }: Quorum): boolean {
  return state === 'lost' && withoutQuorum === undefined;
}

/** Describes a database in two parts, e.g. `3 of 3 voting · can lose 1`, `1 active, 2 backups · promotion by hand`. */
export function describeDatabaseStatus(database: DatabaseView, labDatabases: readonly DatabaseView[] = []): string {
  if (hasNoReplicas(database)) return 'no members · not formed yet';
  const quorum = getQuorum(database);
  if (!quorum.votes && quorum.state !== 'split' && quorum.silent?.length)
    return `${quorum.silent.length} of ${quorum.members.length} not seen`;
  const reason = quorum.state === 'lost' ? findQuorumWaitReason(database) : null;
  if (reason !== null) return `waiting for ${reason}`;
  return quorum.votes || quorum.state === 'unknown'
    ? describeQuorum(quorum)
    : describeActivity(database, quorum, labDatabases);
}

/**
 * Describes a quorum, e.g. `3 of 3 voting · can lose 1`, `1 of 3 voting · needs 1 more`, `2 of 3 voting · checking`,
 * `unknown · no response`.
 */
export function describeQuorum(quorum: Quorum): string {
  const { state, voters, answering, needed, canLose, asking, silent = [] } = quorum;
  if (silent.length > 0 && state !== 'lost' && voters > 0) return `${silent.length} of ${voters} not seen`;
  if (state === 'unknown' && asking) return 'unknown · checking';
  if (state === 'unknown') return `unknown · ${answering === 0 ? 'no response' : 'still checking'}`;
  if (state === 'lost') return `${answering} of ${voters} voting · needs ${needed - answering} more`;
  return `${answering} of ${voters} voting · ${asking ? 'checking' : `can lose ${canLose}`}`;
}

function describeLeader(database: DatabaseView, quorum: Quorum, now: Millis): string {
  const isUnknown = quorum.state === 'unknown' && (quorum.silent === undefined || quorum.leader === null);
  if (isUnknown || database.traits.leaderless === true) return '';
  if (!quorum.votes && quorum.leaders.length > 0) return describeActiveNodes(database, quorum);
  const term = quorum.term === null ? '' : ` · ${database.traits.words.term} ${quorum.term}`;
  if (quorum.leader !== null) return `${quorum.leader} leads${term}`;
  const since = database.leaderlessSince;
  const noLeader = quorum.votes ? 'no leader' : getRolePhrases(database).noActiveServer;
  const duration = since === undefined ? '' : ` for ${formatElapsed(now - since)}`;
  return `${noLeader}${duration}${term}`;
}

/** Formats a duration, e.g. `0.94 s`, `12 s`, `3 min`. */
export function formatElapsed(ms: number): string {
  if (ms < 9995) return `${(Math.max(0, ms) / 1000).toFixed(2)} s`;
  return ms < 119_500 ? `${Math.round(ms / 1000)} s` : `${Math.round(ms / 60_000)} min`;
}

/**
 * Returns what a database is waiting for, e.g. `the upgrade of node-3`, if it would have a majority otherwise. Null if
 * it is not waiting, or lacks servers anyway. A server that only waits is impaired, with the reason in `waitsFor`.
 */
export function findQuorumWaitReason(database: DatabaseView): string | null {
  const reason = database.replicas.find(({ impaired }) => impaired?.waitsFor !== undefined)?.impaired?.waitsFor;
  if (reason === undefined) return null;
  // Count the votes as if the servers that are only waiting were not impaired.
  const replicas = database.replicas.map(({ impaired, ...replica }) =>
    impaired === undefined || impaired.waitsFor !== undefined ? replica : { ...replica, impaired },
  );
  return getQuorum({ ...database, replicas }).state === 'lost' ? null : reason;
}
