import { hasVotes } from '../../../../../shared/model/database.ts';
import type { Replica } from '../../../../../shared/public/index.ts';
import { listed, plural } from '../../../../../shared/text/sentences.ts';
import type { Value } from '../find-in-view.ts';
import { counted, databaseAt, databaseName, roleWords, subjectOf, type Database } from './subjects.ts';

/**
 * Words for the value of a field.
 * @param still `still ` if the check waits for this value to go away, otherwise empty
 */
export type FieldWords = (seen: Value, still: string) => string;

const replicaAt = ({ owners }: Value) => owners[1] as unknown as Replica;

/** What is true of a database, for each field below `databases` that needs more than its name and value. */
export const databaseWords: Readonly<Record<string, FieldWords>> = {
  'databases.electionTimer': (seen) =>
    `the election timer of ${subjectOf(seen)} is ${seen.value === null ? 'not known yet' : `${String(seen.value)} ms`}`,
  'databases.quorum.state': (seen, still) => stateOf(databaseAt(seen), still),
  'databases.quorum.leader': (seen, still) => {
    const database = databaseAt(seen);
    const { leader } = database.quorum;
    return leader === null ? stateOf(database, '') : leads(leader, database, still);
  },
  'databases.quorum.voters': (seen) => `${subjectOf(seen)} has ${counted(seen.value, 'voter')}`,
  'databases.quorum.needed': (seen) => `${subjectOf(seen)} needs ${counted(seen.value, 'vote')}`,
  'databases.quorum.answering': (seen) => responding(databaseAt(seen)),
  'databases.quorum.canLose': (seen) =>
    `${subjectOf(seen)} ${seen.value === 0 ? 'cannot lose a node' : `can lose ${counted(seen.value, 'node')}`}`,
  'databases.quorum.term': term,
  'databases.replicas.term': term,
  'databases.replicas.kind': (seen, still) => kindOf(seen, still),
  'databases.replicas.leads': (seen, still) => {
    const [{ node }, database] = [replicaAt(seen), databaseAt(seen)];
    if (seen.value === true) return leads(node, database, still);
    return hasVotes(database) ? `${node} does not lead ${databaseName(database)}` : kindOf(seen, '');
  },
  'databases.replicas.leader': (seen, still) => {
    if (replicaAt(seen).leads === true) return kindOf(seen, '');
    const verb = hasVotes(databaseAt(seen)) ? 'follows' : 'replicates from';
    return `${subjectOf(seen)} ${seen.value === null ? `${verb} no node` : `${still}${verb} ${String(seen.value)}`}`;
  },
  'databases.replicas.sync.node': ofStandby((seen, still) =>
    seen.value === null ? 'replicates from no node of this lab' : `${still}replicates from ${String(seen.value)}`,
  ),
  'databases.replicas.sync.connected': ofStandby((seen, still) => {
    const { node, from = '' } = replicaAt(seen).sync ?? {};
    if (seen.value === null) return 'has not shown its connection yet';
    return `is ${seen.value === true ? still : 'not '}connected to ${node ?? from}`;
  }),
  'databases.replicas.sync.behind': ofStandby(behind('row')),
  'databases.replicas.sync.lag.bytes': ofStandby(behind('byte')),
};

function term(seen: Value): string {
  const { words } = databaseAt(seen).traits;
  if (seen.value === null) return `${subjectOf(seen)} has no ${words.term}`;
  return `${subjectOf(seen)} is ${words.inTerm} ${String(seen.value)}`;
}

/** @param words what follows the name of the server. A server that copies nothing is described by its role instead */
function ofStandby(words: FieldWords): FieldWords {
  return (seen, still) =>
    replicaAt(seen).sync === undefined ? kindOf(seen, '') : `${subjectOf(seen)} ${words(seen, still)}`;
}

function behind(unit: string): FieldWords {
  return ({ value }) =>
    value === null ? 'has no known lag' : value === 0 ? 'is not behind' : `is ${counted(value, unit)} behind`;
}

function leads(node: string, database: Database, still: string): string {
  const name = databaseName(database);
  if (hasVotes(database)) return `${node} ${still}leads ${name}`;
  const { leader, leaders } = database.traits.words;
  if (leaders !== undefined) return `${node} is ${still}the ${leader}`;
  return `${node} ${still}has the ${roleWords(database).first} of ${name}`;
}

function responding(database: Database): string {
  const { votes, voters, members, answering } = database.quorum;
  const all = votes ? counted(voters, 'voter') : counted(members.length, 'server');
  return `${answering} of ${all} of ${databaseName(database)} ${plural(answering, 'responds', 'respond')}`;
}

function stateOf(database: Database, still: string): string {
  const { state, votes, leader, leaders, answering, voters, needed } = database.quorum;
  const name = databaseName(database);
  const { first, firsts } = roleWords(database);
  const count = `${answering} of ${counted(voters, 'voter')} ${plural(answering, 'responds', 'respond')}`;
  switch (state) {
    case 'quorum':
      return votes ? `${name} ${still}has quorum: ${count}` : leads(leader ?? '', database, still);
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

function kindOf(seen: Value, still: string): string {
  const [{ node, kind }, database] = [replicaAt(seen), databaseAt(seen)];
  const server = subjectOf(seen);
  switch (kind) {
    case 'leader':
    case 'active':
      return leads(node, database, still);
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
