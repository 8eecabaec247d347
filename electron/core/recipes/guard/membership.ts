import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { findReplica } from '../manual-promotion.ts';
import { getQuorumAfterLeave } from '../../../../shared/verdict/resizing.ts';
import { adviseStartingServers } from '../database-health.ts';
import { isUnobserved } from '../../../../shared/model/observed.ts';

/** Lists the databases that exist on at least one node. */
const listFormedDatabases = ({ databases }: Pick<LabView, 'databases'>) =>
  databases.filter(({ replicas }) => replicas.some(({ kind }) => kind !== 'none'));

/**
 * Checks that the cluster can accept a new node. Every recipe runs this before a join.
 * @throws LabError 'input/invalid' unless each database has a quorum or one primary
 */
export function assertNodeCanJoin(view: Pick<LabView, 'name' | 'nodes' | 'databases'>): void {
  for (const database of listFormedDatabases(view)) {
    const obstacle = findJoinObstacle(database);
    if (obstacle === null) continue;
    const [why, fix] = obstacle;
    throw new LabError('input/invalid', `No node can join, because ${database.short} ${why}.`, {
      field: 'node',
      fix: adviseStartingServers(view, database, 'a join') ?? fix,
    });
  }
}

/** Returns why {@link assertNodeCanJoin} would throw, or null if it would not. */
export function explainJoinRefusal(view: Pick<LabView, 'databases'>): string | null {
  for (const database of listFormedDatabases(view)) {
    const obstacle = findJoinObstacle(database);
    if (obstacle === null) continue;
    const [why] = obstacle;
    return `${database.short} ${why}`;
  }
  return null;
}

/**
 * Returns why a database cannot accept a new member, and how to repair that. Null if it can, which is in the state
 * `quorum`. A database without elections has that state too, while it has exactly one primary.
 */
function findJoinObstacle(database: DatabaseView): readonly [why: string, fix: string] | null {
  const { state, answering: workingCount, voters: voterCount, needed: quorumSize } = getTally(database);
  if (state === 'quorum') return null;
  if (state === 'split') return ['is split', 'Repair the cluster first.'];
  if (state === 'unknown')
    return ['does not respond', 'Try again in a few seconds. If any of its nodes are stopped, start them.'];
  if (!hasElections(database)) {
    const { activeNoun: primaryRole, backupNoun: standbyRole } = getRolePhrases(database);
    const { promotedBy: failoverManager } = database;
    const waitAdvice = `Wait until ${failoverManager} has promoted a ${standbyRole}. Repair it first if it cannot.`;
    return [`has no ${primaryRole}`, failoverManager === undefined ? `Promote a ${standbyRole} first.` : waitAdvice];
  }
  if (state === 'no-leader') return [`has no ${database.traits.words.leader}`, 'Wait until one is elected.'];
  return [
    `has no quorum: ${workingCount} of ${voterCount} voters ${plural(workingCount, 'works', 'work')}, ${quorumSize} ${plural(quorumSize, 'is', 'are')} needed`,
    'Start or repair the other members first. If they are gone for good, recover the quorum.',
  ];
}

/**
 * Returns why a new node must not be erased when its join is retried or undone, or null if it may be. The node can
 * already have a vote although the join has not finished. Erasing it does not tell the cluster, so the quorum stays as
 * large as it is. The node must stay in three cases:
 * - The state of a database is unknown, or the node's replica is unobserved.
 * - The node is the primary of a database without elections.
 * - A database would have no quorum without the node's vote.
 */
export function explainWhyNodeIsNeeded(view: Pick<LabView, 'databases'>, node: string): string | null {
  for (const database of listFormedDatabases(view)) {
    const replica = findReplica(database, node);
    const isReplicaUnobserved = replica !== undefined && isUnobserved(replica);
    if (replica?.kind === 'none' && !isReplicaUnobserved) continue;
    const { state, members: allVoters, voting: workingVoters, needed: quorumSize, leader } = getTally(database);
    if (state === 'unknown' || isReplicaUnobserved)
      return `${node} is kept, because it is unknown whether ${database.short} needs it`;
    if (!hasElections(database) && leader === node)
      return `${node} is kept, because it is ${getRolePhrases(database).thePrimary} of ${database.short}`;
    const otherVoters = workingVoters.filter((voter) => voter !== node);
    if (hasElections(database) && allVoters.includes(node) && otherVoters.length < quorumSize)
      return `${node} is kept, because ${database.short} has no quorum without its vote`;
  }
  return null;
}

/**
 * Returns why a new node must not leave the cluster when its join is undone, or null if it may. Unlike a node that is
 * erased ({@link explainWhyNodeIsNeeded}), one that leaves is taken off the list of voters. So the other voters only
 * have to reach the quorum of the smaller cluster, e.g. 2 of 3 instead of 3 of 4.
 */
export function explainLeaveRefusal({ databases }: Pick<LabView, 'databases'>, node: string): string | null {
  const unobserved = databases
    .filter(hasElections)
    .find((one) => getTally(one).state === 'unknown' && one.replicas.some(isUnobserved));
  if (unobserved !== undefined) return `${node} is kept, because it is unknown whether ${unobserved.short} needs it`;
  const wouldLoseQuorum = (database: DatabaseView) => {
    const tally = getTally(database);
    return tally.state !== 'unknown' && tally.members.includes(node) && !getQuorumAfterLeave(tally, node).hasQuorum;
  };
  const endangeredDatabase = databases.filter(hasElections).find(wouldLoseQuorum);
  if (endangeredDatabase === undefined) return null;
  return `${node} is kept, because ${endangeredDatabase.short} has no quorum without its vote`;
}
