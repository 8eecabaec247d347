import { listLabLinks } from '../../../../shared/links/reach.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { EntityView } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { Quorum } from '../../../../shared/model/quorum.ts';
import type { LabFacts } from '../../../../shared/public/index.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { summariseVerdict, type VerdictSummary } from '../../../../shared/verdict/summary.ts';
import { computeVerdict } from '../../../../shared/verdict/verdict.ts';
import type { ExpectNone, Misfits } from '../../../core/public-json/misfits.ts';
import {
  isListKeys,
  resolveKeys,
  toPublicJson,
  type JsonKeys,
  type JsonLeafType,
} from '../../../core/public-json/publish.ts';

/**
 * The *facts* of a lab are the data that walkthrough checks can test: its view, plus derived fields such as each
 * database's quorum. This is their internal form, and `LabFacts` is their public form.
 */
interface ViewFacts extends Omit<LabView, 'entities'> {
  readonly verdict: VerdictSummary;
  readonly headline: Pick<VerdictSummary, 'text' | 'detail' | 'mark'>;
  readonly databases: readonly (DatabaseView & { readonly quorum: Quorum })[];
  readonly entities: readonly EntityView[];
  readonly links: readonly LabLink[];
}

/** Does not compile if the model lacks something that the public facts promise. The error names the key. */
export type FactMisfits = ExpectNone<Misfits<ViewFacts, LabFacts>>;

/** Caches the facts by view, because all checks of a step evaluate the same view. */
const factsCache = new WeakMap<LabView, LabFacts>();

/**
 * Returns the facts of a lab in their public form. They have the headline twice: `verdict` is the part that does not
 * depend on the time, and `headline` is the wording at the moment of the view.
 */
export function getLabFacts(view: LabView): LabFacts {
  const facts =
    factsCache.get(view) ??
    (toPublicJson('LabFacts', {
      ...view,
      databases: view.databases.map((database) => ({ ...database, quorum: getQuorum(database) })),
      entities: view.entities?.entities ?? [],
      links: listLabLinks(view),
      verdict: summariseVerdict(view),
      headline: computeVerdict(view, view.at),
    } satisfies ViewFacts) as LabFacts);
  factsCache.set(view, facts);
  return facts;
}

/**
 * The schema of a field in a condition: the type of a plain value, the fields of a list's items, or those of an object.
 */
export type ConditionField = JsonLeafType | { readonly items: ConditionFields } | { readonly fields: ConditionFields };

/** The schemas of fields by their names. */
export type ConditionFields = Readonly<Record<string, ConditionField | undefined>>;

/** Converts a table to the form that conditions use, e.g. `{ term: 'number' }` to `{ fields: { term: 'number' } }`. */
function toConditionField(keys: JsonKeys): ConditionField {
  const table = resolveKeys(keys);
  if (typeof table === 'string') return table;
  return isListKeys(table) ? { items: toChildFields(table[0]) } : { fields: toChildFields(table) };
}

/** Returns the fields of an object, or of a list's items. */
function toChildFields(keys: JsonKeys): ConditionFields {
  const table = resolveKeys(keys);
  // A condition selects the item of a list by its name. An item that is not an object, such as `node-1` in `leaders`,
  // is its own name.
  if (typeof table === 'string' || isListKeys(table)) return { name: 'text' };
  return Object.fromEntries(Object.entries(table).map(([name, inner]) => [name, toConditionField(inner)]));
}

/** The schema of all fields that conditions can use. */
export const conditionFields: ConditionFields = toChildFields('LabFacts');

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
