import { hasElections } from '../../../../../shared/model/replication.ts';
import type { Replica } from '../../../../../shared/public/index.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import type { ViewValue } from '../find-in-view.ts';
import {
  formatCountOrNone,
  getOwningDatabase,
  describeDatabaseName,
  getRoleNouns,
  describeFieldOwner,
  type DatabaseInFacts,
} from './subjects.ts';

/**
 * Describes the observed value of a field, for the message of a walkthrough check that is not met yet.
 * @param still `still ` if the check waits for this value to go away, otherwise empty
 */
export type FieldDescriber = (observed: ViewValue, still: string) => string;

/** The value of `still` for a sentence without that word. */
const withoutStill = '';

/**
 * Returns the replica that a field belongs to. `itemsOnPath` are the list items along its path: a database, then a
 * replica.
 */
const getReplica = ({ itemsOnPath }: ViewValue) => itemsOnPath[1] as unknown as Replica;

/**
 * The describers for the fields below `databases` that need a better sentence than their name and value, by field path.
 * For example, an unmet check on `databases.quorum.leader` yields `node-1 still leads OVN NB`. `describeFieldOwner`
 * names the database or server that has the field.
 */
export const databaseFieldDescribers: Readonly<Record<string, FieldDescriber>> = {
  'databases.electionTimer': (observed) => {
    const timer = observed.value === null ? 'not known yet' : `${String(observed.value)} ms`;
    return `the election timer of ${describeFieldOwner(observed)} is ${timer}`;
  },
  'databases.quorum.state': (observed, still) => describeQuorumState(getOwningDatabase(observed), still),
  'databases.quorum.leader': (observed, still) => {
    const database = getOwningDatabase(observed);
    const { leader } = database.quorum;
    return leader === null ? describeQuorumState(database, withoutStill) : describeLeader(leader, database, still);
  },
  'databases.quorum.voters': (observed) =>
    `${describeFieldOwner(observed)} has ${formatCountOrNone(observed.value, 'voter')}`,
  'databases.quorum.needed': (observed) =>
    `${describeFieldOwner(observed)} needs ${formatCountOrNone(observed.value, 'vote')}`,
  'databases.quorum.answering': (observed) => describeResponding(getOwningDatabase(observed)),
  'databases.quorum.canLose': (observed) => {
    const predicate =
      observed.value === 0 ? 'cannot lose a node' : `can lose ${formatCountOrNone(observed.value, 'node')}`;
    return `${describeFieldOwner(observed)} ${predicate}`;
  },
  'databases.quorum.term': describeTerm,
  'databases.replicas.term': describeTerm,
  'databases.replicas.kind': (observed, still) => describeReplicaKind(observed, still),
  'databases.replicas.leads': (observed, still) => {
    const { node } = getReplica(observed);
    const database = getOwningDatabase(observed);
    if (observed.value === true) return describeLeader(node, database, still);
    return hasElections(database)
      ? `${node} does not lead ${describeDatabaseName(database)}`
      : describeReplicaKind(observed, withoutStill);
  },
  'databases.replicas.leader': (observed, still) => {
    if (getReplica(observed).leads === true) return describeReplicaKind(observed, withoutStill);
    const verb = hasElections(getOwningDatabase(observed)) ? 'follows' : 'replicates from';
    const predicate = observed.value === null ? `${verb} no node` : `${still}${verb} ${String(observed.value)}`;
    return `${describeFieldOwner(observed)} ${predicate}`;
  },
  'databases.replicas.sync.node': standbyDescriber((observed, still) =>
    observed.value === null
      ? 'replicates from no node of this lab'
      : `${still}replicates from ${String(observed.value)}`,
  ),
  'databases.replicas.sync.connected': standbyDescriber((observed, still) => {
    const { node: sourceNode, from: sourceAddress = '' } = getReplica(observed).sync ?? {};
    if (observed.value === null) return 'has not shown its connection yet';
    return `is ${observed.value === true ? still : 'not '}connected to ${sourceNode ?? sourceAddress}`;
  }),
  'databases.replicas.sync.behind': standbyDescriber(lagDescriber('row')),
  'databases.replicas.sync.lag.bytes': standbyDescriber(lagDescriber('byte')),
};

/** Describes a server's Raft term, or the product's equivalent such as a timeline. */
function describeTerm(observed: ViewValue): string {
  const { words } = getOwningDatabase(observed).traits;
  if (observed.value === null) return `${describeFieldOwner(observed)} has no ${words.term}`;
  return `${describeFieldOwner(observed)} is ${words.inTerm} ${String(observed.value)}`;
}

/**
 * Builds the describer of a standby's field. A server that is not a standby is described by its role instead.
 * @param describePredicate returns what follows the name of the server
 */
function standbyDescriber(describePredicate: FieldDescriber): FieldDescriber {
  return (observed, still) =>
    getReplica(observed).sync === undefined
      ? describeReplicaKind(observed, withoutStill)
      : `${describeFieldOwner(observed)} ${describePredicate(observed, still)}`;
}

/** Builds the describer of a standby's lag, e.g. `is 3 rows behind`. */
function lagDescriber(unit: string): FieldDescriber {
  return ({ value }) => {
    if (value === null) return 'has no known lag';
    return value === 0 ? 'is not behind' : `is ${formatCountOrNone(value, unit)} behind`;
  };
}

/** Says that a node leads, in the product's terms, e.g. `node-1 leads OVN NB` or `node-1 is the primary`. */
function describeLeader(node: string, database: DatabaseInFacts, still: string): string {
  const name = describeDatabaseName(database);
  if (hasElections(database)) return `${node} ${still}leads ${name}`;
  const { leader, leaders } = database.traits.words;
  // If the product defines a plural (`leaders`), its word for the leader is a noun, such as `primary`. Otherwise the
  // word is an adjective, such as `active`, and `getRoleNouns` supplies a noun for it.
  if (leaders !== undefined) return `${node} is ${still}the ${leader}`;
  return `${node} ${still}has the ${getRoleNouns(database).leaderNoun} of ${name}`;
}

/** Counts the responding servers, e.g. `2 of 3 voters of OVN NB respond`. */
function describeResponding(database: DatabaseInFacts): string {
  const { votes: usesVotes, voters, members, answering: respondingCount } = database.quorum;
  const total = usesVotes ? formatCountOrNone(voters, 'voter') : formatCountOrNone(members.length, 'server');
  return `${respondingCount} of ${total} of ${describeDatabaseName(database)} ${plural(respondingCount, 'responds', 'respond')}`;
}

/** Says whether a database has a quorum or a leader, e.g. `OVN NB still has no quorum: …`. */
function describeQuorumState(database: DatabaseInFacts, still: string): string {
  const { state, votes: usesVotes, leader, leaders, answering: respondingCount, voters, needed } = database.quorum;
  const name = describeDatabaseName(database);
  const { leaderNoun, leaderNounPlural: leadersNoun } = getRoleNouns(database);
  const respondingPhrase = `${respondingCount} of ${formatCountOrNone(voters, 'voter')} ${plural(respondingCount, 'responds', 'respond')}`;
  switch (state) {
    case 'quorum':
      return usesVotes
        ? `${name} ${still}has quorum: ${respondingPhrase}`
        : describeLeader(leader ?? '', database, still);
    case 'lost':
      return `${name} ${still}has no quorum: ${respondingPhrase}, ${needed} ${plural(needed, 'is', 'are')} needed`;
    case 'no-leader':
      return `${name} ${still}has no ${leaderNoun}`;
    case 'split':
      return `${name} ${still}has ${leaders.length} ${leadersNoun}: ${formatList(leaders)}`;
    case 'unknown':
      return `the state of ${name} is not known`;
  }
}

/** Describes a server's role or state, e.g. `node-2 is still paused`. */
function describeReplicaKind(observed: ViewValue, still: string): string {
  const { node, kind } = getReplica(observed);
  const database = getOwningDatabase(observed);
  const server = describeFieldOwner(observed);
  switch (kind) {
    case 'leader':
    case 'active':
      return describeLeader(node, database, still);
    case 'standby':
      return `${server} is ${still}a ${getRoleNouns(database).followerNoun}`;
    case 'voter':
    case 'candidate':
    case 'spare':
      return `${server} is ${still}a ${kind}`;
    case 'joining':
    case 'stopped':
      return `${server} is ${still}${kind}`;
    case 'frozen':
      return `${node} is ${still}paused`;
    case 'gone':
      return `${node} is ${still}down`;
    case 'unknown':
      return `${server} does not respond`;
    case 'none':
      return `${node} has no copy of ${describeDatabaseName(database)}`;
  }
}
