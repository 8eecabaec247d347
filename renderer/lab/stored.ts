import * as v from 'valibot';

/** Reads what the page has stored for a lab. Null for anything that cannot be read. */
export function readStored<T>(
  storage: Storage,
  lab: string,
  part: string,
  schema: v.GenericSchema<unknown, T>,
): T | null {
  try {
    const text = storage.getItem(`quorate.lab.${lab}.${part}`);
    if (text === null) return null;
    const result = v.safeParse(schema, JSON.parse(text));
    return result.success ? result.output : null;
  } catch {
    // Not JSON, or the browser does not allow storage.
    return null;
  }
}

/** Stores a value. It is no error if the storage is full or not allowed, because only a convenience is lost. */
export function keepStored(storage: Storage, lab: string, part: string, value: unknown): void {
  try {
    storage.setItem(`quorate.lab.${lab}.${part}`, JSON.stringify(value));
  } catch {
    return;
  }
}

/** Removes a value of a lab that is gone, so that a new one with its name does not inherit it. */
export function forgetStored(storage: Storage, lab: string, part: string): void {
  try {
    storage.removeItem(`quorate.lab.${lab}.${part}`);
  } catch {
    return;
  }
}

export const placesSchema = v.record(v.string(), v.object({ x: v.number(), y: v.number() }));
export const layersSchema = v.record(v.picklist(['replication', 'management', 'tunnels', 'logical']), v.boolean());
export const sizesSchema = v.object({
  side: v.nullable(v.number()),
  /** Missing in older data. */
  steps: v.optional(v.nullable(v.number()), null),
  dock: v.nullable(v.number()),
  dockShown: v.boolean(),
});
