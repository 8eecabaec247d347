import { hasVotes } from '../../../../../shared/model/database.ts';
import type { Replica } from '../../../../../shared/public/index.ts';
import { listed, plural } from '../../../../../shared/text/sentences.ts';
import type { Value } from '../find-in-view.ts';
import { counted, databaseAt, databaseName, roleWords, subjectOf, type Database } from './subjects.ts';

/**
 * Describes the observed value of a field, for the message of a walkthrough check that is not met yet.
 * @param still `still ` if the check waits for this value to go away, otherwise empty
 */
export type FieldWords = (observed: Value, still: string) => string;

const getReplica = ({ owners }: Value) => owners[1] as unknown as Replica;

/**
 * The describers for the fields below `databases` that need a better sentence than their name and value, by field path.
 */
export const databaseWords: Readonly<Record<string, FieldWords>> = {
  'databases.electionTimer': (observed) =>
    `the election timer of ${subjectOf(observed)} is ${observed.value === null ? 'not known yet' : `${String(observed.value)} ms`}`,
  'databases.quorum.state': (observed, still) => describeQuorumState(databaseAt(observed), still),
  'databases.quorum.leader': (observed, still) => {
    const database = databaseAt(observed);
    const { leader } = database.quorum;
    return leader === null ? describeQuorumState(database, '') : describeLeader(leader, database, still);
  },
  'databases.quorum.voters': (observed) => `${subjectOf(observed)} has ${counted(observed.value, 'voter')}`,
  'databases.quorum.needed': (observed) => `${subjectOf(observed)} needs ${counted(observed.value, 'vote')}`,
  'databases.quorum.answering': (observed) => describeResponding(databaseAt(observed)),
  'databases.quorum.canLose': (observed) =>
    `${subjectOf(observed)} ${observed.value === 0 ? 'cannot lose a node' : `can lose ${counted(observed.value, 'node')}`}`,
  'databases.quorum.term': describeTerm,
  'databases.replicas.term': describeTerm,
  'databases.replicas.kind': (observed, still) => describeReplicaKind(observed, still),
  'databases.replicas.leads': (observed, still) => {
    const [{ node }, database] = [getReplica(observed), databaseAt(observed)];
    if (observed.value === true) return describeLeader(node, database, still);
    return hasVotes(database) ? `${node} does not lead ${databaseName(database)}` : describeReplicaKind(observed, '');
  },
  'databases.replicas.leader': (observed, still) => {
    if (getReplica(observed).leads === true) return describeReplicaKind(observed, '');
    const verb = hasVotes(databaseAt(observed)) ? 'follows' : 'replicates from';
    return `${subjectOf(observed)} ${observed.value === null ? `${verb} no node` : `${still}${verb} ${String(observed.value)}`}`;
  },
  'databases.replicas.sync.node': standbyDescriber((observed, still) =>
    observed.value === null
      ? 'replicates from no node of this lab'
      : `${still}replicates from ${String(observed.value)}`,
  ),
  'databases.replicas.sync.connected': standbyDescriber((observed, still) => {
    const { node, from = '' } = getReplica(observed).sync ?? {};
    if (observed.value === null) return 'has not shown its connection yet';
    return `is ${observed.value === true ? still : 'not '}connected to ${node ?? from}`;
  }),
  'databases.replicas.sync.behind': standbyDescriber(lagDescriber('row')),
  'databases.replicas.sync.lag.bytes': standbyDescriber(lagDescriber('byte')),
};

function describeTerm(observed: Value): string {
  const { words } = databaseAt(observed).traits;
  if (observed.value === null) return `${subjectOf(observed)} has no ${words.term}`;
  return `${subjectOf(observed)} is ${words.inTerm} ${String(observed.value)}`;
}

/**
 * Builds the describer of a standby's field. A server that is not a standby is described by its role instead.
 * @param describePredicate returns what follows the name of the server
 */
function standbyDescriber(describePredicate: FieldWords): FieldWords {
  return (observed, still) =>
    getReplica(observed).sync === undefined
      ? describeReplicaKind(observed, '')
      : `${subjectOf(observed)} ${describePredicate(observed, still)}`;
}

function lagDescriber(unit: string): FieldWords {
  return ({ value }) =>
    value === null ? 'has no known lag' : value === 0 ? 'is not behind' : `is ${counted(value, unit)} behind`;
}

function describeLeader(node: string, database: Database, still: string): string {
  const name = databaseName(database);
  if (hasVotes(database)) return `${node} ${still}leads ${name}`;
  const { leader, leaders } = database.traits.words;
  if (leaders !== undefined) return `${node} is ${still}the ${leader}`;
  return `${node} ${still}has the ${roleWords(database).first} of ${name}`;
}

function describeResponding(database: Database): string {
  const { votes, voters, members, answering } = database.quorum;
  const total = votes ? counted(voters, 'voter') : counted(members.length, 'server');
  return `${answering} of ${total} of ${databaseName(database)} ${plural(answering, 'responds', 'respond')}`;
}

function describeQuorumState(database: Database, still: string): string {
  const { state, votes, leader, leaders, answering, voters, needed } = database.quorum;
  const name = databaseName(database);
  const { first, firsts } = roleWords(database);
  const count = `${answering} of ${counted(voters, 'voter')} ${plural(answering, 'responds', 'respond')}`;
  switch (state) {
    case 'quorum':
      return votes ? `${name} ${still}has quorum: ${count}` : describeLeader(leader ?? '', database, still);
    case 'lost':
      return `${name} ${still}has no quorum: ${count}, ${needed} ${plural(needed, 'is', 'are')} needed`;
    case 'no-leader':
      return `${name} ${still}has no ${first}`;
    case 'split':
      return `${name} ${still}has ${leaders.length} ${firsts}: ${listed(leaders)}`;
    case 'unknown':
      return `the state of ${name} is not known`;
  }
}

function describeReplicaKind(observed: Value, still: string): string {
  const [{ node, kind }, database] = [getReplica(observed), databaseAt(observed)];
  const server = subjectOf(observed);
  switch (kind) {
    case 'leader':
    case 'active':
      return describeLeader(node, database, still);
    case 'standby':
      return `${server} is ${still}a ${roleWords(database).other}`;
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
      return `${node} has no copy of ${databaseName(database)}`;
  }
}
