import type { LabFacts } from '../../../../../shared/public/index.ts';
import { listed, plural } from '../../../../../shared/text/sentences.ts';
import { namesOf, type Missing, type Silent } from '../find-in-view.ts';
import { filterWords } from './filter-words.ts';
import { isNearMiss } from './near-miss.ts';
import { databaseAt, databaseName, nameOf, nounOf, sentence, subjectOf } from './subjects.ts';

/**
 * Returns the message for a walkthrough check whose item does not exist. If an item with a similar name exists, it asks
 * whether that is a typo.
 */
export function missingSentence(missing: Missing, view: LabFacts): string {
  const { field, name, all, where } = missing;
  if (all.some((item) => namesOf(item).includes(name)))
    return sentence(`${name} is not among the ${nounOf(field)[1]} that ${filterWords(field, where, 2)}`);
  // Do not suggest typos for warnings, because users do not choose their codes.
  const similarName = field === 'warnings' ? undefined : all.map(nameOf).find((other) => isNearMiss(name, other));
  return `${sentence(describeAbsence(missing, view))}${similarName === undefined ? '' : ` Is ${similarName} a typo?`}`;
}

function describeAbsence(missing: Missing, { nodes }: LabFacts): string {
  const { field, name, all, where } = missing;
  const [singular, pluralNoun] = nounOf(field);
  if (name === '*')
    return `there are no ${pluralNoun}${where.length === 0 ? '' : ` that ${filterWords(field, where, 2)}`}`;
  if (field === 'members') {
    if (all.length === 0) return 'there is no cluster yet';
    const total = nodes.filter(({ aside }) => aside === undefined).length;
    return `${name} is not a member; ${all.length} of ${total} nodes ${plural(all.length, 'is', 'are')}`;
  }
  if (field === 'databases.replicas') return `${name} has no copy of ${databaseName(databaseAt(missing))}`;
  if (field === 'entities') return `${name} does not exist`;
  if (field === 'entities.on')
    return `${subjectOf(missing)} is ${all.length === 0 ? 'on no node' : `only on ${listed(all.map(nameOf))}`}`;
  if (field === 'verdict.expendable') return `the lab cannot lose ${name}`;
  if (field === 'warnings') return 'the lab does not show this warning';
  return missing.owners.length === 0
    ? `there is no ${singular} ${name}`
    : `${subjectOf(missing)} has no ${singular} ${name}`;
}

/** Returns the message for a check whose value is unknown, naming the source that does not respond. */
export const silentSentence = (source: Silent): string =>
  sentence(`${subjectOf(source)} ${source.asking ? 'has not responded yet' : 'does not respond'}`);
