import type { LabFacts } from '../../../../shared/public/index.ts';
import type { PathSegment } from './conditions.ts';
import { isListField } from './view-facts.ts';

/** An item of a list in the lab's view, e.g. a member. */
export type ViewItem = Readonly<Record<string, unknown>>;

/** The location in the view to which the path of a condition has led. */
export interface ViewLocation {
  /** The path without the names of items, e.g. `databases.replicas.leads`. */
  readonly fieldPath: string;
  /** The list items along the path, e.g. a database and one of its replicas. */
  readonly itemsOnPath: readonly ViewItem[];
}

/**
 * The value at the end of a path. It is a list's length, `true` for an object, and null for a field without a value.
 */
export interface ViewValue extends ViewLocation {
  readonly value: unknown;
  /** Set if the path ends at a list. */
  readonly list?: {
    readonly allItems: readonly ViewItem[];
    readonly filteredItems: readonly ViewItem[];
    readonly where: PathSegment['filters'];
  };
  /**
   * Set if the path ends at a list item, so that the condition tests its existence. The item is the last of
   * `itemsOnPath`.
   */
  readonly isItem?: true;
}

/** The result for a path that names an item which the list does not have. */
export interface MissingViewItem extends ViewLocation {
  readonly kind: 'missing';
  readonly name: string;
  readonly allItems: readonly ViewItem[];
  readonly filters: PathSegment['filters'];
}

/** The result for a path whose source does not respond, so that only a stale value is known. */
export interface UnresponsiveViewSource extends ViewLocation {
  readonly kind: 'silent';
  /** Whether the source's first response is still pending. */
  readonly asking: boolean;
}

/** The result of following a path. There are several values if the path matches several items, e.g. with `*`. */
export type ViewLookup =
  | { readonly kind: 'values'; readonly values: readonly ViewValue[] }
  | MissingViewItem
  | UnresponsiveViewSource;

/**
 * Follows the path of a walkthrough condition, such as `members[status=ONLINE].node-2.status`, through the lab's view.
 * In an object, a segment names a field. In a list, it names an item, or all items with `*`. The filters in brackets
 * (`where`) narrow the list that a segment names.
 */
export function lookUpViewPath(view: LabFacts, path: readonly PathSegment[]): ViewLookup {
  return followObject(view as unknown as ViewItem, path, { fieldPath: '', itemsOnPath: [] });
}

/** Returns the names by which a path can refer to a list item. */
export const listItemNames = (item: ViewItem): readonly string[] =>
  ['id', 'name', 'node', 'label', 'code'].map((key) => item[key]).filter((name) => typeof name === 'string');

/**
 * Whether a field has the value that a condition expects. Case is ignored, because products differ in how they write
 * `Online`.
 */
export const equalsIgnoringCase = (value: unknown, expected: string): boolean =>
  String(value).toLowerCase() === expected.toLowerCase();

/** Whether an item passes the filters of a path. A field without a value matches `none`. */
export const matchesFilters = (item: ViewItem, where: PathSegment['filters']): boolean =>
  where.every(({ key, value }) => equalsIgnoringCase(item[key] ?? 'none', value));

/** The fields that stay valid while their item does not respond: its identity, and what the engine knows. */
const alwaysCurrentFields: readonly string[] =
  'answers asking source observedAt kind state node name cut cutFrom'.split(' ');

/** Follows the remaining path from an object, whose field the first segment names. */
function followObject(
  item: ViewItem,
  [segment, ...restOfPath]: readonly PathSegment[],
  parent: ViewLocation,
): ViewLookup {
  if (segment === undefined) return singleValue({ ...parent, value: true, isItem: true });
  const { name, filters } = segment;
  const isQuorum = 'voters' in item;
  if (item['answers'] === false && !alwaysCurrentFields.includes(name))
    return { ...parent, kind: 'silent', asking: item['asking'] === true };
  // If the state of a quorum is unknown, its other fields are stale too.
  if (isQuorum && item['state'] === 'unknown' && name !== 'state') return { ...parent, kind: 'silent', asking: false };
  // Until its first response, a working server would count as a lost one.
  const replicas = name === 'quorum' && Array.isArray(item['replicas']) ? item['replicas'].map(asItem) : [];
  if (replicas.some((replica) => replica['asking'] === true)) return { ...parent, kind: 'silent', asking: true };
  const location = { ...parent, fieldPath: parent.fieldPath === '' ? name : `${parent.fieldPath}.${name}` };
  // Treat a missing list as empty, because the JSON omits some lists while they are empty.
  const getDefault = () => (isListField(location.fieldPath) ? [] : undefined);
  const child = Object.hasOwn(item, name) ? item[name] : getDefault();
  if (Array.isArray(child)) return followList(child.map(asItem), filters, restOfPath, location);
  if (typeof child === 'object' && child !== null)
    return restOfPath.length === 0
      ? singleValue({ ...location, value: true })
      : followObject(child as ViewItem, restOfPath, location);
  // A path through a missing field has no value: e.g. a primary has no `sync`, and so no `sync.lag`.
  const field = [location.fieldPath, ...restOfPath.map((remaining) => remaining.name)].join('.');
  return singleValue({ ...location, fieldPath: field, value: restOfPath.length === 0 ? (child ?? null) : null });
}

/**
 * Follows the remaining path from a list, whose items the first segment names. If the path fails for one of several
 * items, that failure is the result.
 */
function followList(
  allItems: readonly ViewItem[],
  where: PathSegment['filters'],
  [segment, ...restOfPath]: readonly PathSegment[],
  location: ViewLocation,
): ViewLookup {
  const filteredItems = allItems.filter((item) => matchesFilters(item, where));
  if (segment === undefined)
    return singleValue({
      ...location,
      value: filteredItems.length,
      list: { allItems, filteredItems, where },
    });
  const namedItems =
    segment.name === '*' ? filteredItems : filteredItems.filter((item) => listItemNames(item).includes(segment.name));
  if (namedItems.length === 0) return { ...location, kind: 'missing', name: segment.name, allItems, filters: where };
  const lookups = namedItems.map((item) =>
    followObject(item, restOfPath, { ...location, itemsOnPath: [...location.itemsOnPath, item] }),
  );
  const failedLookup = lookups.find(({ kind }) => kind !== 'values');
  return (
    failedLookup ?? {
      kind: 'values',
      values: lookups.flatMap((lookup) => (lookup.kind === 'values' ? lookup.values : [])),
    }
  );
}

/**
 * Converts a list element to an item. A string becomes an item with that name, so that a path can test whether the list
 * contains it.
 */
const asItem = (item: unknown): ViewItem =>
  typeof item === 'string' ? { name: item, isText: true } : (item as ViewItem);

const singleValue = (value: ViewValue): ViewLookup => ({ kind: 'values', values: [value] });
