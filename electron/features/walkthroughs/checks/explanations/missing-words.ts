import type { LabFacts } from '../../../../../shared/public/index.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import { listItemNames, type MissingViewItem, type UnresponsiveViewSource } from '../find-in-view.ts';
import { describeFilters } from './filter-words.ts';
import { isNearMiss } from './near-miss.ts';
import {
  getOwningDatabase,
  describeDatabaseName,
  getItemDisplayName,
  getListNouns,
  toCheckSentence,
  describeFieldOwner,
} from './subjects.ts';

/**
 * Returns the message for a walkthrough check whose condition names an item that a list does not have. If an item with
 * a similar name exists, the message asks whether that is a typo.
 * For example, for `databases.nb.replicas.node-3`, `missing` has:
 * - `fieldPath`: the path to the list without the names of items, `databases.replicas`.
 * - `name`: the item that was not found, `node-3`. It is `*` if any item would have done.
 * - `itemsOnPath`: the items that lead to the list, here the database `nb`. The last one is the list's *owner*.
 * - `filters`: the condition's restrictions of the list, if any, such as a required status.
 * - `allItems`: the list before those filters.
 */
export function describeMissingItem(missing: MissingViewItem, view: LabFacts): string {
  const { fieldPath, name, allItems, filters } = missing;
  const isOnlyFilteredOut = allItems.some((item) => listItemNames(item).includes(name));
  if (isOnlyFilteredOut) {
    const [, pluralNoun] = getListNouns(fieldPath);
    return toCheckSentence(
      `${name} is not among the ${pluralNoun} that ${describeFilters(fieldPath, filters, pluralCount)}`,
    );
  }
  // Do not suggest typos for warnings, because users do not choose their codes.
  const similarName =
    fieldPath === 'warnings' ? undefined : allItems.map(getItemDisplayName).find((other) => isNearMiss(name, other));
  const typoHint = similarName === undefined ? '' : ` Is ${similarName} a typo?`;
  return `${toCheckSentence(describeAbsence(missing, view))}${typoHint}`;
}

/** A count that makes `describeFilters` use plural verbs. */
const pluralCount = 2;

/** Says that an item is absent, in words that suit its list, e.g. `node-3 is not a member; 2 of 3 nodes are`. */
function describeAbsence(missing: MissingViewItem, { nodes }: LabFacts): string {
  const { fieldPath, name, allItems, filters } = missing;
  const [singular, pluralNoun] = getListNouns(fieldPath);
  if (name === '*') {
    const filterClause = filters.length === 0 ? '' : ` that ${describeFilters(fieldPath, filters, pluralCount)}`;
    return `there are no ${pluralNoun}${filterClause}`;
  }
  if (fieldPath === 'members') {
    if (allItems.length === 0) return 'there is no cluster yet';
    // Auxiliary nodes (`aside`) are not meant to be members.
    const expectedMemberCount = nodes.filter(({ aside }) => aside === undefined).length;
    return `${name} is not a member; ${allItems.length} of ${expectedMemberCount} nodes ${plural(allItems.length, 'is', 'are')}`;
  }
  if (fieldPath === 'databases.replicas')
    return `${name} has no copy of ${describeDatabaseName(getOwningDatabase(missing))}`;
  if (fieldPath === 'entities') return `${name} does not exist`;
  // The nodes on which an entity is.
  if (fieldPath === 'entities.on') {
    const location = allItems.length === 0 ? 'on no node' : `only on ${formatList(allItems.map(getItemDisplayName))}`;
    return `${describeFieldOwner(missing)} is ${location}`;
  }
  // The nodes or zones that the lab can lose without stopping writes, according to its headline.
  if (fieldPath === 'verdict.expendable' || fieldPath === 'verdict.expendableZones')
    return `the lab cannot lose ${name}`;
  if (fieldPath === 'warnings') return 'the lab does not show this warning';
  const hasOwner = missing.itemsOnPath.length > 0;
  return hasOwner ? `${describeFieldOwner(missing)} has no ${singular} ${name}` : `there is no ${singular} ${name}`;
}

/** Returns the message for a check whose value is unknown, naming the source that does not respond. */
export const describeUnresponsiveSource = (source: UnresponsiveViewSource): string =>
  toCheckSentence(`${describeFieldOwner(source)} ${source.asking ? 'has not responded yet' : 'does not respond'}`);
