/**
 * The type of a JSON value that is published as a whole, without a list of its keys.
 * - `flag`: true or absent.
 * - `value`: a primitive that can have several types.
 * - `any`: an object with arbitrary keys.
 */
export type JsonLeafType = 'text' | 'number' | 'boolean' | 'flag' | 'value' | 'any';

/**
 * A *table* of keys, which maps a value of the internal model (`Model`) to its stable public JSON (`Json`). For
 * example, `{ name: 'text', ports: ['number'] }` publishes a string and a list of numbers. A table is one of:
 * - a leaf type such as `'text'`, which copies the value as it is;
 * - `[table]`, which applies the inner table to each item of a list;
 * - an object with one entry for each public key. Keys without an entry are not published.
 *
 * This type and those below resolve to `never` if the model does not provide what the JSON promises, so that the table
 * does not compile. This one rejects a model that can be null if the JSON cannot.
 *
 * `[A] extends [B]` tests a union as a whole, and `T & {}` removes null and undefined.
 */
export type JsonKeys<Model, Json> = [Extract<Model, null>] extends [Json] ? NonNullKeys<Model & {}, Json & {}> : never;

/** The table for a non-null value, chosen by the kind of `Json`. */
type NonNullKeys<Model, Json> = [Json] extends [Primitive]
  ? PrimitiveKeys<Model, Json>
  : [Json] extends [readonly (infer JsonItem)[]]
    ? ListKeys<Model, JsonItem>
    : ObjectKeys<Model, Json>;

/** A primitive is copied, so the model's type must fit the JSON's type. */
type PrimitiveKeys<Model, Json> = [Model] extends [Json] ? LeafOf<Json> : never;

/** A list has one table for all its items. */
type ListKeys<Model, JsonItem> = [Model] extends [readonly (infer Item)[]]
  ? readonly [JsonKeys<Item, JsonItem>]
  : never;

/** A record with arbitrary keys is copied as a whole. An object with fixed keys has an entry for each key. */
type ObjectKeys<Model, Json> = string extends keyof Json
  ? [Required<Model>] extends [Json]
    ? 'any'
    : never
  : { readonly [K in KeyOf<Json>]: Entry<Model, K, ValueAt<Json, K>> };

/**
 * The entry for the public key `K`. It is one of:
 * - a table, if the model has a key of the same name;
 * - a `RenamedEntry`, which names any other key of the model, if the model has no key `K`;
 * - a `ComputedEntry`, which is allowed for any primitive value.
 */
type Entry<Model, K extends PropertyKey, Json> =
  | (K extends KeyOf<Model>
      ? KeysOfField<ValueAt<Model, K>, Json>
      : { [Other in KeyOf<Model>]: RenamedEntry<Other, KeysOfField<ValueAt<Model, Other>, Json>> }[KeyOf<Model>])
  | ([Json] extends [Primitive | null | undefined] ? ComputedEntry<Model, Json> : never);

/** Like `JsonKeys`, but also rejects a value that can be missing in the model if the JSON requires it. */
type KeysOfField<Model, Json> = [Extract<Model, undefined>] extends [Json] ? JsonKeys<Model, Json> : never;

type Primitive = string | number | boolean;
/** The name of the leaf type for the primitive type `T`. */
type LeafOf<T> = [T] extends [true]
  ? 'flag'
  : [T] extends [boolean]
    ? 'boolean'
    : [T] extends [number]
      ? 'number'
      : [T] extends [string]
        ? 'text'
        : 'value';

/** The keys of `T`. For a union, the keys of all its members. */
type KeyOf<T> = T extends unknown ? keyof T : never;
/** The type of `T[K]`. A member of a union that lacks the key contributes `undefined`. */
type ValueAt<T, K extends PropertyKey> = T extends unknown ? (K extends keyof T ? T[K] : undefined) : never;

/** An entry whose value the model has under another key, `name`. */
class RenamedEntry<Name, Inner> {
  constructor(
    readonly name: Name,
    readonly keys: Inner,
  ) {}
}

/** An entry whose value is computed from the model. */
class ComputedEntry<Model, Json> {
  constructor(
    readonly keys: JsonLeafType,
    readonly computeValue: (model: Model) => Json,
  ) {}
}

/** Creates the entry for a public key that has another name in the model. */
export const fromModelKey = <const Name extends string, const Inner>(name: Name, keys: Inner) =>
  new RenamedEntry(name, keys);

/**
 * Creates the entry for a primitive value that the model does not have in this form, e.g. a kind that is spelt
 * differently there.
 */
export const computedKey = <Model, const Json>(leaf: JsonLeafType, valueIn: (model: Model) => Json) =>
  new ComputedEntry(leaf, valueIn);

/** {@link JsonKeys} without its type parameters, for code that walks any such table. */
export type AnyJsonKeys = JsonLeafType | readonly [AnyJsonKeys] | { readonly [key: string]: AnyEntry };
type AnyEntry = AnyJsonKeys | RenamedEntry<string, AnyJsonKeys> | ComputedEntry<unknown, unknown>;

/** Whether this table describes a list. */
export const isListKeys = (keys: AnyJsonKeys): keys is readonly [AnyJsonKeys] => Array.isArray(keys);

/** Returns the table for the value that an entry yields, whether that value is copied, renamed or computed. */
export const getEntryKeys = (entry: AnyEntry): AnyJsonKeys =>
  entry instanceof RenamedEntry || entry instanceof ComputedEntry ? entry.keys : entry;

/** Converts a value of the model to its public JSON, copying only the keys in the table. */
export function toPublicJson<Model, Json>(keys: JsonKeys<Model, Json>, value: Model): Json {
  return copyPublicPart(keys as AnyJsonKeys, value) as Json;
}

/** Walks a table and a value together, and returns the published part of the value. */
function copyPublicPart(keys: AnyJsonKeys, value: unknown): unknown {
  const isLeaf = typeof keys === 'string';
  if (value === null || value === undefined || isLeaf) return value;
  if (isListKeys(keys)) return (value as readonly unknown[]).map((item) => copyPublicPart(keys[0], item));
  const model = value as Readonly<Record<string, unknown>>;
  const json: Record<string, unknown> = {};
  for (const [key, entry] of Object.entries(keys)) {
    const modelKey = entry instanceof RenamedEntry ? entry.name : key;
    const fieldValue = entry instanceof ComputedEntry ? entry.computeValue(model) : model[modelKey];
    if (fieldValue !== undefined) json[key] = copyPublicPart(getEntryKeys(entry), fieldValue);
  }
  return json;
}
