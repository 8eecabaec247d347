import { listLabLinks } from '../../../../shared/links/reach.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { EntityView } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { Quorum } from '../../../../shared/model/quorum.ts';
import type { LabFacts } from '../../../../shared/public/index.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { summariseVerdict } from '../../../../shared/verdict/summary.ts';
import { computeVerdict } from '../../../../shared/verdict/verdict.ts';
import { databaseKeys } from '../../../core/public-json/database.ts';
import {
  isListKeys,
  getEntryKeys,
  toPublicJson,
  type AnyJsonKeys,
  type JsonKeys,
  type JsonLeafType,
} from '../../../core/public-json/keys.ts';
import { entityKeys, labJsonKeys, labLinkKeys, type LabViewWithVerdict } from '../../../core/public-json/lab.ts';

/**
 * The *facts* of a lab are the data that walkthrough checks can test: its view, plus derived fields such as each
 * database's quorum. This is their internal form, and `LabFacts` is their public form.
 */
interface ViewFacts extends Omit<LabViewWithVerdict, 'entities'> {
  readonly databases: readonly (DatabaseView & { readonly quorum: Quorum })[];
  readonly entities: readonly EntityView[];
  readonly links: readonly LabLink[];
}

/**
 * The public keys of the facts, with the type of each. A list is written as an array whose one element describes the
 * items.
 */
const factKeys: JsonKeys<ViewFacts, LabFacts> = {
  ...labJsonKeys,
  databases: [
    {
      ...databaseKeys,
      quorum: {
        state: 'text',
        votes: 'boolean',
        voters: 'number',
        needed: 'number',
        answering: 'number',
        canLose: 'number',
        leader: 'text',
        leaders: ['text'],
        members: ['text'],
        term: 'number',
      },
    },
  ],
  entities: [entityKeys],
  links: [labLinkKeys],
};

/** Caches the facts by view, because all checks of a step evaluate the same view. */
const factsCache = new WeakMap<LabView, LabFacts>();

/** Returns the facts of a lab in their public form. */
export function getLabFacts(view: LabView): LabFacts {
  const facts =
    factsCache.get(view) ??
    toPublicJson<ViewFacts, LabFacts>(factKeys, {
      ...view,
      databases: view.databases.map((database) => ({ ...database, quorum: getQuorum(database) })),
      entities: view.entities?.entities ?? [],
      links: listLabLinks(view),
      verdict: summariseVerdict(view),
      headline: computeVerdict(view, view.at),
    });
  factsCache.set(view, facts);
  return facts;
}

/** The schema of a field in a condition: a plain value, a list, or an object. */
export type ConditionField = JsonLeafType | { readonly items: ConditionFields } | { readonly fields: ConditionFields };

/** The schemas of fields by their names. */
export type ConditionFields = Readonly<Record<string, ConditionField | undefined>>;

/** Converts the entry of one key in `factKeys`, which describes a plain value, a list or an object. */
function toConditionField(keys: AnyJsonKeys): ConditionField {
  if (typeof keys === 'string') return keys;
  return isListKeys(keys) ? { items: toChildFields(keys[0]) } : { fields: toChildFields(keys) };
}

/**
 * Returns the fields of an object, or of a list's items. A plain item has no fields, so it gets the field `name` for
 * its own value. A condition can then test whether a list contains a string.
 */
const toChildFields = (keys: AnyJsonKeys): ConditionFields =>
  typeof keys === 'string' || isListKeys(keys)
    ? { name: 'text' }
    : Object.fromEntries(Object.entries(keys).map(([name, entry]) => [name, toConditionField(getEntryKeys(entry))]));

/** The schema of all fields that conditions can use. */
export const conditionFields: ConditionFields = toChildFields(factKeys as AnyJsonKeys);

/**
 * Whether a field is a list.
 * @param path the field's path without the names of items, e.g. `databases.replicas.cutFrom`
 */
export function isListField(path: string): boolean {
  const getChildField = (field: ConditionField | undefined, key: string): ConditionField | undefined => {
    if (typeof field !== 'object') return undefined;
    return 'items' in field ? field.items[key] : field.fields[key];
  };
  const fieldAtPath = path.split('.').reduce(getChildField, { fields: conditionFields });
  return typeof fieldAtPath === 'object' && 'items' in fieldAtPath;
}
