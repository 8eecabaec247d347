import {
  listFailoverReadyNodes,
  listReplicatingStandbys,
  listPromotableReplicas,
  explainUnfitCandidate,
} from './activity.ts';
import { listServingMembers } from './votes.ts';
import { getRolePhrases } from './role-phrases.ts';
import { listLinkedQuorumRequirements, mayRegroup, listReachabilityRequirements } from './link-requirements.ts';
import { isCutFrom } from '../model/replica.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Tally } from '../model/quorum.ts';
import { unsatisfiable, type WriteRequirement } from './write-requirements.ts';
import { plural } from '../text/sentences.ts';
import { listRestrictedClientRequirements } from './client-requirements.ts';

/**
 * Lists the requirements on a database's own replicas under which it stays writable, given that it has a leader or can
 * elect one. `can-write.ts` adds the requirements on the rest of the lab. To find out whether the lab can lose some
 * nodes, the requirements are tested as if those nodes had failed:
 * - A requirement is met if at least `minSurvivors` of its `nodes` survive. One with `...unsatisfiable` is never met.
 * - It is only tested if all nodes in `appliesOnlyIfLost` have failed, and the node `appliesUnlessLost` has not.
 * - With `isUncertain`, writes may stop if it is not met, but need not.
 * For example, `{ ...unsatisfiable, appliesOnlyIfLost: ['node-1'] }` says that writes stop if node-1 fails.
 */
export function listDatabaseRequirements(database: DatabaseView, tally: Tally): readonly WriteRequirement[] {
  // A leader that refuses clients is an outage, unless the other servers forward writes to it.
  const leaderRefusal = database.replicas.find(({ node }) => node === tally.leader)?.refusesClients;
  const outageReason = database.outage?.why ?? (database.traits.forwardsWrites === true ? undefined : leaderRefusal);
  const { votes: electsLeader } = tally;
  const requirements: readonly WriteRequirement[] = [
    ...(electsLeader ? quorumRequirements(database, tally) : []),
    ...(outageReason === undefined ? [] : [{ cause: 'outage', why: outageReason, ...unsatisfiable } as const]),
    ...(electsLeader
      ? [...refusingVoterRequirements(database, tally), ...electableVoterRequirements(database, tally)]
      : promotionRequirements(database, tally)),
    ...listReachabilityRequirements(database, tally),
    ...predictionRequirements(database, tally),
    ...listRestrictedClientRequirements(database, tally),
  ];
  return requirements.map((requirement) => ({ ...requirement, database: database.id }));
}

/** Builds the requirement that enough voters for a quorum survive. */
export function buildQuorumRequirement(
  databaseName: string,
  { voting: workingVoters, needed: quorumSize, voters: voterCount }: Pick<Tally, 'voting' | 'needed' | 'voters'>,
): WriteRequirement {
  const why = `${databaseName} needs ${quorumSize} of ${voterCount} ${plural(voterCount, 'vote', 'votes')}`;
  return { cause: 'no-quorum', why, nodes: workingVoters, minSurvivors: quorumSize };
}

/** Returns the requirements for a quorum, which take link faults into account if any of them matter. */
function quorumRequirements(database: DatabaseView, tally: Tally): readonly WriteRequirement[] {
  const requirementsWithLinkFaults = listLinkedQuorumRequirements(database, tally);
  return requirementsWithLinkFaults ?? [plainQuorumRequirement(database, tally)];
}

/**
 * The quorum requirement if no links are cut. Its failure is uncertain if the remaining voters may form a new quorum.
 */
const plainQuorumRequirement = (database: DatabaseView, tally: Tally): WriteRequirement => ({
  ...buildQuorumRequirement(database.short, tally),
  ...(mayRegroup(database, tally) ? { isUncertain: true } : {}),
});

/**
 * Returns the requirements that arise from voters that refuse clients. In a database where any server can serve writes,
 * a member that accepts clients must survive. In other databases, losing the leader is a risk, because a refusing voter
 * could be elected.
 */
function refusingVoterRequirements(
  database: DatabaseView,
  { voting: workingVoters, leader }: Tally,
): readonly WriteRequirement[] {
  const { replicas, traits, short: databaseName, outage } = database;
  const canAnyServerWrite = traits.leaderless === true || traits.forwardsWrites === true;
  const refusingVoters = replicas.flatMap(({ node, refusesClients: why }) => {
    // A refusal by the only server that serves writes is already reported as an outage.
    const isSoleWriter = node === leader && !canAnyServerWrite;
    return why === undefined || isSoleWriter || !workingVoters.includes(node) ? [] : [{ node, why }];
  });
  if (canAnyServerWrite && refusingVoters.length > 0) {
    // The outage already gives the reason, which each node would only repeat.
    if (outage !== undefined) return [];
    const acceptingMembers = listServingMembers(database, { voting: workingVoters }).filter((node) =>
      replicas.some((one) => one.node === node && one.refusesClients === undefined),
    );
    return [
      {
        cause: 'outage',
        why: refusingVoters.map(({ why }) => why).join('; '),
        nodes: acceptingMembers,
        minSurvivors: 1,
      },
    ];
  }
  if (leader === null) return [];
  return refusingVoters.map(({ node, why }) => ({
    cause: 'bad-successor',
    why: `${node} could become the ${traits.words.leader} of ${databaseName}, but ${why}`,
    isUncertain: true,
    ...unsatisfiable,
    appliesOnlyIfLost: [leader],
    appliesUnlessLost: node,
  }));
}

/**
 * Requires that a voter survives that can become the leader. A replica that is `passedOver` votes, but would not be
 * elected.
 */
function electableVoterRequirements(
  { replicas, traits, short: databaseName }: DatabaseView,
  { voting: workingVoters, leader }: Tally,
): readonly WriteRequirement[] {
  const isUnelectable = (name: string) => replicas.some((one) => one.node === name && one.passedOver !== undefined);
  const electableVoters = workingVoters.filter((node) => node === leader || !isUnelectable(node));
  if (electableVoters.length === workingVoters.length) return [];
  return [
    {
      cause: 'no-successor',
      why: `No voter of ${databaseName} can become its ${traits.words.leader}`,
      nodes: electableVoters,
      minSurvivors: 1,
    },
  ];
}

/**
 * Returns the requirements of a database without elections: a standby must take over automatically if the primary is
 * lost, and enough standbys must be left to confirm synchronous commits.
 */
function promotionRequirements(database: DatabaseView, { leader }: Tally): readonly WriteRequirement[] {
  if (leader === null) return [];
  const { promotedBy: failoverManager, short: databaseName, successorsNeeded = 1 } = database;
  const phrases = getRolePhrases(database);
  const commitRequirements = confirmationRequirements(database, leader);
  if (failoverManager === undefined)
    return [
      {
        cause: 'by-hand',
        why: `${phrases.formatActiveNodes([leader])} · promotion by hand`,
        ...unsatisfiable,
        appliesOnlyIfLost: [leader],
      },
      ...commitRequirements,
    ];
  // After a failover, the promoted standby no longer confirms commits, so one more is needed.
  const commitRequirementsAfterFailover = commitRequirements.map((requirement) => ({
    ...requirement,
    minSurvivors: requirement.minSurvivors + 1,
    appliesOnlyIfLost: [leader],
  }));
  return [
    {
      cause: 'no-successor',
      why:
        successorsNeeded > 1
          ? `${failoverManager} needs ${phrases.formatBackupCount(successorsNeeded)} of ${databaseName} to promote one`
          : `No ${phrases.backupNoun} of ${databaseName} can take over`,
      nodes: listFailoverReadyNodes(database),
      minSurvivors: successorsNeeded,
      appliesOnlyIfLost: [leader],
    },
    ...unfitSuccessorRequirements(database, leader),
    ...commitRequirements,
    ...commitRequirementsAfterFailover,
  ];
}

/**
 * With synchronous replication, requires that enough standbys survive to confirm each commit. If the database names the
 * standbys that may confirm, those count that the primary can reach. Otherwise every replicating standby counts.
 */
function confirmationRequirements(database: DatabaseView, leader: string): readonly WriteRequirement[] {
  const { count: confirmationsNeeded = 0, among: confirmingNodes } = database.needsFollowers ?? {};
  if (confirmationsNeeded === 0) return [];
  const primary = database.replicas.find(({ node }) => node === leader);
  return [
    {
      cause: 'unconfirmed',
      why: `Commits wait for ${getRolePhrases(database).formatBackupCount(confirmationsNeeded)}`,
      nodes:
        confirmingNodes?.filter((node) => !isCutFrom(primary, node)) ??
        listReplicatingStandbys(database).map(({ node }) => node),
      minSurvivors: confirmationsNeeded,
    },
  ];
}

/**
 * Returns an uncertain requirement for each unfit replica that the failover manager could promote. The manager may
 * predict its choices, e.g. node-2 if node-1 is lost, and node-3 if both are. An unfit node-4 is then only a risk once
 * all three are lost, because only then is the manager's choice unknown.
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
    // A manager that only promotes in-sync replicas skips the others. It can still promote an in-sync replica that is
    // unfit because it refuses clients.
    const isSkippedByManager = database.promotesInSync === true && !listReplicatingStandbys(database).includes(replica);
    if (why === null || isSkippedByManager) return [];
    const sentence = `${database.promotedBy} could promote ${replica.node}, but ${why}`;
    return [
      {
        cause: 'bad-successor',
        why: sentence,
        isUncertain: true,
        ...unsatisfiable,
        appliesOnlyIfLost: leaderAndSuccessors,
        appliesUnlessLost: replica.node,
      },
    ];
  });
}

/** Returns the node that the manager predicts it would promote if exactly these nodes were lost. */
function findPredictedSuccessor({ predictions = [] }: DatabaseView, lostNodes: readonly string[]): string | undefined {
  const prediction = predictions.find(
    ({ without: assumedLost }) =>
      assumedLost.length === lostNodes.length && lostNodes.every((node) => assumedLost.includes(node)),
  );
  const successor = prediction?.active;
  return successor === undefined || lostNodes.includes(successor) ? undefined : successor;
}

/**
 * Turns the manager's own failover predictions into requirements. A prediction says what happens without some nodes. It
 * yields a requirement if the failover would fail, or if the successor is unfit or not known to be in sync. So
 * predictions can only lower the margin, never raise it: the manager does not know whether the replica that it chooses
 * has all writes.
 */
function predictionRequirements(database: DatabaseView, { leader }: Tally): readonly WriteRequirement[] {
  return (database.predictions ?? []).flatMap((prediction): readonly WriteRequirement[] => {
    const { without: lostNodes, fails: failureReason, active: successor } = prediction;
    if (failureReason !== undefined)
      return [{ cause: 'predicted', why: failureReason, ...unsatisfiable, appliesOnlyIfLost: lostNodes }];
    if (successor === undefined || successor === leader || lostNodes.includes(successor)) return [];
    const successorReplica = database.replicas.find(({ node }) => node === successor);
    const isInSync = successorReplica !== undefined && listReplicatingStandbys(database).includes(successorReplica);
    const unfitReason = successorReplica === undefined ? null : explainUnfitCandidate(successorReplica, database);
    const why = unfitReason ?? (isInSync ? null : `${successor} is not known to be in sync`);
    if (why === null) return [];
    const sentence = `${database.promotedBy ?? 'The manager'} would promote ${successor}, but ${why}`;
    return [
      {
        cause: 'bad-successor',
        why: sentence,
        ...unsatisfiable,
        appliesOnlyIfLost: lostNodes,
        appliesUnlessLost: successor,
      },
    ];
  });
}
