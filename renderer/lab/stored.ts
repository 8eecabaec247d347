import * as v from 'valibot';

/**
 * Reads a value that is stored in the browser for a lab. Returns null if it is missing, unreadable or does not match
 * the schema.
 */
export function readStored<T>(
  storage: Storage,
  lab: string,
  key: string,
  schema: v.GenericSchema<unknown, T>,
): T | null {
  try {
    const text = storage.getItem(`quorate.lab.${lab}.${key}`);
    if (text === null) return null;
    const result = v.safeParse(schema, JSON.parse(text));
    return result.success ? result.output : null;
  } catch {
    // Not JSON, or the browser does not allow storage.
    return null;
  }
}

/**
 * Stores a value for a lab in the browser. A full or forbidden storage is ignored, because these values are only
 * conveniences.
 */
export function writeStored(storage: Storage, lab: string, key: string, value: unknown): void {
  try {
    storage.setItem(`quorate.lab.${lab}.${key}`, JSON.stringify(value));
  } catch {
    return;
  }
}

/** Removes a stored value of a destroyed lab, so that a new lab with the same name does not inherit it. */
export function removeStored(storage: Storage, lab: string, key: string): void {
  try {
    storage.removeItem(`quorate.lab.${lab}.${key}`);
  } catch {
    return;
  }
}

/** The stored positions of the cards that the user has moved on the canvas. */
export const positionsSchema = v.record(v.string(), v.object({ x: v.number(), y: v.number() }));
/** The stored choice of canvas layers. */
export const layersSchema = v.record(v.picklist(['replication', 'management', 'tunnels', 'logical']), v.boolean());
/** The stored sizes of the lab screen's panels, in pixels. Null stands for the default size. */
export const sizesSchema = v.object({
  /** The width of the side panel. */
  side: v.nullable(v.number()),
  /** The width of the walkthrough pane. Data stored by older versions lacks it. */
  steps: v.optional(v.nullable(v.number()), null),
  /** The height of the dock. */
  dock: v.nullable(v.number()),
  dockShown: v.boolean(),
});
