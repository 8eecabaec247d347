/**
 * The type of a JSON value that has no keys of its own. `flag` is true or absent, `value` can have several types, and
 * `any` is an object whose keys are data.
 */
export type JsonLeafType = 'text' | 'number' | 'boolean' | 'flag' | 'value' | 'any';

/**
 * A table that maps a value of the internal model (`Model`) to its public JSON (`Json`), which is a stable interface.
 * For example, `{ name: 'text', ports: ['number'] }` publishes a string and a list of numbers. A table is one of:
 * - a leaf type such as `'text'`, which copies the value as it is;
 * - `[table]`, which applies the inner table to each item of a list;
 * - an object with one entry for each public key. Keys without an entry are not published.
 * If the model does not provide what the public type promises, this type resolves to `never`, so that the table does
 * not compile. Here, that is the case if the model can be null but the JSON cannot.
 * Two idioms recur below: `[A] extends [B]` tests a union as a whole, and `T & {}` removes null and undefined.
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
 * - `Renamed`, which names any other key of the model, if the model has no key `K`;
 * - `Computed`, which is allowed for any primitive value.
 */
type Entry<Model, K extends PropertyKey, Json> =
  | (K extends KeyOf<Model>
      ? RequiredKeys<ValueAt<Model, K>, Json>
      : { [Other in KeyOf<Model>]: Renamed<Other, RequiredKeys<ValueAt<Model, Other>, Json>> }[KeyOf<Model>])
  | ([Json] extends [Primitive | null | undefined] ? Computed<Model, Json> : never);

/** Ensures that a key which is required in the JSON is also required in the model. */
type RequiredKeys<Model, Json> = [Extract<Model, undefined>] extends [Json] ? JsonKeys<Model, Json> : never;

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

/** An entry whose value the model has under another key: `name` is that key, and `keys` is the value's table. */
class Renamed<Name, Inner> {
  constructor(
    readonly name: Name,
    readonly keys: Inner,
  ) {}
}

/**
 * An entry whose value is computed: `valueIn` derives the value from the model, and `keys` is the value's leaf type.
 */
class Computed<Model, Json> {
  constructor(
    readonly keys: JsonLeafType,
    readonly valueIn: (model: Model) => Json,
  ) {}
}

/** Creates the entry for a public key that has another name in the model. */
export const fromModelKey = <const Name extends string, const Inner>(name: Name, keys: Inner) =>
  new Renamed(name, keys);

/**
 * Creates the entry for a plain value that the model does not have in this form, e.g. a word that has been renamed in
 * the model.
 */
export const computedKey = <Model, const Json>(leaf: JsonLeafType, valueIn: (model: Model) => Json) =>
  new Computed(leaf, valueIn);

/** {@link JsonKeys} without its type parameters, for code that walks any such table. */
export type AnyJsonKeys = JsonLeafType | readonly [AnyJsonKeys] | { readonly [key: string]: AnyEntry };
type AnyEntry = AnyJsonKeys | Renamed<string, AnyJsonKeys> | Computed<unknown, unknown>;

/** Whether this table describes a list. */
export const isListKeys = (keys: AnyJsonKeys): keys is readonly [AnyJsonKeys] => Array.isArray(keys);

/** Returns the table for the value that an entry yields, whether that value is copied, renamed or computed. */
export const getEntryKeys = (entry: AnyEntry): AnyJsonKeys =>
  entry instanceof Renamed || entry instanceof Computed ? entry.keys : entry;

/** Converts a value of the model to its public JSON, copying only the keys in the table. */
export function toPublicJson<Model, Json>(keys: JsonKeys<Model, Json>, value: Model): Json {
  return copy(keys as AnyJsonKeys, value) as Json;
}

/** Walks a table and a value together, and returns the published part of the value. */
function copy(keys: AnyJsonKeys, value: unknown): unknown {
  // A table that is a string is a leaf type.
  if (value === null || value === undefined || typeof keys === 'string') return value;
  if (isListKeys(keys)) return (value as readonly unknown[]).map((item) => copy(keys[0], item));
  const model = value as Readonly<Record<string, unknown>>;
  const json: Record<string, unknown> = {};
  for (const [key, entry] of Object.entries(keys)) {
    const fieldValue =
      entry instanceof Computed ? entry.valueIn(model) : model[entry instanceof Renamed ? entry.name : key];
    if (fieldValue !== undefined) json[key] = copy(getEntryKeys(entry), fieldValue);
  }
  return json;
}
