import { followingOf } from '../../../shared/verdict/activity.ts';
import { hasVotes, type DatabaseView, type Replica } from '../../../shared/model/database.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { labWords } from '../words.ts';

const words = labWords.beliefs;

/** The leader of a database according to one node: a cell of the table "Leader according to each node". */
export interface Belief {
  readonly node: string;
  /**
   * `answers`: it responds. `asking`: it has not responded yet. `silent`: it did not respond in time. `gone`: its node
   * or server has ended. `none`: it has no replica.
   */
  readonly state: 'answers' | 'asking' | 'silent' | 'gone' | 'none';
  /**
   * `itself`, `nobody`, or a node; in a database without a leader, whether it is in the group. Null if it does not
   * respond, or is a replica without a vote that does not know the leader.
   */
  readonly names: string | null;
  /** The node that leads according to it, also if that is its own. Null if it names none. */
  readonly leader: string | null;
  readonly term: number | null;
  /** Whether it asks for votes in this term. */
  readonly asks: boolean;
  readonly observedAt: number | null;
  /** Whether it disagrees with the leader. Without a leader, all replicas with a vote count as disagreeing. */
  readonly disagrees: boolean;
}

const holds = (replica: Replica): boolean => !['none', 'spare', 'joining'].includes(replica.kind);
const answering = (replica: Replica): boolean =>
  holds(replica) && !['unknown', 'gone', 'stopped', 'frozen'].includes(replica.kind) && replica.answers;

function believed(replica: Replica): string {
  if (replica.leads === true || replica.kind === 'leader') return replica.node;
  return replica.leader ?? '';
}

/** The replica that says it leads. Of several, the one with the highest term. Null if there is none. */
function claimant(database: DatabaseView): Replica | null {
  return database.replicas
    .filter((replica) => answering(replica) && believed(replica) === replica.node)
    .reduce<Replica | null>(
      (best, next) => (best !== null && (best.term ?? 0) >= (next.term ?? 0) ? best : next),
      null,
    );
}

function silence(replica: Replica): Belief['state'] {
  if (replica.asking === true) return 'asking';
  if (replica.kind === 'gone' || replica.kind === 'stopped') return 'gone';
  return holds(replica) ? 'silent' : 'none';
}

function nameOf(named: string, replica: Replica): string | null {
  if (named === '') return replica.votes === false ? null : words.nobody;
  return named === replica.node ? words.itself : named;
}

/** Where nobody leads, a server only knows whether it belongs to the group. */
function inGroup(replica: Replica): Belief {
  const { node, kind, term, observedAt } = replica;
  const cell = { node, observedAt, asks: false, leader: null };
  if (!answering(replica)) return { ...cell, state: silence(replica), names: null, term: null, disagrees: false };
  const disagrees = kind === 'candidate';
  const names = replica.votes === false ? null : disagrees ? words.outside : words.inside;
  return { ...cell, state: 'answers', names, term, disagrees };
}

/** One cell for each replica, in the same order. */
export function beliefs(database: DatabaseView): readonly Belief[] {
  if (database.traits.leaderless === true) return database.replicas.map(inGroup);
  const votes = hasVotes(database);
  const { leaders, leader: quorumLeader } = quorumOf(database);
  // Terms do not always decide, e.g. between the coordinators on both sides of a cut. Then the reachable one counts.
  const leader =
    database.replicas.find((replica) => replica.node === quorumLeader && answering(replica)) ?? claimant(database);
  return database.replicas.map((replica) => {
    const answers = answering(replica);
    const names = believed(replica);
    const wrong = !votes
      ? followingOf(replica, database)?.state === 'outOfSync' || (leaders.length > 1 && leaders.includes(replica.node))
      : leader === null
        ? votes && replica.votes !== false
        : names !== ''
          ? names !== leader.node
          : votes && replica.votes !== false;
    return {
      node: replica.node,
      state: answers ? 'answers' : silence(replica),
      names: answers ? nameOf(names, replica) : null,
      leader: answers && names !== '' ? names : null,
      term: answers ? replica.term : null,
      asks: answers && replica.kind === 'candidate',
      observedAt: replica.observedAt,
      disagrees: answers && wrong,
    };
  });
}

const inTerm = (term: number | null): string => (term === null ? '' : words.inTerm(term));

/** The same for databases without votes. */
function explainActivity(database: DatabaseView): string | null {
  const { state, leaders } = quorumOf(database);
  if (state === 'split') return labWords.sync.split(leaders);
  const outOfSync = database.replicas.flatMap((replica) => {
    const following = followingOf(replica, database);
    return following?.state === 'outOfSync' ? [labWords.sync.nodeAstray(replica.node, following.why)] : [];
  });
  const [cut] = leaders;
  const problem = cut === undefined ? labWords.sync.noneActive(database.short) : labWords.sync.unreached(cut);
  const sentences = [...(state === 'no-leader' ? [problem] : []), ...outOfSync];
  return sentences.length === 0 ? null : sentences.join(' ');
}

function explainGroup(database: DatabaseView, outside: readonly string[]): string {
  const { voting, needed } = quorumOf(database);
  const others = outside.length === 0 ? [] : [words.areOutside(outside)];
  return [...others, words.group(database.short, voting.length, needed)].join(' ');
}

/** Explains why the replicas of a database disagree. Null if they agree, or some have not responded yet. */
export function explain(database: DatabaseView): string | null {
  const cells = beliefs(database).filter((cell) => cell.state !== 'none');
  const responding = cells.filter((cell) => cell.state === 'answers');
  const disagreeing = responding.filter((cell) => cell.disagrees);
  if (cells.some((cell) => cell.state === 'asking')) return null;
  if (responding.length === 0) return cells.length === 0 ? null : words.nobodyAnswers(database.short);
  if (!hasVotes(database)) return explainActivity(database);
  if (database.traits.leaderless === true) return explainGroup(database, nodesOf(disagreeing));
  if (disagreeing.length === 0) return null;
  const claims = responding.filter((cell) => cell.leader === cell.node);
  const winner = claims.find((cell) => !cell.disagrees);
  if (winner !== undefined) return behind(disagreeing, claims, winner);
  const asking = responding.filter((cell) => cell.asks);
  const stale = responding.filter((cell) => cell.leader !== null && cell.leader !== cell.node);
  const whom = stale[0]?.leader ?? null;
  const sentences: string[] = [];
  if (whom !== null) {
    const silent = cells.some((cell) => cell.node === whom && cell.state !== 'answers');
    const who = stale.filter((cell) => cell.leader === whom).map((cell) => cell.node);
    sentences.push(words.stillNames(who, whom, silent));
  }
  if (asking.length > 0) {
    const top = Math.max(...asking.map((cell) => cell.term ?? 0));
    sentences.push(words.ask(nodesOf(asking), top));
  }
  const { needed } = quorumOf(database);
  sentences.push(responding.length < needed ? words.tooFew(responding.length, needed) : words.higherWins);
  return sentences.join(' ');
}

const nodesOf = (cells: readonly Belief[]): readonly string[] => cells.map((cell) => cell.node);

function behind(disagreeing: readonly Belief[], claims: readonly Belief[], winner: Belief): string {
  const term = inTerm(winner.term);
  if (claims.length > 1) return words.claims(nodesOf(claims), `${winner.node}${term}`);
  const first = disagreeing[0];
  const whom = first === undefined || first.leader === null ? null : `${first.names}${inTerm(first.term)}`;
  return words.behind(nodesOf(disagreeing), whom, words.leads(winner.node, term));
}
