import type { Json } from './session.ts';

/**
 * A row as OVSDB sends it, by column. Missing columns have their default value (RFC 7047, `update2` of
 * ovsdb-server(7)).
 */
export type OvsdbRow = Readonly<Record<string, Json>>;
/** Rows of one table by UUID. */
export type OvsdbTable = ReadonlyMap<string, OvsdbRow>;

type RowUpdate2 = { initial?: OvsdbRow; insert?: OvsdbRow; delete?: null; modify?: OvsdbRow };

/** Contents of monitored tables, updated by `update2` notifications (ovsdb-server(7) section 4.1.13). */
export class OvsdbTables {
  readonly #tables = new Map<string, Map<string, OvsdbRow>>();
  #revision = 0;

  /**
   * @param setColumnsByTable the columns that can have several elements. They must be listed, because the protocol does
   *   not distinguish them from optional columns
   */
  constructor(private readonly setColumnsByTable: Readonly<Record<string, readonly string[]>> = {}) {}

  /** Grows with each update. */
  get revision(): number {
    return this.#revision;
  }

  getTable(name: string): OvsdbTable {
    return this.#tables.get(name) ?? new Map<string, OvsdbRow>();
  }

  /** Applies a `table-updates2` object, or the response to `monitor_cond`. */
  apply(updates: Json): void {
    this.#revision += 1;
    for (const [name, rows] of Object.entries(updates as Record<string, Record<string, RowUpdate2>>)) {
      const table = this.#tables.get(name) ?? new Map<string, OvsdbRow>();
      this.#tables.set(name, table);
      for (const [uuid, update] of Object.entries(rows)) {
        if (update.initial !== undefined) table.set(uuid, update.initial);
        else if (update.insert !== undefined) table.set(uuid, update.insert);
        else if (update.modify !== undefined)
          table.set(uuid, applyRowDiff(table.get(uuid) ?? {}, update.modify, this.setColumnsByTable[name] ?? []));
        else table.delete(uuid);
      }
    }
  }
}

/**
 * Applies the `modify` part of an update to a row. For a set or map column, the update holds the difference from the
 * old value. Scalars and optional values are simply replaced (`ovsdb_datum_diff` in ovsdb-data.c).
 */
export function applyRowDiff(row: OvsdbRow, diff: OvsdbRow, setColumns: readonly string[]): OvsdbRow {
  const updated: Record<string, Json> = { ...row };
  for (const [column, value] of Object.entries(diff)) {
    const before = row[column];
    if (isTagged(value, 'map')) updated[column] = ['map', applyMapDiff(readMapPairs(before), readMapPairs(value))];
    else if (setColumns.includes(column)) updated[column] = applySetDiff(before, value);
    else updated[column] = value;
  }
  return updated;
}

/** Toggles each element of `diff`: removes the element if the set has it, and adds it otherwise. */
function applySetDiff(before: Json | undefined, diff: Json): Json {
  const old = readSetColumn(before);
  const toggled = readSetColumn(diff);
  const subtract = (elements: readonly Json[], others: readonly Json[]) => {
    const othersAsJson = new Set(others.map((other) => JSON.stringify(other)));
    return elements.filter((element) => !othersAsJson.has(JSON.stringify(element)));
  };
  return ['set', [...subtract(old, toggled), ...subtract(toggled, old)]];
}

/** Removes each pair of `diff` that the map already has, and sets each other pair. */
function applyMapDiff(before: readonly (readonly [Json, Json])[], diff: readonly (readonly [Json, Json])[]): Json {
  const result = new Map(before.map(([key, value]) => [JSON.stringify(key), [key, value] as const]));
  for (const [key, value] of diff) {
    const keyJson = JSON.stringify(key);
    const old = result.get(keyJson);
    if (old !== undefined && JSON.stringify(old[1]) === JSON.stringify(value)) result.delete(keyJson);
    else result.set(keyJson, [key, value]);
  }
  return [...result.values()];
}

/** Whether a value has OVSDB's form `[tag, contents]`, e.g. `["set", [1, 2]]`. */
function isTagged(value: Json | undefined, tag: 'set' | 'map' | 'uuid'): value is readonly [string, Json] {
  return Array.isArray(value) && value.length === 2 && value[0] === tag;
}

/** Elements of a set column, which is `["set",[…]]`, a single value, or missing. */
export function readSetColumn(value: Json | undefined): readonly Json[] {
  if (value === undefined) return [];
  return isTagged(value, 'set') ? (value[1] as readonly Json[]) : [value];
}

function readMapPairs(value: Json | undefined): readonly (readonly [Json, Json])[] {
  return isTagged(value, 'map') ? (value[1] as unknown as readonly (readonly [Json, Json])[]) : [];
}

/** A map column of strings, e.g. `external_ids`. */
export function readMapColumn(value: Json | undefined): ReadonlyMap<string, string> {
  return new Map(readMapPairs(value).map(([key, item]) => [String(key), String(item)]));
}

/** The UUIDs in a reference column. */
export function readUuidColumn(value: Json | undefined): readonly string[] {
  return readSetColumn(value).flatMap((item) => (isTagged(item, 'uuid') ? [String(item[1])] : []));
}

/** The value of a string column, or `''` if there is none. */
export function readStringColumn(value: Json | undefined): string {
  const [first] = readSetColumn(value);
  return typeof first === 'string' ? first : '';
}

/** The elements of a column of strings. */
export const readStringsColumn = (value: Json | undefined): readonly string[] => readSetColumn(value).map(String);

/** The value of an optional boolean column, or null if there is none. */
export function readBooleanColumn(value: Json | undefined): boolean | null {
  const [first] = readSetColumn(value);
  return typeof first === 'boolean' ? first : null;
}

/** The value of an integer column, or 0 if there is none. */
export function readIntegerColumn(value: Json | undefined): number {
  const [first] = readSetColumn(value);
  return typeof first === 'number' ? first : 0;
}
