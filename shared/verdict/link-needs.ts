import { followers } from './activity.ts';
import { copyWords } from './copy-words.ts';
import { largestLeft, type Group } from './groups.ts';
import { hasVotes, isCutFrom, type DatabaseView, type Replica } from '../model/database.ts';
import type { Tally } from '../model/quorum.ts';
import type { Need, Obstacle } from './needs.ts';
import { listed, plural } from '../text/sentences.ts';

/** The voters that work, also those that only a cut link keeps from the leader: they can vote for the next one. */
function ableVoters({ replicas }: DatabaseView, { members, voting, leader }: Tally): readonly Replica[] {
  const works = ({ node, answers, votes, cut, impaired }: Replica) =>
    members.includes(node) && answers && votes === true && cut !== true && impaired === undefined;
  const isKeptOut = (one: Replica) => (leader === null ? one.cutFrom !== undefined : isCutFrom(one, leader));
  return replicas.filter((one) => voting.includes(one.node) || (works(one) && isKeptOut(one)));
}

function groupAround(centre: Replica, voters: readonly Replica[], without: readonly string[] = []): Group {
  const nodes = voters.map(({ node }) => node).filter((node) => !isCutFrom(centre, node) && !without.includes(node));
  return { centre: centre.node, nodes };
}

/** Whether the next leader depends on the links. Without a majority now, there is nothing to lose. */
const dependsOnLinks = ({ replicas, traits }: DatabaseView, { state }: Tally): boolean =>
  (state === 'quorum' || state === 'no-leader') &&
  traits.needsAllLinks !== true &&
  replicas.some(({ cutFrom, farFrom }) => cutFrom !== undefined || farFrom !== undefined);

/**
 * The votes of a quorum whose links have faults: a leader has to reach a majority directly. Null if counting is enough.
 */
export function linkedVoteNeeds(database: DatabaseView, tally: Tally): readonly Need[] | null {
  if (!dependsOnLinks(database, tally)) return null;
  const { leader, voting, needed, voters } = tally;
  const able = ableVoters(database, tally);
  const votes = { cause: 'no-quorum', among: able.map(({ node }) => node), count: needed } as const;
  // One that the leader does not reach misses its writes, and gets no vote from those that have them.
  const electable = able.filter(({ node }) => voting.includes(node));
  return [
    {
      ...votes,
      why: `${database.short} needs ${needed} of ${voters} voters that reach their leader`,
      groups: able.map((one) => groupAround(one, able)),
    },
    {
      ...votes,
      why: `With these links, the voters of ${database.short} may not be able to elect a leader`,
      maybe: true,
      groups: electable.map((one) => groupAround(one, able, one.node === leader ? [] : one.farFrom)),
    },
  ];
}

/** The voters that are left together without these nodes. */
export function votersLeft(database: DatabaseView, tally: Tally, lost: readonly string[]): readonly string[] {
  if (!dependsOnLinks(database, tally)) return tally.voting.filter((node) => !lost.includes(node));
  const able = ableVoters(database, tally);
  const groups = able.map((one) => groupAround(one, able));
  return largestLeft(groups, lost);
}

/**
 * Whether the leader is among these nodes, or has no majority without them. Where links are cut, another voter can
 * still have one.
 */
export const losesLeader = ({ leader, votes, voting, needed }: Tally, lost: readonly string[]): boolean =>
  leader !== null &&
  (lost.includes(leader) || (votes && voting.filter((node) => !lost.includes(node)).length < needed));

/**
 * Whether a member that cut links keep out of the group could take the place of a lost one. The product decides that.
 */
export function mayRegroup({ traits, replicas }: DatabaseView, { state, members, voting }: Tally): boolean {
  if (traits.needsAllLinks !== true || state === 'lost') return false;
  const out = replicas.filter(({ node, answers }) => answers && members.includes(node) && !voting.includes(node));
  return out.some((one) => one.cutFrom !== undefined && voting.some((node) => !isCutFrom(one, node)));
}

/** Why only some clients reach a server, or none, e.g. `No other node reaches the primary, node-1`. */
export function reachWords(database: DatabaseView, { node, reachedBy = [] }: Replica): string {
  const role = hasVotes(database) ? `the ${database.traits.words.leader}` : copyWords(database).theActive;
  return `${whoReaches(reachedBy)} ${role}, ${node}`;
}

const whoReaches = (nodes: readonly string[]) =>
  nodes.length === 0 ? 'No other node reaches' : `Only ${listed(nodes)} ${plural(nodes.length, 'reaches', 'reach')}`;

/**
 * Clients run on the nodes of the lab. One that is left has to reach the server that takes the writes, now and after a
 * failover.
 */
export function reachNeeds(database: DatabaseView, tally: Tally): readonly Need[] {
  const { replicas, traits, short } = database;
  const { leader, voting, votes } = tally;
  if (replicas.every(({ reachedBy }) => reachedBy === undefined)) return [];
  if (traits.forwardsWrites === true || traits.leaderless === true) {
    const among = replicas.filter((one) => voting.includes(one.node) && one.reachedBy?.length !== 0);
    const why = `No other node reaches a server of ${short}`;
    return among.length === voting.length
      ? []
      : [{ cause: 'outage', why, among: among.map(({ node }) => node), count: 1 }];
  }
  const own = replicas.find(({ node }) => node === leader);
  if (own === undefined) return [];
  const heirs = votes ? voting : database.promotedBy === undefined ? [] : followers(database);
  const up = replicas.filter(({ answers, cut }) => answers && cut !== true);
  // A voter is elected by nodes that it can talk to, so only a cut of the clients' port alone can hide it from them. A
  // manager has ports of its own.
  const isHidden = (one: Replica) =>
    up.some(
      ({ node }) => node !== one.node && one.reachedBy?.includes(node) === false && !(votes && isCutFrom(one, node)),
    );
  const hidden = replicas.filter((one) => one !== own && heirs.includes(one.node) && isHidden(one));
  const badSuccessor = ({ node, reachedBy = [] }: Replica): Obstacle => ({
    cause: 'bad-successor',
    why: `${whoReaches(reachedBy)} ${node}, which could take over ${short}`,
    maybe: true,
  });
  return [
    ...(own.reachedBy === undefined || (own.reachedBy.length === 0 && database.outage !== undefined)
      ? []
      : [
          {
            cause: 'outage',
            why: reachWords(database, own),
            among: own.reachedBy,
            count: 1,
            unless: own.node,
          } as const,
        ]),
    ...hidden.map((one) => ({
      ...badSuccessor(one),
      among: one.reachedBy ?? [],
      count: 1,
      when: [own.node],
      unless: one.node,
    })),
    // A leader that lacks some voters can also lose its majority, and be replaced while it runs.
    ...hidden.slice(0, votes && voting.length < tally.voters ? 1 : 0).map((one): Need => ({
      ...badSuccessor(one),
      among: voting.filter((node) => node !== own.node),
      count: Math.max(1, tally.needed - 1),
      unless: own.node,
    })),
  ];
}
