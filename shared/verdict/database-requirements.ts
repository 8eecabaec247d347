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
 * Lists the conditions on a database's own replicas under which it stays writable, given that it has a leader or can
 * elect one. Each says how many nodes of a set must survive. `can-write.ts` adds the conditions on the rest of the lab.
 */
export function listDatabaseRequirements(database: DatabaseView, tally: Tally): readonly WriteRequirement[] {
  const refusal = database.replicas.find(({ node }) => node === tally.leader)?.refusesClients;
  const outage = database.outage?.why ?? (database.traits.forwardsWrites === true ? undefined : refusal);
  const requirements: readonly WriteRequirement[] = [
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
  return { cause: 'no-quorum', why, among: voting, count: needed };
}

const plainQuorumRequirement = (database: DatabaseView, tally: Tally): WriteRequirement => ({
  ...quorumRequirement(database.short, tally),
  ...(mayRegroup(database, tally) ? { maybe: true } : {}),
});

/**
 * Returns the requirements that arise from voters that refuse clients. If any server can serve writes, one that accepts
 * clients must survive. Otherwise losing the leader is a risk, because such a voter could be elected.
 */
function electionRequirements(
  { replicas, traits, short, outage }: DatabaseView,
  { voting, leader }: Tally,
): readonly WriteRequirement[] {
  const anyServes = traits.leaderless === true || traits.forwardsWrites === true;
  const refusing = replicas.flatMap(({ node, refusesClients: why }) =>
    why === undefined || (node === leader && !anyServes) || !voting.includes(node) ? [] : [{ node, why }],
  );
  if (anyServes && refusing.length > 0) {
    // The outage already gives the reason, which each node would only repeat.
    if (outage !== undefined) return [];
    const among = voting.filter((node) => !refusing.some((one) => one.node === node));
    return [{ cause: 'outage', why: refusing.map(({ why }) => why).join('; '), among, count: 1 }];
  }
  if (leader === null) return [];
  return refusing.map(({ node, why }) => ({
    cause: 'bad-successor',
    why: `${node} could become the ${traits.words.leader} of ${short}, but ${why}`,
    maybe: true,
    ...unsatisfiable,
    when: [leader],
    unless: node,
  }));
}

/** Requires that a voter survives that can become the leader. One that is `passedOver` votes, but cannot be elected. */
function candidateRequirements(
  { replicas, traits, short }: DatabaseView,
  { voting, leader }: Tally,
): readonly WriteRequirement[] {
  const isPassedOver = (name: string) => replicas.some((one) => one.node === name && one.passedOver !== undefined);
  const among = voting.filter((node) => node === leader || !isPassedOver(node));
  if (among.length === voting.length) return [];
  return [
    { cause: 'no-successor', why: `No voter of ${short} can become its ${traits.words.leader}`, among, count: 1 },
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
  const when = [leader];
  const primary = database.replicas.find(({ node }) => node === leader);
  const confirmationRequirement = (count: number): WriteRequirement => ({
    cause: 'unconfirmed',
    why: `Commits wait for ${phrases.backups(needsFollowers?.count ?? 0)}`,
    among:
      needsFollowers?.among?.filter((node) => !isCutFrom(primary, node)) ??
      listReplicatingBackups(database).map(({ node }) => node),
    count,
  });
  const count = needsFollowers?.count ?? 0;
  const commits = count === 0 ? [] : [confirmationRequirement(count)];
  if (promotedBy === undefined)
    return [
      { cause: 'by-hand', why: `${phrases.areActive(when)} · promotion by hand`, ...unsatisfiable, when },
      ...commits,
    ];
  return [
    {
      cause: 'no-successor',
      why:
        successors > 1
          ? `${promotedBy} needs ${phrases.backups(successors)} of ${short} to promote one`
          : `No ${phrases.backup} of ${short} can take over`,
      among: listFailoverReadyNodes(database),
      count: successors,
      when,
    },
    ...unfitSuccessorRequirements(database, leader),
    // After a failover, the promoted standby no longer confirms commits, so one more is needed.
    ...(count === 0 ? [] : [...commits, { ...confirmationRequirement(count + 1), when }]),
  ];
}

/**
 * Returns a risk for each unfit replica that the failover manager could promote. Once its predicted successors are
 * lost, too, it may choose any replica.
 */
function unfitSuccessorRequirements(database: DatabaseView, leader: string): readonly WriteRequirement[] {
  const when = [leader];
  for (
    let next = findPredictedSuccessor(database, when);
    next !== undefined;
    next = findPredictedSuccessor(database, when)
  )
    when.push(next);
  return listPromotableReplicas(database).flatMap((replica): readonly WriteRequirement[] => {
    const why = when.includes(replica.node) ? null : explainUnfitCandidate(replica, database);
    // A manager that checks replication skips a replica that is out of sync, but does not notice one that refuses
    // clients.
    const isNoticed = database.promotesInSync === true && !listReplicatingBackups(database).includes(replica);
    if (why === null || isNoticed) return [];
    const sentence = `${database.promotedBy} could promote ${replica.node}, but ${why}`;
    return [{ cause: 'bad-successor', why: sentence, maybe: true, ...unsatisfiable, when, unless: replica.node }];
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
  return (database.predictions ?? []).flatMap(({ without: when, fails, active }): readonly WriteRequirement[] => {
    if (fails !== undefined) return [{ cause: 'predicted', why: fails, ...unsatisfiable, when }];
    if (active === undefined || active === leader || when.includes(active)) return [];
    const chosen = database.replicas.find(({ node }) => node === active);
    const isInSync = chosen !== undefined && listReplicatingBackups(database).includes(chosen);
    const why =
      (chosen && explainUnfitCandidate(chosen, database)) ?? (isInSync ? null : `${active} is not known to be in sync`);
    if (why === null) return [];
    const sentence = `${database.promotedBy ?? 'The manager'} would promote ${active}, but ${why}`;
    return [{ cause: 'bad-successor', why: sentence, ...unsatisfiable, when, unless: active }];
  });
}
