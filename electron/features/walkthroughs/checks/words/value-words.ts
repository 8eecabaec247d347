import { plural } from '../../../../../shared/text/sentences.ts';
import type { ViewCondition } from '../conditions.ts';
import type { Value } from '../find-in-view.ts';
import { databaseWords, type FieldWords } from './database-words.ts';
import { filterWords, flagWords } from './filter-words.ts';
import { isNearMiss } from './near-miss.ts';
import { counted, nameOf, nounOf, subjectOf } from './subjects.ts';

/**
 * Describes the observed value that keeps a walkthrough check from being met, without a full stop. It does not repeat
 * the expected value, which the check's own text states.
 */
export function valueWords(observed: Value, { compare, not }: Pick<ViewCondition, 'compare' | 'not'>): string {
  const { field, value, list } = observed;
  const waitsForChange = not || compare?.operator === '!=' || (value === true && compare?.value === 'false');
  const still = waitsForChange ? 'still ' : '';
  if (list !== undefined) return describeList(observed, list);
  if (observed.isItem === true) return describeExistingItem(observed, still);
  const description = (fieldDescribers[field] ?? describePlainField)(observed, still);
  const expected = compare?.operator === '=' ? compare.value : '';
  const isTypo = typeof value === 'string' && isNearMiss(expected, value);
  return isTypo ? `${description}, which is not quite ${expected}` : description;
}

const describeState: FieldWords = (observed, still) =>
  observed.value === null
    ? describePlainField(observed, still)
    : `${subjectOf(observed)} is ${still}${String(observed.value)}`;

const describePorts: FieldWords = (observed) => `${subjectOf(observed)} has ${counted(observed.value, 'port')}`;

const describeFact: FieldWords = (observed, still) => {
  // Lower-case the first letter of a label such as `Failure domain`, but not of one such as `IPv4`.
  const label = nameOf(observed.owners[1]).replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase());
  return `the ${label} of ${subjectOf(observed)} is ${still}${String(observed.value)}`;
};

const fieldDescribers: Readonly<Record<string, FieldWords>> = {
  ...databaseWords,
  state: describeState,
  'verdict.text': ({ value }, still) => `the headline is ${still}"${String(value)}"`,
  'verdict.mark': ({ value }, still) => `the mark of the headline is ${still}${String(value)}`,
  'verdict.margin': ({ value }) =>
    `the lab ${value === 0 ? 'has a node that it cannot lose' : `can lose any ${counted(value, 'node')}`}`,
  'request.nodes': ({ value }) => `the lab was deployed with ${counted(value, 'node')}`,
  'request.memoryMiB': ({ value }) => `the lab was deployed with ${String(value)} MiB for each node`,
  'nodes.state': (observed, still) =>
    observed.value === 'created' ? `${subjectOf(observed)} was never started` : describeState(observed, still),
  'nodes.ended': (observed) =>
    `${subjectOf(observed)} ${observed.value === null ? 'has not ended' : `was ${String(observed.value)}`}`,
  'tunnels.state': describeState,
  'members.status': describeState,
  'members.facts.value': describeFact,
  'logical.switches.ports': describePorts,
  'logical.routers.ports': describePorts,
  'logical.ports.parent': (observed, still) => `${subjectOf(observed)} ${still}belongs to ${String(observed.value)}`,
  'logical.ports.node': (observed, still) =>
    `${subjectOf(observed)} is ${observed.value === null ? 'not bound to a node' : `${still}bound to ${String(observed.value)}`}`,
  'entities.state': describeState,
  'entities.on.state': (observed, still) => `${describeState(observed, still)} on ${nameOf(observed.owners[1])}`,
  'entities.facts.value': describeFact,
};

/** The keys that read as nouns, with their labels. Other keys are quoted as they are. */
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

/**
 * Describes a field that has no describer of its own: a setting, a boolean, or a field whose name speaks for itself.
 */
function describePlainField(observed: Value, still: string): string {
  const { field, value } = observed;
  const setting = /^(?:config|request\.settings)\.(.+)$/s.exec(field)?.[1];
  if (setting !== undefined) return `${setting} is ${value === null ? 'not set' : `${still}${String(value)}`}`;
  const flag = flagWords(field, value, 1, still);
  if (flag !== null) return `${subjectOf(observed)} ${flag}`;
  const key = observed.owners.length === 0 ? field : field.replace(/^(?:databases\.replicas|logical\.\w+|\w+)\./, '');
  const shown = value === null || value === '' ? null : `${still}${String(value)}`;
  const label = labels[key];
  if (label !== undefined) return `the ${label} of ${subjectOf(observed)} is ${shown ?? 'not known yet'}`;
  return `"${key}" of ${subjectOf(observed)} ${shown === null ? 'has no value' : `is ${shown}`}`;
}

/** Describes the length of a list, e.g. `1 of 3 members votes`. */
function describeList(observed: Value, { all, kept, where }: NonNullable<Value['list']>): string {
  const [one, many] = nounOf(observed.field);
  const owner = observed.owners.length === 0 ? null : subjectOf(observed);
  if (where.length === 0 || all.length === 0) {
    const number = counted(all.length, one, many);
    if (observed.field === 'entities.on') return `${owner} is on ${number}`;
    return owner === null ? `there ${plural(all.length, 'is', 'are')} ${number}` : `${owner} has ${number}`;
  }
  const whole = `${counted(all.length, one, many)}${owner === null ? '' : ` of ${owner}`}`;
  return `${kept.length} of ${whole} ${filterWords(observed.field, where, kept.length)}`;
}

/** Describes an item that exists although it should not. */
function describeExistingItem(observed: Value, still: string): string {
  const { field, owners } = observed;
  const item = owners.at(-1);
  if (item?.['isText'] === true) return `${nameOf(item)} is ${still}among the ${nounOf(field)[1]}`;
  if (field === 'members') return `${subjectOf(observed)} is ${still}a member`;
  if (field === 'warnings') return String(owners[0]?.['message']).replace(/\.$/, '');
  if (field === 'entities.on') return `${subjectOf(observed)} is ${still}on ${nameOf(owners[1])}`;
  if (field.endsWith('.facts')) return `${subjectOf(observed)} ${still}has the detail ${nameOf(owners[1])}`;
  return `${subjectOf(observed)} ${still}exists`;
}
