import {
  listFailoverReadyNodes,
  listReplicatingBackups,
  listPromotableReplicas,
  explainUnfitCandidate,
} from './activity.ts';
import { getRolePhrases } from './role-phrases.ts';
import { listLinkedQuorumRequirements, mayRegroup, listReachabilityRequirements } from './link-requirements.ts';
import { isCutFrom, type DatabaseView } from '../model/database.ts';
import type { Tally } from '../model/quorum.ts';
import { unsatisfiable, type WriteRequirement } from './write-requirements.ts';
import { plural } from '../text/sentences.ts';

/**
 * Lists the requirements on a database's own replicas under which it stays writable, given that it has a leader or can
 * elect one. `can-write.ts` adds the requirements on the rest of the lab. The fields of a requirement:
 * - `count` of the `nodes` must survive. `...unsatisfiable` sets both so that the requirement always fails.
 * - `onlyIfLost`: the requirement only applies if all these nodes are lost.
 * - `unlessLost`: the requirement does not apply if this node is lost.
 * - `maybe`: the failure is possible rather than certain.
 */
export function listDatabaseRequirements(database: DatabaseView, tally: Tally): readonly WriteRequirement[] {
  // A leader that refuses clients is an outage, unless the other servers forward writes to it.
  const refusal = database.replicas.find(({ node }) => node === tally.leader)?.refusesClients;
  const outage = database.outage?.why ?? (database.traits.forwardsWrites === true ? undefined : refusal);
  const requirements: readonly WriteRequirement[] = [
    // `listLinkedQuorumRequirements` takes link faults into account, and returns null if none matter.
    ...(tally.votes
      ? (listLinkedQuorumRequirements(database, tally) ?? [plainQuorumRequirement(database, tally)])
      : []),
    ...(outage === undefined ? [] : [{ cause: 'outage', why: outage, ...unsatisfiable } as const]),
    ...(tally.votes
      ? [...electionRequirements(database, tally), ...candidateRequirements(database, tally)]
      : promotionRequirements(database, tally)),
    ...listReachabilityRequirements(database, tally),
    ...predictionRequirements(database, tally),
  ];
  return requirements.map((requirement) => ({ ...requirement, database: database.id }));
}

/** Builds the requirement that enough voters for a quorum survive. */
export function quorumRequirement(
  short: string,
  { voting, needed, voters }: Pick<Tally, 'voting' | 'needed' | 'voters'>,
): WriteRequirement {
  const why = `${short} needs ${needed} of ${voters} ${plural(voters, 'vote', 'votes')}`;
  return { cause: 'no-quorum', why, nodes: voting, count: needed };
}

/**
 * The quorum requirement if no links are cut. Its failure is uncertain if the remaining voters may form a new quorum.
 */
const plainQuorumRequirement = (database: DatabaseView, tally: Tally): WriteRequirement => ({
  ...quorumRequirement(database.short, tally),
  ...(mayRegroup(database, tally) ? { maybe: true } : {}),
});

/**
 * Returns the requirements that arise from voters that refuse clients. In a database where any server can serve writes,
 * a voter that accepts clients must survive. In other databases, losing the leader is a risk, because a refusing voter
 * could be elected.
 */
function electionRequirements(
  { replicas, traits, short, outage }: DatabaseView,
  { voting, leader }: Tally,
): readonly WriteRequirement[] {
  const canAnyServerWrite = traits.leaderless === true || traits.forwardsWrites === true;
  const refusingVoters = replicas.flatMap(({ node, refusesClients: why }) => {
    // A refusal by the only server that serves writes is already reported as an outage.
    const isSoleWriter = node === leader && !canAnyServerWrite;
    return why === undefined || isSoleWriter || !voting.includes(node) ? [] : [{ node, why }];
  });
  if (canAnyServerWrite && refusingVoters.length > 0) {
    // The outage already gives the reason, which each node would only repeat.
    if (outage !== undefined) return [];
    const acceptingVoters = voting.filter((node) => !refusingVoters.some((one) => one.node === node));
    return [
      { cause: 'outage', why: refusingVoters.map(({ why }) => why).join('; '), nodes: acceptingVoters, count: 1 },
    ];
  }
  if (leader === null) return [];
  return refusingVoters.map(({ node, why }) => ({
    cause: 'bad-successor',
    why: `${node} could become the ${traits.words.leader} of ${short}, but ${why}`,
    maybe: true,
    ...unsatisfiable,
    onlyIfLost: [leader],
    unlessLost: node,
  }));
}

/** Requires that a voter survives that can become the leader. One that is `passedOver` votes, but cannot be elected. */
function candidateRequirements(
  { replicas, traits, short }: DatabaseView,
  { voting, leader }: Tally,
): readonly WriteRequirement[] {
  const isPassedOver = (name: string) => replicas.some((one) => one.node === name && one.passedOver !== undefined);
  const electableVoters = voting.filter((node) => node === leader || !isPassedOver(node));
  if (electableVoters.length === voting.length) return [];
  return [
    {
      cause: 'no-successor',
      why: `No voter of ${short} can become its ${traits.words.leader}`,
      nodes: electableVoters,
      count: 1,
    },
  ];
}

/**
 * Returns the requirements of a database without votes: enough standbys to confirm synchronous commits, and an
 * automatic failover if the primary is lost.
 */
function promotionRequirements(database: DatabaseView, { leader }: Tally): readonly WriteRequirement[] {
  if (leader === null) return [];
  const { promotedBy, short, needsFollowers, successorsNeeded: successors = 1 } = database;
  const phrases = getRolePhrases(database);
  const primaryNodes = [leader];
  const primary = database.replicas.find(({ node }) => node === leader);
  const confirmationRequirement = (count: number): WriteRequirement => ({
    cause: 'unconfirmed',
    why: `Commits wait for ${phrases.backups(needsFollowers?.count ?? 0)}`,
    nodes:
      needsFollowers?.among?.filter((node) => !isCutFrom(primary, node)) ??
      listReplicatingBackups(database).map(({ node }) => node),
    count,
  });
  const confirmationsNeeded = needsFollowers?.count ?? 0;
  const commitRequirements = confirmationsNeeded === 0 ? [] : [confirmationRequirement(confirmationsNeeded)];
  if (promotedBy === undefined)
    return [
      {
        cause: 'by-hand',
        why: `${phrases.areActive(primaryNodes)} · promotion by hand`,
        ...unsatisfiable,
        onlyIfLost: primaryNodes,
      },
      ...commitRequirements,
    ];
  return [
    {
      cause: 'no-successor',
      why:
        successors > 1
          ? `${promotedBy} needs ${phrases.backups(successors)} of ${short} to promote one`
          : `No ${phrases.backup} of ${short} can take over`,
      nodes: listFailoverReadyNodes(database),
      count: successors,
      onlyIfLost: primaryNodes,
    },
    ...unfitSuccessorRequirements(database, leader),
    // After a failover, the promoted standby no longer confirms commits, so one more is needed.
    ...(confirmationsNeeded === 0
      ? []
      : [...commitRequirements, { ...confirmationRequirement(confirmationsNeeded + 1), onlyIfLost: primaryNodes }]),
  ];
}

/**
 * Returns an uncertain requirement for each unfit replica that the failover manager could promote. The manager predicts
 * a chain of successors: one for the loss of the leader, the next for the loss of both, and so on. Its choice is only
 * unknown once the leader and the whole chain are lost, so `onlyIfLost` lists all of them.
 */
function unfitSuccessorRequirements(database: DatabaseView, leader: string): readonly WriteRequirement[] {
  const leaderAndSuccessors = [leader];
  let successor = findPredictedSuccessor(database, leaderAndSuccessors);
  while (successor !== undefined) {
    leaderAndSuccessors.push(successor);
    successor = findPredictedSuccessor(database, leaderAndSuccessors);
  }
  return listPromotableReplicas(database).flatMap((replica): readonly WriteRequirement[] => {
    const why = leaderAndSuccessors.includes(replica.node) ? null : explainUnfitCandidate(replica, database);
    // A manager that checks replication skips a replica that is out of sync, but does not notice one that refuses
    // clients.
    const isSkippedByManager = database.promotesInSync === true && !listReplicatingBackups(database).includes(replica);
    if (why === null || isSkippedByManager) return [];
    const sentence = `${database.promotedBy} could promote ${replica.node}, but ${why}`;
    return [
      {
        cause: 'bad-successor',
        why: sentence,
        maybe: true,
        ...unsatisfiable,
        onlyIfLost: leaderAndSuccessors,
        unlessLost: replica.node,
      },
    ];
  });
}

/** Returns the node that the manager predicts it would promote if exactly these nodes were lost. */
function findPredictedSuccessor({ predictions = [] }: DatabaseView, lost: readonly string[]): string | undefined {
  const { active } =
    predictions.find(({ without }) => without.length === lost.length && lost.every((node) => without.includes(node))) ??
    {};
  return active === undefined || lost.includes(active) ? undefined : active;
}

/**
 * Turns the manager's own failover predictions into requirements. They can only lower the margin, never raise it,
 * because the manager does not know whether the replica that it chooses has all writes.
 */
function predictionRequirements(database: DatabaseView, { leader }: Tally): readonly WriteRequirement[] {
  return (database.predictions ?? []).flatMap(({ without: lostNodes, fails, active }): readonly WriteRequirement[] => {
    // If the `lostNodes` fail, either the failover fails for the reason `fails`, or the manager makes the node `active`
    // the primary.
    if (fails !== undefined) return [{ cause: 'predicted', why: fails, ...unsatisfiable, onlyIfLost: lostNodes }];
    if (active === undefined || active === leader || lostNodes.includes(active)) return [];
    const chosen = database.replicas.find(({ node }) => node === active);
    const isInSync = chosen !== undefined && listReplicatingBackups(database).includes(chosen);
    const unfitReason = chosen && explainUnfitCandidate(chosen, database);
    const why = unfitReason ?? (isInSync ? null : `${active} is not known to be in sync`);
    if (why === null) return [];
    const sentence = `${database.promotedBy ?? 'The manager'} would promote ${active}, but ${why}`;
    return [{ cause: 'bad-successor', why: sentence, ...unsatisfiable, onlyIfLost: lostNodes, unlessLost: active }];
  });
}
