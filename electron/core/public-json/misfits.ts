import type { computedKeys, TypesWithComputedKeys } from './computed-keys.ts';

/** Does not compile unless its argument is `never`. */
export type ExpectNone<Paths extends never> = Paths;

/**
 * The paths, such as `.nodes[].state`, at which a type of the model does not provide what a public type promises. It is
 * `never` if the model fits. Unlike plain assignability, it also rejects an optional key that the model does not have,
 * which is what renaming a field would leave behind.
 *
 * `[A] extends [B]` tests a union as a whole, and `T & {}` removes null and undefined. `Outer` collects the enclosing
 * objects, so that the check of a type that contains itself ends.
 */
export type Misfits<Model, Json, Path extends string = '', Outer = never> = [Extract<Model, null | undefined>] extends [
  Json,
]
  ? ValueMisfits<Model & {}, Json & {}, Path, Outer>
  : Path;

/** Primitives, and records with arbitrary keys, are copied as they are. */
type ValueMisfits<Model, Json, Path extends string, Outer> = [Json] extends [string | number | boolean]
  ? Unless<Model, Json, Path>
  : [Json] extends [readonly (infer JsonItem)[]]
    ? [Model] extends [readonly (infer Item)[]]
      ? Misfits<Item, JsonItem, `${Path}[]`, Outer>
      : Path
    : string extends keyof Json
      ? Unless<Required<Model>, Json, Path>
      : Exactly<[Model, Json]> extends Outer
        ? never
        : KeyMisfits<Model, Json, KeyOf<Json>, Path, Outer | Exactly<[Model, Json]>>;

/** Checks each key in the union `Key`. */
type KeyMisfits<Model, Json, Key, Path extends string, Outer> = Key extends string
  ? SourceOf<Model, ComputedKeysOf<Json>, Key> extends [infer Source]
    ? Misfits<Source, ValueAt<Json, Key>, `${Path}.${Key}`, Outer>
    : `${Path}.${Key}`
  : never;

/** The type of the value from which a public key is taken, as `[T]`. It is null if there is no such value. */
type SourceOf<Model, Computed, Key extends string> =
  Key extends KeyOf<Computed>
    ? ValueAt<Computed, Key> extends (model: Model) => infer Result
      ? [Result]
      : null
    : Key extends KeyOf<Model>
      ? [ValueAt<Model, Key>]
      : null;

/** The entry of `computedKeys` for a public type, or `never`. */
type ComputedKeysOf<Json, Name = keyof TypesWithComputedKeys> = Name extends keyof TypesWithComputedKeys
  ? Exactly<Json> extends Exactly<TypesWithComputedKeys[Name]>
    ? (typeof computedKeys)[Name]
    : never
  : never;

type Unless<Model, Json, Path> = [Model] extends [Json] ? never : Path;
/** Extends `Exactly<U>` only if `T` and `U` have the same keys, and are assignable to each other. */
type Exactly<T> = (value: [T, KeyOf<T>]) => [T, KeyOf<T>];
/** The keys of `T`. For a union, the keys of all its members. */
type KeyOf<T> = T extends unknown ? keyof T : never;
/** The type of `T[K]`. A member of a union that lacks the key contributes `undefined`. */
type ValueAt<T, K extends PropertyKey> = T extends unknown ? (K extends keyof T ? T[K] : undefined) : never;
