/**
 * The type of a JSON value that has no keys of its own. `flag` is true or absent, `value` can have several types, and
 * `any` is an object whose keys are data.
 */
export type JsonLeafType = 'text' | 'number' | 'boolean' | 'flag' | 'value' | 'any';

/**
 * A table that maps a value of the internal model to its public JSON, which is a stable interface. For example,
 * `{ name: 'text', ports: ['number'] }` publishes a string and a list of numbers. A leaf type copies the value,
 * `[KEYS]` describes a list, and an object has an entry for each public key. Anything without an entry is not
 * published.
 * The types below resolve to `never`, so that the table does not compile, if the model does not provide what the public
 * type promises. `[A] extends [B]` tests a union as a whole, and `T & {}` removes null and undefined.
 */
export type JsonKeys<Model, Json> = [Extract<Model, null>] extends [Json] ? NonNullKeys<Model & {}, Json & {}> : never;

/**
 * The table for a non-null value. The cases are, in order: a primitive, a list, a record with arbitrary keys, and an
 * object with fixed keys.
 */
type NonNullKeys<Model, Json> = [Json] extends [Primitive]
  ? [Model] extends [Json]
    ? LeafOf<Json>
    : never
  : [Json] extends [readonly (infer JsonItem)[]]
    ? [Model] extends [readonly (infer Item)[]]
      ? readonly [JsonKeys<Item, JsonItem>]
      : never
    : string extends keyof Json
      ? [Required<Model>] extends [Json]
        ? 'any'
        : never
      : { readonly [K in KeyOf<Json>]: Entry<Model, K, ValueAt<Json, K>> };

/**
 * The entry for one public key. The model has the key under the same name, or under another name (`Renamed`), or the
 * value is computed (`Computed`).
 */
type Entry<Model, K extends PropertyKey, Json> =
  | (K extends KeyOf<Model>
      ? RequiredKeys<ValueAt<Model, K>, Json>
      : { [Other in KeyOf<Model>]: Renamed<Other, RequiredKeys<ValueAt<Model, Other>, Json>> }[KeyOf<Model>])
  | ([Json] extends [Primitive | null | undefined] ? Computed<Model, Json> : never);

/** Ensures that a key which is required in the JSON is also required in the model. */
type RequiredKeys<Model, Json> = [Extract<Model, undefined>] extends [Json] ? JsonKeys<Model, Json> : never;

type Primitive = string | number | boolean;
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
type ValueAt<T, K extends PropertyKey> = T extends unknown ? (K extends keyof T ? T[K] : undefined) : never;

class Renamed<Name, Inner> {
  constructor(
    readonly name: Name,
    readonly keys: Inner,
  ) {}
}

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

function copy(keys: AnyJsonKeys, value: unknown): unknown {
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
