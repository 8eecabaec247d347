import type { LabFacts } from '../../../../../shared/public/index.ts';
import { listed, plural } from '../../../../../shared/text/sentences.ts';
import { namesOf, type Missing, type Silent } from '../find-in-view.ts';
import { filterWords } from './filter-words.ts';
import { isNearMiss } from './near-miss.ts';
import { databaseAt, databaseName, nameOf, nounOf, sentence, subjectOf } from './subjects.ts';

/** Says that an item does not exist, and names one that could be its mistyped twin. */
export function missingSentence(missing: Missing, view: LabFacts): string {
  const { field, name, all, where } = missing;
  if (all.some((item) => namesOf(item).includes(name)))
    return sentence(`${name} is not among the ${nounOf(field)[1]} that ${filterWords(field, where, 2)}`);
  // Users do not choose the codes of warnings.
  const near = field === 'warnings' ? undefined : all.map(nameOf).find((other) => isNearMiss(name, other));
  return `${sentence(missingWords(missing, view))}${near === undefined ? '' : ` Is ${near} a typo?`}`;
}

function missingWords(missing: Missing, { nodes }: LabFacts): string {
  const { field, name, all, where } = missing;
  const [one, many] = nounOf(field);
  if (name === '*') return `there are no ${many}${where.length === 0 ? '' : ` that ${filterWords(field, where, 2)}`}`;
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
  return missing.owners.length === 0 ? `there is no ${one} ${name}` : `${subjectOf(missing)} has no ${one} ${name}`;
}

/** Says who would know a value. */
export const silentSentence = (silent: Silent): string =>
  sentence(`${subjectOf(silent)} ${silent.asking ? 'has not responded yet' : 'does not respond'}`);
