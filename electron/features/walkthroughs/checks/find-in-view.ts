import type { LabFacts } from '../../../../shared/public/index.ts';
import type { Segment } from './conditions.ts';
import { isListAt } from './view-facts.ts';

/** An item of a list in a view, e.g. a member. */
export type Item = Readonly<Record<string, unknown>>;

/** Where the path of a condition has led. */
export interface Reached {
  /** The path without the names of items, e.g. `databases.replicas.leads`. */
  readonly field: string;
  /** The items on the way, e.g. a database and one of its replicas. */
  readonly owners: readonly Item[];
}

/** What a path names. A list counts as its length, an item as `true`, and a field without a value as null. */
export interface Value extends Reached {
  readonly value: unknown;
  /** For a list: its items before and after the filters of the path. */
  readonly list?: { readonly all: readonly Item[]; readonly kept: readonly Item[]; readonly where: Segment['where'] };
  /** For an item, whose existence is asked for. It is the last of the `owners`. */
  readonly isItem?: true;
}

/** An item that a list does not have. */
export interface Missing extends Reached {
  readonly kind: 'missing';
  readonly name: string;
  /** The items that the list has, and the filters that the wanted one had to pass. */
  readonly all: readonly Item[];
  readonly where: Segment['where'];
}

/** What knows the value does not respond, so that only an old one is known. */
export interface Silent extends Reached {
  readonly kind: 'silent';
  /** Its first response is still awaited. */
  readonly asking: boolean;
}

export type FoundInView = { readonly kind: 'values'; readonly values: readonly Value[] } | Missing | Silent;

/** Follows the path of a condition. */
export function findIn(view: LabFacts, path: readonly Segment[]): FoundInView {
  return follow(view as unknown as Item, path, { field: '', owners: [] });
}

/** What an item of a list can be called. */
export const namesOf = (item: Item): readonly string[] =>
  ['id', 'name', 'node', 'label', 'code'].map((key) => item[key]).filter((name) => typeof name === 'string');

/**
 * Whether a field has the value that a condition names. Products differ in how they write `Online`, so case does not
 * count.
 */
export const equals = (value: unknown, wanted: string): boolean => String(value).toLowerCase() === wanted.toLowerCase();

/** Whether an item passes the filters of a path. */
export const passes = (item: Item, where: Segment['where']): boolean =>
  where.every(({ key, value }) => equals(item[key] ?? 'none', value));

/** Fields that stay true while their item is silent: its identity, and what the engine knows. */
const lasting: readonly string[] = 'answers asking source observedAt kind state node name cut cutFrom'.split(' ');

function follow(item: Item, [segment, ...path]: readonly Segment[], before: Reached): FoundInView {
  if (segment === undefined) return one({ ...before, value: true, isItem: true });
  const { name, where } = segment;
  if (item['answers'] === false && !lasting.includes(name))
    return { ...before, kind: 'silent', asking: item['asking'] === true };
  if (item['state'] === 'unknown' && 'voters' in item && name !== 'state')
    return { ...before, kind: 'silent', asking: false };
  const at = { ...before, field: before.field === '' ? name : `${before.field}.${name}` };
  // JSON leaves out some lists while they are empty.
  const next = Object.hasOwn(item, name) ? item[name] : isListAt(at.field) ? [] : undefined;
  if (Array.isArray(next)) return followList(next.map(asItem), where, path, at);
  if (typeof next === 'object' && next !== null)
    return path.length === 0 ? one({ ...at, value: true }) : follow(next as Item, path, at);
  // E.g. a primary has no `sync`, and so no `sync.lag`.
  const field = [at.field, ...path.map((rest) => rest.name)].join('.');
  return one({ ...at, field, value: path.length === 0 ? (next ?? null) : null });
}

function followList(
  all: readonly Item[],
  where: Segment['where'],
  [segment, ...path]: readonly Segment[],
  at: Reached,
): FoundInView {
  const kept = all.filter((item) => passes(item, where));
  if (segment === undefined) return one({ ...at, value: kept.length, list: { all, kept, where } });
  const named = segment.name === '*' ? kept : kept.filter((item) => namesOf(item).includes(segment.name));
  if (named.length === 0) return { ...at, kind: 'missing', name: segment.name, all, where };
  const found = named.map((item) => follow(item, path, { ...at, owners: [...at.owners, item] }));
  const other = found.find(({ kind }) => kind !== 'values');
  return other ?? { kind: 'values', values: found.flatMap((each) => (each.kind === 'values' ? each.values : [])) };
}

const asItem = (item: unknown): Item => (typeof item === 'string' ? { name: item, isText: true } : (item as Item));

const one = (value: Value): FoundInView => ({ kind: 'values', values: [value] });
