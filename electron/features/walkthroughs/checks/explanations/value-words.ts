import { plural } from '../../../../../shared/text/sentences.ts';
import type { ViewCondition } from '../conditions.ts';
import type { ViewValue } from '../find-in-view.ts';
import { databaseFieldDescribers, type FieldDescriber } from './database-words.ts';
import { describeFilters, describeBooleanField } from './filter-words.ts';
import { isNearMiss } from './near-miss.ts';
import { formatCountOrNone, getItemDisplayName, getListNouns, describeFieldOwner } from './subjects.ts';

/**
 * Describes the observed value that keeps a walkthrough check from being met, without a full stop, e.g.
 * `node-1 is still running`. It does not repeat the expected value, which the check's own text states.
 * @param observed what the condition's path leads to: a list, an item of a list, or a plain field. For the path
 *   `nodes.node-1.state`, `fieldPath` is `nodes.state`, and `itemsOnPath` has the items along the way, here node-1
 */
export function describeUnmetValue(
  observed: ViewValue,
  { comparison, isNegated }: Pick<ViewCondition, 'comparison' | 'isNegated'>,
): string {
  const { fieldPath, value, list } = observed;
  const waitsForFalse = value === true && comparison?.value === 'false';
  const waitsForChange = isNegated || comparison?.operator === '!=' || waitsForFalse;
  // The describers insert this word before the value.
  const still = waitsForChange ? 'still ' : '';
  if (list !== undefined) return describeList(observed, list);
  if (observed.isItem === true) return describeExistingItem(observed, still);
  const description = (fieldDescribers[fieldPath] ?? describePlainField)(observed, still);
  const expected = comparison?.operator === '=' ? comparison.value : '';
  const isTypo = typeof value === 'string' && isNearMiss(expected, value);
  return isTypo ? `${description}, which is not quite ${expected}` : description;
}

const describeState: FieldDescriber = (observed, still) =>
  observed.value === null
    ? describePlainField(observed, still)
    : `${describeFieldOwner(observed)} is ${still}${String(observed.value)}`;

const describePorts: FieldDescriber = (observed) =>
  `${describeFieldOwner(observed)} has ${formatCountOrNone(observed.value, 'port')}`;

/** Describes a fact, i.e. a labelled detail of a member or an entity. The fact is the second item along the path. */
const describeFact: FieldDescriber = (observed, still) => {
  // Lower-case the first letter of a label such as `Failure domain`, but not of one such as `IPv4`.
  const label = getItemDisplayName(observed.itemsOnPath[1]).replace(/^[A-Z](?=[a-z])/, (letter) =>
    letter.toLowerCase(),
  );
  return `the ${label} of ${describeFieldOwner(observed)} is ${still}${String(observed.value)}`;
};

/** The describers for fields with their own wording, by field path. */
const fieldDescribers: Readonly<Record<string, FieldDescriber>> = {
  ...databaseFieldDescribers,
  state: describeState,
  'verdict.text': ({ value }, still) => `the headline is ${still}"${String(value)}"`,
  'verdict.mark': ({ value }, still) => `the mark of the headline is ${still}${String(value)}`,
  'verdict.margin': ({ value }) =>
    value === 0 ? 'the lab has a node that it cannot lose' : `the lab can lose any ${formatCountOrNone(value, 'node')}`,
  'request.nodes': ({ value }) => `the lab was deployed with ${formatCountOrNone(value, 'node')}`,
  'request.memoryMiB': ({ value }) => `the lab was deployed with ${String(value)} MiB for each node`,
  'nodes.state': (observed, still) =>
    observed.value === 'created' ? `${describeFieldOwner(observed)} was never started` : describeState(observed, still),
  'nodes.ended': (observed) =>
    `${describeFieldOwner(observed)} ${observed.value === null ? 'has not ended' : `was ${String(observed.value)}`}`,
  'tunnels.state': describeState,
  'members.status': describeState,
  'members.facts.value': describeFact,
  'logical.switches.ports': describePorts,
  'logical.routers.ports': describePorts,
  'logical.ports.parent': (observed, still) =>
    `${describeFieldOwner(observed)} ${still}belongs to ${String(observed.value)}`,
  'logical.ports.node': (observed, still) => {
    const binding = observed.value === null ? 'not bound to a node' : `${still}bound to ${String(observed.value)}`;
    return `${describeFieldOwner(observed)} is ${binding}`;
  },
  'entities.state': describeState,
  'entities.on.state': (observed, still) =>
    `${describeState(observed, still)} on ${getItemDisplayName(observed.itemsOnPath[1])}`,
  'entities.facts.value': describeFact,
};

/** The keys that read as nouns, with their labels. Other keys are quoted as they are. */
const labelsByKey: Readonly<Record<string, string>> = {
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
function describePlainField(observed: ViewValue, still: string): string {
  const { fieldPath, value } = observed;
  // Captures `KEY` in `config.KEY` or `request.settings.KEY`.
  const setting = /^(?:config|request\.settings)\.(.+)$/s.exec(fieldPath)?.[1];
  if (setting !== undefined) return `${setting} is ${value === null ? 'not set' : `${still}${String(value)}`}`;
  const booleanPhrase = describeBooleanField(fieldPath, value, /* number of subjects */ 1, still);
  if (booleanPhrase !== null) return `${describeFieldOwner(observed)} ${booleanPhrase}`;
  // Remove the path of the owning list, e.g. `nodes.` or `databases.replicas.`, because the owner is named separately.
  const key =
    observed.itemsOnPath.length === 0
      ? fieldPath
      : fieldPath.replace(/^(?:databases\.replicas|logical\.\w+|\w+)\./, '');
  const valueText = value === null || value === '' ? null : `${still}${String(value)}`;
  const label = labelsByKey[key];
  if (label !== undefined) return `the ${label} of ${describeFieldOwner(observed)} is ${valueText ?? 'not known yet'}`;
  return `"${key}" of ${describeFieldOwner(observed)} ${valueText === null ? 'has no value' : `is ${valueText}`}`;
}

/** Describes the length of a list, e.g. `1 of 3 members votes`. */
function describeList(observed: ViewValue, { allItems, filteredItems, where }: NonNullable<ViewValue['list']>): string {
  const [singularNoun, pluralNoun] = getListNouns(observed.fieldPath);
  const owner = observed.itemsOnPath.length === 0 ? null : describeFieldOwner(observed);
  if (where.length === 0 || allItems.length === 0) {
    const countPhrase = formatCountOrNone(allItems.length, singularNoun, pluralNoun);
    if (observed.fieldPath === 'entities.on') return `${owner} is on ${countPhrase}`;
    return owner === null
      ? `there ${plural(allItems.length, 'is', 'are')} ${countPhrase}`
      : `${owner} has ${countPhrase}`;
  }
  const totalPhrase = `${formatCountOrNone(allItems.length, singularNoun, pluralNoun)}${owner === null ? '' : ` of ${owner}`}`;
  return `${filteredItems.length} of ${totalPhrase} ${describeFilters(observed.fieldPath, where, filteredItems.length)}`;
}

/** Describes an item that exists although it should not. */
function describeExistingItem(observed: ViewValue, still: string): string {
  const { fieldPath, itemsOnPath } = observed;
  const item = itemsOnPath.at(-1);
  // `isText` marks an item that is only a string in its list.
  if (item?.['isText'] === true) {
    const [, pluralNoun] = getListNouns(fieldPath);
    return `${getItemDisplayName(item)} is ${still}among the ${pluralNoun}`;
  }
  if (fieldPath === 'members') return `${describeFieldOwner(observed)} is ${still}a member`;
  if (fieldPath === 'warnings') return String(itemsOnPath[0]?.['message']).replace(/\.$/, '');
  if (fieldPath === 'entities.on')
    return `${describeFieldOwner(observed)} is ${still}on ${getItemDisplayName(itemsOnPath[1])}`;
  if (fieldPath.endsWith('.facts'))
    return `${describeFieldOwner(observed)} ${still}has the detail ${getItemDisplayName(itemsOnPath[1])}`;
  return `${describeFieldOwner(observed)} ${still}exists`;
}
