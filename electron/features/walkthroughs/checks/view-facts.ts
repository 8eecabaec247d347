import { labLinks } from '../../../../shared/links/reach.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { EntityView } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { Quorum } from '../../../../shared/model/quorum.ts';
import type { LabFacts } from '../../../../shared/public/index.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { summaryOf } from '../../../../shared/verdict/summary.ts';
import { verdictOf } from '../../../../shared/verdict/verdict.ts';
import { databaseKeys } from '../../../core/public-json/database.ts';
import { isList, keysOf, publish, type AnyKeys, type Keys, type Leaf } from '../../../core/public-json/keys.ts';
import { entityKeys, labKeys, labLinkKeys, type JudgedView } from '../../../core/public-json/lab.ts';

interface ViewFacts extends Omit<JudgedView, 'entities'> {
  readonly databases: readonly (DatabaseView & { readonly quorum: Quorum })[];
  readonly entities: readonly EntityView[];
  readonly links: readonly LabLink[];
}

const factKeys: Keys<ViewFacts, LabFacts> = {
  ...labKeys,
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
 * Converts the internal view of a lab to its public form, which is all that the conditions of walkthrough checks can
 * refer to.
 */
export function factsOf(view: LabView): LabFacts {
  const facts =
    factsCache.get(view) ??
    publish<ViewFacts, LabFacts>(factKeys, {
      ...view,
      databases: view.databases.map((database) => ({ ...database, quorum: quorumOf(database) })),
      entities: view.entities?.entities ?? [],
      links: labLinks(view),
      verdict: summaryOf(view),
      headline: verdictOf(view, view.at),
    });
  factsCache.set(view, facts);
  return facts;
}

/** The schema of a field in a condition: a plain value, a list, or an object. */
export type Field = Leaf | { readonly items: Fields } | { readonly fields: Fields };

/** The schemas of fields by their names. */
export type Fields = Readonly<Record<string, Field | undefined>>;

function toField(keys: AnyKeys): Field {
  if (typeof keys === 'string') return keys;
  return isList(keys) ? { items: toFields(keys[0]) } : { fields: toFields(keys) };
}

/**
 * Converts a table of public keys to field schemas. A string in a list is treated as an item with that name, so that a
 * condition can test whether the list contains it.
 */
const toFields = (keys: AnyKeys): Fields =>
  typeof keys === 'string' || isList(keys)
    ? { name: 'text' }
    : Object.fromEntries(Object.entries(keys).map(([name, entry]) => [name, toField(keysOf(entry))]));

/** The schema of all fields that conditions can use. */
export const allFields: Fields = toFields(factKeys as AnyKeys);

/**
 * Whether a field is a list.
 * @param path the field's path without the names of items, e.g. `databases.replicas.cutFrom`
 */
export function isListAt(path: string): boolean {
  const descend = (field: Field | undefined, key: string) =>
    typeof field === 'object' ? ('items' in field ? field.items : field.fields)[key] : undefined;
  const field = path.split('.').reduce(descend, { fields: allFields });
  return typeof field === 'object' && 'items' in field;
}
