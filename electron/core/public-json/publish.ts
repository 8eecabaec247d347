import { computedKeys } from './computed-keys.ts';
import { keyTables } from './tables.generated.ts';

/**
 * The type of a JSON value that is published as a whole, without a list of its keys.
 * - `flag`: true or absent.
 * - `value`: a primitive that can have several types.
 * - `any`: an object with arbitrary keys.
 */
export type JsonLeafType = 'text' | 'number' | 'boolean' | 'flag' | 'value' | 'any';

/**
 * Describes what is published of a value: all of it (a leaf), each item of a list (`[keys]`), or the listed keys of an
 * object. The name of a type in `shared/public/` stands for the table of that type.
 */
export type JsonKeys = keyof typeof keyTables | ResolvedKeys;
type ResolvedKeys = JsonLeafType | readonly [JsonKeys] | { readonly [key: string]: JsonKeys };

const tablesByName: Readonly<Record<string, ResolvedKeys>> = keyTables;
const computedByName: Readonly<Record<string, Readonly<Record<string, (model: never) => unknown>>>> = computedKeys;

/** Replaces the name of a type by its table. */
export const resolveKeys = (keys: JsonKeys): ResolvedKeys =>
  (typeof keys === 'string' ? tablesByName[keys] : undefined) ?? (keys as ResolvedKeys);

/** Whether this table describes a list. */
export const isListKeys = (keys: JsonKeys): keys is readonly [JsonKeys] => Array.isArray(keys);

/**
 * Converts a value of the model to its public JSON. It copies only the keys in the table, in the table's order. Check
 * with `Misfits` that the model provides them.
 */
export function toPublicJson(keys: JsonKeys, value: unknown): unknown {
  const table = resolveKeys(keys);
  if (value === null || value === undefined || typeof table === 'string') return value;
  if (isListKeys(table)) return (value as readonly unknown[]).map((item) => toPublicJson(table[0], item));
  const computed = typeof keys === 'string' ? computedByName[keys] : undefined;
  const json: Record<string, unknown> = {};
  for (const [key, inner] of Object.entries(table)) {
    const compute = computed?.[key];
    const field = compute ? compute(value as never) : (value as Readonly<Record<string, unknown>>)[key];
    if (field !== undefined) json[key] = toPublicJson(inner, field);
  }
  return json;
}
