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
 * The schema of the public facts. It selects the fields that {@link getLabFacts} copies, and is the source of
 * {@link conditionFields}. Each key is described in one of three ways:
 * - a plain value by the name of its type, e.g. `'text'`;
 * - an object by the schemas of its fields;
 * - a list by an array whose one element describes the items, e.g. `['text']`.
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

/**
 * Returns the facts of a lab in their public form. They have the headline twice: `verdict` is the part that does not
 * depend on the time, and `headline` is the wording at the moment of the view.
 */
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

/**
 * The schema of a field in a condition: the type of a plain value, the fields of a list's items, or those of an object.
 */
export type ConditionField = JsonLeafType | { readonly items: ConditionFields } | { readonly fields: ConditionFields };

/** The schemas of fields by their names. */
export type ConditionFields = Readonly<Record<string, ConditionField | undefined>>;

/**
 * Converts a part of `factKeys` to the form that conditions use, e.g. `{ term: 'number' }` to
 * `{ fields: { term: 'number' } }`.
 */
function toConditionField(keys: AnyJsonKeys): ConditionField {
  if (typeof keys === 'string') return keys;
  return isListKeys(keys) ? { items: toChildFields(keys[0]) } : { fields: toChildFields(keys) };
}

/** Returns the fields of an object, or of a list's items. */
function toChildFields(keys: AnyJsonKeys): ConditionFields {
  const isObject = typeof keys !== 'string' && !isListKeys(keys);
  // A condition selects the item of a list by its name. An item that is not an object, such as `node-1` in `leaders`,
  // is its own name.
  if (!isObject) return { name: 'text' };
  // The entry of a renamed or computed key wraps its schema, and `getEntryKeys` unwraps it.
  return Object.fromEntries(Object.entries(keys).map(([name, entry]) => [name, toConditionField(getEntryKeys(entry))]));
}

/** The schema of all fields that conditions can use. */
export const conditionFields: ConditionFields = toChildFields(factKeys as AnyJsonKeys);

/**
 * Whether a field is a list.
 * @param path the field's path without the names of items, e.g. `databases.replicas.cutFrom` for the `cutFrom` of any
 *   replica of any database
 */
export function isListField(path: string): boolean {
  const getChildField = (field: ConditionField | undefined, key: string): ConditionField | undefined => {
    if (typeof field !== 'object') return undefined;
    return 'items' in field ? field.items[key] : field.fields[key];
  };
  const fieldAtPath = path.split('.').reduce(getChildField, { fields: conditionFields });
  return typeof fieldAtPath === 'object' && 'items' in fieldAtPath;
}
