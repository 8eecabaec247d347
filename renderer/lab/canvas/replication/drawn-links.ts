import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { isCutFrom, type Replica } from '../../../../shared/model/replica.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { labWords } from '../../words.ts';
import { listReplicationLinks, type ReplicationLink, type StreamState } from './links.ts';

const words = labWords.replication;

/** The replication of one database to one node, as the canvas draws it. A voter counts as `synchronous`. */
export interface DrawnLink extends Omit<ReplicationLink, 'streams'> {
  /** Replaces `labelTitle` where that does not fit. */
  readonly shortTitle?: string;
  /** Whether it leads to a voter without a known lag. The bar above the nodes describes such links once. */
  readonly isUsual?: boolean;
}

/** Whether a link is known to carry no changes. */
export const hasStopped = ({ state }: DrawnLink): boolean => state === 'down' || state === 'ignored';

/** Whether a database copies data from a leader. Groups that only agree on their membership do not. */
export const replicatesFromLeader = ({ traits }: DatabaseView): boolean =>
  traits.leaderless !== true && traits.needsAllLinks !== true;

/** Lists the replication links of one database. A quorum-based database has none while it has no leader. */
export function listDrawnLinks(view: LabView, database: DatabaseView): readonly DrawnLink[] {
  if (!hasElections(database)) return listStandbyLinks(view, database);
  const { leader: leaderNode, members } = getTally(database);
  const leader = database.replicas.find(({ node }) => node === leaderNode);
  if (leader === undefined || !replicatesFromLeader(database)) return [];
  return database.replicas
    .filter((replica) => replica !== leader && holdsCopy(database, replica))
    .map((replica): DrawnLink => {
      const votes = members.includes(replica.node);
      const [state, detail] = describeFollower(database, leader, replica);
      const { long, short } = words.followerTitles[votes ? 'voter' : 'nonVoter'];
      const labelTitle = { up: long, down: words.notReplicating, unknown: words.states.unknown }[state];
      return {
        key: words.sourceAndTarget(leader.node, replica.node),
        from: leader.node,
        to: replica.node,
        state,
        synchronous: votes && state === 'up',
        isDegraded: false,
        isUsual: votes && state === 'up' && [words.noLag, ''].includes(detail),
        labelTitle,
        shortTitle: { up: short, down: words.linkDown, unknown: labelTitle }[state],
        detail,
        accessibleName: words.accessibleName(
          leader.node,
          replica.node,
          [labelTitle, detail].filter(Boolean).join(', '),
        ),
      };
    });
}

/** Lists the streams that standbys report, and a stopped link to each replica that is down and so reports none. */
function listStandbyLinks(view: LabView, database: DatabaseView): readonly DrawnLink[] {
  const streams = listReplicationLinks({ ...view, databases: [database] });
  const { state, leader } = getTally(database);
  if (state !== 'quorum' || leader === null) return streams;
  const stopped = database.replicas.flatMap(({ node, kind, role, sync }): DrawnLink[] => {
    if (sync !== undefined || (kind !== 'gone' && kind !== 'stopped' && kind !== 'frozen')) return [];
    // A node that is down may never have had a replica, unless its recipe folder gives every node the same servers.
    if (kind !== 'stopped' && role === null && view.request.recipeVersion === undefined) return [];
    const [labelTitle, detail] = [words.notReplicating, words.followerReasons[kind]];
    return [
      {
        key: words.sourceAndTarget(leader, node),
        from: leader,
        to: node,
        state: 'down',
        synchronous: false,
        isDegraded: false,
        labelTitle,
        shortTitle: words.linkDown,
        detail,
        accessibleName: words.accessibleName(leader, node, `${labelTitle}, ${detail}`),
      },
    ];
  });
  return [...streams, ...stopped];
}

/** Whether a node has a copy of a database, or is known to have had one when it last responded. */
export function holdsCopy(database: DatabaseView, { node, kind, index, answers, foreign }: Replica): boolean {
  if (getTally(database).members.includes(node)) return true;
  return kind !== 'none' && kind !== 'spare' && foreign !== true && (answers || index !== null);
}

function describeFollower(
  database: DatabaseView,
  leader: Replica,
  replica: Replica,
): readonly [state: Exclude<StreamState, 'ignored'>, detail: string] {
  const { node, kind, impaired } = replica;
  const reasons = words.followerReasons;
  if (kind === 'gone' || kind === 'stopped' || kind === 'frozen' || kind === 'none') return ['down', reasons[kind]];
  if (replica.cut === true || leader.cut === true || isCutFrom(replica, leader.node)) return ['down', reasons.cut];
  if (impaired !== undefined) return ['down', words.impairmentByCause[impaired.cause]];
  if (!replica.answers) return ['unknown', replica.silentSince === undefined ? reasons.silent : reasons.notSeen];
  if (kind === 'joining') return ['unknown', reasons.joining];
  const { members, voting } = getTally(database);
  const followsAnother = replica.leader !== null && replica.leader !== leader.node;
  if (kind === 'candidate' || followsAnother || (members.includes(node) && !voting.includes(node)))
    return ['down', reasons.notFollowing];
  return ['up', describeLogLag(leader, replica)];
}

/** Compares the applied log entries of a follower and its leader. Empty if the product does not report them. */
function describeLogLag(leader: Replica, follower: Replica): string {
  if (leader.index === null || follower.index === null) return '';
  const entryCount = leader.index - follower.index;
  if (entryCount <= 0) return words.noLag;
  // Nodes are polled one by one. A follower that was asked before its leader may have caught up in between.
  const isUpperBound = (follower.observedAt ?? 0) < (leader.observedAt ?? 0);
  return words.entriesBehind(entryCount, isUpperBound);
}
