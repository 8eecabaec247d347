import { plural } from '../../../../../shared/text/sentences.ts';
import type { ViewCondition } from '../conditions.ts';
import type { Value } from '../find-in-view.ts';
import { databaseWords, type FieldWords } from './database-words.ts';
import { filterWords, flagWords } from './filter-words.ts';
import { isNearMiss } from './near-miss.ts';
import { counted, nameOf, nounOf, subjectOf } from './subjects.ts';

/**
 * What is true of a value that does not fulfil a condition, without a full stop. The text of the check already says
 * what is wanted.
 */
export function valueWords(seen: Value, { compare, not }: Pick<ViewCondition, 'compare' | 'not'>): string {
  const { field, value, list } = seen;
  const awaitsEnd = not || compare?.operator === '!=' || (value === true && compare?.value === 'false');
  const still = awaitsEnd ? 'still ' : '';
  if (list !== undefined) return listWords(seen, list);
  if (seen.isItem === true) return itemWords(seen, still);
  const words = (fieldWords[field] ?? plainWords)(seen, still);
  const wanted = compare?.operator === '=' ? compare.value : '';
  const isTypo = typeof value === 'string' && isNearMiss(wanted, value);
  return isTypo ? `${words}, which is not quite ${wanted}` : words;
}

const is: FieldWords = (seen, still) =>
  seen.value === null ? plainWords(seen, still) : `${subjectOf(seen)} is ${still}${String(seen.value)}`;

const ports: FieldWords = (seen) => `${subjectOf(seen)} has ${counted(seen.value, 'port')}`;

const fact: FieldWords = (seen, still) => {
  // `Failure domain`, but `IPv4`.
  const label = nameOf(seen.owners[1]).replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase());
  return `the ${label} of ${subjectOf(seen)} is ${still}${String(seen.value)}`;
};

const fieldWords: Readonly<Record<string, FieldWords>> = {
  ...databaseWords,
  state: is,
  'verdict.text': ({ value }, still) => `the headline is ${still}"${String(value)}"`,
  'verdict.mark': ({ value }, still) => `the mark of the headline is ${still}${String(value)}`,
  'verdict.margin': ({ value }) =>
    `the lab ${value === 0 ? 'has a node that it cannot lose' : `can lose any ${counted(value, 'node')}`}`,
  'request.nodes': ({ value }) => `the lab was deployed with ${counted(value, 'node')}`,
  'request.memoryMiB': ({ value }) => `the lab was deployed with ${String(value)} MiB for each node`,
  'nodes.state': (seen, still) => (seen.value === 'created' ? `${subjectOf(seen)} was never started` : is(seen, still)),
  'nodes.ended': (seen) => `${subjectOf(seen)} ${seen.value === null ? 'has not ended' : `was ${String(seen.value)}`}`,
  'tunnels.state': is,
  'members.status': is,
  'members.facts.value': fact,
  'logical.switches.ports': ports,
  'logical.routers.ports': ports,
  'logical.ports.parent': (seen, still) => `${subjectOf(seen)} ${still}belongs to ${String(seen.value)}`,
  'logical.ports.node': (seen, still) =>
    `${subjectOf(seen)} is ${seen.value === null ? 'not bound to a node' : `${still}bound to ${String(seen.value)}`}`,
  'entities.state': is,
  'entities.on.state': (seen, still) => `${is(seen, still)} on ${nameOf(seen.owners[1])}`,
  'entities.facts.value': fact,
};

/** Keys that read as nouns. The others are quoted as they are. */
const labels: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    'name node address role status message type network port loss hostname index leader'
      .split(' ')
      .map((key) => [key, key]),
  ),
  exitCode: 'exit code',
  encapType: 'tunnel type',
  encapIp: 'tunnel address',
};

/** For a yes or no, a setting, and a field whose name says what it is. */
function plainWords(seen: Value, still: string): string {
  const { field, value } = seen;
  const setting = /^(?:config|request\.settings)\.(.+)$/s.exec(field)?.[1];
  if (setting !== undefined) return `${setting} is ${value === null ? 'not set' : `${still}${String(value)}`}`;
  const flag = flagWords(field, value, 1, still);
  if (flag !== null) return `${subjectOf(seen)} ${flag}`;
  const key = seen.owners.length === 0 ? field : field.replace(/^(?:databases\.replicas|logical\.\w+|\w+)\./, '');
  const shown = value === null || value === '' ? null : `${still}${String(value)}`;
  const label = labels[key];
  if (label !== undefined) return `the ${label} of ${subjectOf(seen)} is ${shown ?? 'not known yet'}`;
  return `"${key}" of ${subjectOf(seen)} ${shown === null ? 'has no value' : `is ${shown}`}`;
}

/** E.g. `1 of 3 members votes`. */
function listWords(seen: Value, { all, kept, where }: NonNullable<Value['list']>): string {
  const [one, many] = nounOf(seen.field);
  const owner = seen.owners.length === 0 ? null : subjectOf(seen);
  if (where.length === 0 || all.length === 0) {
    const number = counted(all.length, one, many);
    if (seen.field === 'entities.on') return `${owner} is on ${number}`;
    return owner === null ? `there ${plural(all.length, 'is', 'are')} ${number}` : `${owner} has ${number}`;
  }
  const whole = `${counted(all.length, one, many)}${owner === null ? '' : ` of ${owner}`}`;
  return `${kept.length} of ${whole} ${filterWords(seen.field, where, kept.length)}`;
}

/** An item that should not exist. */
function itemWords(seen: Value, still: string): string {
  const { field, owners } = seen;
  const item = owners.at(-1);
  if (item?.['isText'] === true) return `${nameOf(item)} is ${still}among the ${nounOf(field)[1]}`;
  if (field === 'members') return `${subjectOf(seen)} is ${still}a member`;
  if (field === 'warnings') return String(owners[0]?.['message']).replace(/\.$/, '');
  if (field === 'entities.on') return `${subjectOf(seen)} is ${still}on ${nameOf(owners[1])}`;
  if (field.endsWith('.facts')) return `${subjectOf(seen)} ${still}has the detail ${nameOf(owners[1])}`;
  return `${subjectOf(seen)} ${still}exists`;
}
