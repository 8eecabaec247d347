import { followers, inSync, promotable, whyUnfit } from './activity.ts';
import { copyWords } from './copy-words.ts';
import { linkedVoteNeeds, mayRegroup, reachNeeds } from './link-needs.ts';
import { isCutFrom, type DatabaseView } from '../model/database.ts';
import type { Tally } from '../model/quorum.ts';
import { impossible, type Need } from './needs.ts';
import { plural } from '../text/sentences.ts';

/**
 * What a database needs of its own copies, as long as it has a leader or can elect one. `can-write.ts` adds the rest of
 * the lab.
 */
export function databaseNeeds(database: DatabaseView, tally: Tally): readonly Need[] {
  const refusal = database.replicas.find(({ node }) => node === tally.leader)?.refusesClients;
  const outage = database.outage?.why ?? (database.traits.forwardsWrites === true ? undefined : refusal);
  const needs: readonly Need[] = [
    ...(tally.votes ? (linkedVoteNeeds(database, tally) ?? [plainVoteNeed(database, tally)]) : []),
    ...(outage === undefined ? [] : [{ cause: 'outage', why: outage, ...impossible } as const]),
    ...(tally.votes
      ? [...electionNeeds(database, tally), ...candidateNeeds(database, tally)]
      : promotionNeeds(database, tally)),
    ...reachNeeds(database, tally),
    ...predictedNeeds(database, tally),
  ];
  return needs.map((need) => ({ ...need, database: database.id }));
}

/** The votes of a quorum. */
export function voteNeed(short: string, { voting, needed, voters }: Pick<Tally, 'voting' | 'needed' | 'voters'>): Need {
  const why = `${short} needs ${needed} of ${voters} ${plural(voters, 'vote', 'votes')}`;
  return { cause: 'no-quorum', why, among: voting, count: needed };
}

const plainVoteNeed = (database: DatabaseView, tally: Tally): Need => ({
  ...voteNeed(database.short, tally),
  ...(mayRegroup(database, tally) ? { maybe: true } : {}),
});

/** Any voter can be elected, also one that clients cannot use. */
function electionNeeds({ replicas, traits, short, outage }: DatabaseView, { voting, leader }: Tally): readonly Need[] {
  const anyServes = traits.leaderless === true || traits.forwardsWrites === true;
  const refusing = replicas.flatMap(({ node, refusesClients: why }) =>
    why === undefined || (node === leader && !anyServes) || !voting.includes(node) ? [] : [{ node, why }],
  );
  if (anyServes && refusing.length > 0) {
    // The outage gives the reason, which each node would repeat.
    if (outage !== undefined) return [];
    const among = voting.filter((node) => !refusing.some((one) => one.node === node));
    return [{ cause: 'outage', why: refusing.map(({ why }) => why).join('; '), among, count: 1 }];
  }
  if (leader === null) return [];
  return refusing.map(({ node, why }) => ({
    cause: 'bad-successor',
    why: `${node} could become the ${traits.words.leader} of ${short}, but ${why}`,
    maybe: true,
    ...impossible,
    when: [leader],
    unless: node,
  }));
}

/** A voter that is passed over helps to elect a leader, but cannot become one. */
function candidateNeeds({ replicas, traits, short }: DatabaseView, { voting, leader }: Tally): readonly Need[] {
  const isPassedOver = (name: string) => replicas.some((one) => one.node === name && one.passedOver !== undefined);
  const among = voting.filter((node) => node === leader || !isPassedOver(node));
  if (among.length === voting.length) return [];
  return [
    { cause: 'no-successor', why: `No voter of ${short} can become its ${traits.words.leader}`, among, count: 1 },
  ];
}

function promotionNeeds(database: DatabaseView, { leader }: Tally): readonly Need[] {
  if (leader === null) return [];
  const { promotedBy, short, needsFollowers, successorsNeeded: successors = 1 } = database;
  const words = copyWords(database);
  const when = [leader];
  const own = database.replicas.find(({ node }) => node === leader);
  const confirming = (count: number): Need => ({
    cause: 'unconfirmed',
    why: `Commits wait for ${words.backups(needsFollowers?.count ?? 0)}`,
    among: needsFollowers?.among?.filter((node) => !isCutFrom(own, node)) ?? inSync(database).map(({ node }) => node),
    count,
  });
  const count = needsFollowers?.count ?? 0;
  const commits = count === 0 ? [] : [confirming(count)];
  if (promotedBy === undefined)
    return [{ cause: 'by-hand', why: `${words.areActive(when)} · promotion by hand`, ...impossible, when }, ...commits];
  return [
    {
      cause: 'no-successor',
      why:
        successors > 1
          ? `${promotedBy} needs ${words.backups(successors)} of ${short} to promote one`
          : `No ${words.backup} of ${short} can take over`,
      among: followers(database),
      count: successors,
      when,
    },
    ...blindChoiceNeeds(database, leader),
    // The one that is promoted no longer confirms.
    ...(count === 0 ? [] : [...commits, { ...confirming(count + 1), when }]),
  ];
}

/** Where the manager has not said which copy it would promote, it can be any, and it may prefer one that is unfit. */
function blindChoiceNeeds(database: DatabaseView, leader: string): readonly Need[] {
  const when = [leader];
  for (let next = successorOf(database, when); next !== undefined; next = successorOf(database, when)) when.push(next);
  return promotable(database).flatMap((replica): readonly Need[] => {
    const why = when.includes(replica.node) ? null : whyUnfit(replica, database);
    // A manager that checks the replication still does not try to log in as a client.
    const isNoticed = database.promotesInSync === true && !inSync(database).includes(replica);
    if (why === null || isNoticed) return [];
    const sentence = `${database.promotedBy} could promote ${replica.node}, but ${why}`;
    return [{ cause: 'bad-successor', why: sentence, maybe: true, ...impossible, when, unless: replica.node }];
  });
}

/** The node that the manager says it would promote without exactly these. */
function successorOf({ predictions = [] }: DatabaseView, lost: readonly string[]): string | undefined {
  const { active } =
    predictions.find(({ without }) => without.length === lost.length && lost.every((node) => without.includes(node))) ??
    {};
  return active === undefined || lost.includes(active) ? undefined : active;
}

/**
 * A prediction can only take a promise away: the manager does not know whether the copy of its choice has all writes.
 */
function predictedNeeds(database: DatabaseView, { leader }: Tally): readonly Need[] {
  return (database.predictions ?? []).flatMap(({ without: when, fails, active }): readonly Need[] => {
    if (fails !== undefined) return [{ cause: 'predicted', why: fails, ...impossible, when }];
    if (active === undefined || active === leader || when.includes(active)) return [];
    const chosen = database.replicas.find(({ node }) => node === active);
    const isInSync = chosen !== undefined && inSync(database).includes(chosen);
    const why = (chosen && whyUnfit(chosen, database)) ?? (isInSync ? null : `${active} is not known to be in sync`);
    if (why === null) return [];
    const sentence = `${database.promotedBy ?? 'The manager'} would promote ${active}, but ${why}`;
    return [{ cause: 'bad-successor', why: sentence, ...impossible, when, unless: active }];
  });
}
