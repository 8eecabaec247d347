/**
 * A value without keys of its own. `flag` is true or missing, `value` has several types, and `any` is an object whose
 * keys are data.
 */
export type Leaf = 'text' | 'number' | 'boolean' | 'flag' | 'value' | 'any';

/**
 * How a value of the model becomes public JSON: a leaf is copied, `[KEYS]` is a list, and an object has an entry for
 * each public key. What has no entry is not published. It does not compile if an entry is missing, or if the model no
 * longer has what the public type promises.
 */
export type Keys<Model, Json> = [Extract<Model, null>] extends [Json] ? Present<Model & {}, Json & {}> : never;

type Present<Model, Json> = [Json] extends [Plain]
  ? [Model] extends [Json]
    ? LeafOf<Json>
    : never
  : [Json] extends [readonly (infer JsonItem)[]]
    ? [Model] extends [readonly (infer Item)[]]
      ? readonly [Keys<Item, JsonItem>]
      : never
    : string extends keyof Json
      ? [Required<Model>] extends [Json]
        ? 'any'
        : never
      : { readonly [K in KeyOf<Json>]: Entry<Model, K, At<Json, K>> };

/** A key that the model has under the same name, under another one, or not as it is published. */
type Entry<Model, K extends PropertyKey, Json> =
  | (K extends KeyOf<Model>
      ? Always<At<Model, K>, Json>
      : { [Other in KeyOf<Model>]: From<Other, Always<At<Model, Other>, Json>> }[KeyOf<Model>])
  | ([Json] extends [Plain | null | undefined] ? Computed<Model, Json> : never);

/** A key that cannot be missing in JSON cannot be missing in the model. */
type Always<Model, Json> = [Extract<Model, undefined>] extends [Json] ? Keys<Model, Json> : never;

type Plain = string | number | boolean;
type LeafOf<T> = [T] extends [true]
  ? 'flag'
  : [T] extends [boolean]
    ? 'boolean'
    : [T] extends [number]
      ? 'number'
      : [T] extends [string]
        ? 'text'
        : 'value';

/** The members of a union count as one object. */
type KeyOf<T> = T extends unknown ? keyof T : never;
type At<T, K extends PropertyKey> = T extends unknown ? (K extends keyof T ? T[K] : undefined) : never;

class From<Name, Inner> {
  constructor(
    readonly name: Name,
    readonly keys: Inner,
  ) {}
}

class Computed<Model, Json> {
  constructor(
    readonly keys: Leaf,
    readonly valueIn: (model: Model) => Json,
  ) {}
}

/** The entry for a key that has another name in the model. */
export const from = <const Name extends string, const Inner>(name: Name, keys: Inner) => new From(name, keys);

/** The entry for a plain value that the model does not have in this form, e.g. a word that it has renamed. */
export const computed = <Model, const Json>(leaf: Leaf, valueIn: (model: Model) => Json) => new Computed(leaf, valueIn);

/** {@link Keys} without their types, for code that follows any of them. */
export type AnyKeys = Leaf | readonly [AnyKeys] | { readonly [key: string]: AnyEntry };
type AnyEntry = AnyKeys | From<string, AnyKeys> | Computed<unknown, unknown>;

/** Whether these are the keys of a list. */
export const isList = (keys: AnyKeys): keys is readonly [AnyKeys] => Array.isArray(keys);

/** The keys of the value that an entry yields, wherever that comes from. */
export const keysOf = (entry: AnyEntry): AnyKeys =>
  entry instanceof From || entry instanceof Computed ? entry.keys : entry;

/** Copies what the keys name, and nothing else. */
export function publish<Model, Json>(keys: Keys<Model, Json>, value: Model): Json {
  return copy(keys as AnyKeys, value) as Json;
}

function copy(keys: AnyKeys, value: unknown): unknown {
  if (value === null || value === undefined || typeof keys === 'string') return value;
  if (isList(keys)) return (value as readonly unknown[]).map((item) => copy(keys[0], item));
  const model = value as Readonly<Record<string, unknown>>;
  const json: Record<string, unknown> = {};
  for (const [key, entry] of Object.entries(keys)) {
    const part = entry instanceof Computed ? entry.valueIn(model) : model[entry instanceof From ? entry.name : key];
    if (part !== undefined) json[key] = copy(keysOf(entry), part);
  }
  return json;
}
