import { readSetColumn, type OvsdbRow } from '../../../../shared/ovsdb/rows.ts';
import type { Json } from '../../../../shared/ovsdb/session.ts';
import { listReferenceColumns, type OvsdbSchema } from './schema.ts';
import { formatOvsdbRecord } from './records.ts';

/**
 * An editable in-memory copy of an OVSDB database: its schema and all rows. It is used to adapt a user's Northbound
 * file before it is loaded into a lab.
 */
export class OvsdbContents {
  readonly #tables = new Map<string, Map<string, OvsdbRow>>();

  constructor(public schema: OvsdbSchema) {}

  /** Returns the mutable map of a table's rows by UUID. */
  rows(table: string): Map<string, OvsdbRow> {
    const rows = this.#tables.get(table) ?? new Map<string, OvsdbRow>();
    this.#tables.set(table, rows);
    return rows;
  }

  /** The names of the tables that have rows. */
  get tables(): readonly string[] {
    return [...this.#tables].filter(([, rows]) => rows.size > 0).map(([name]) => name);
  }

  /** Removes the matching rows of a table, by default all of them. @returns how many rows were removed */
  removeRows(table: string, matches: (row: OvsdbRow) => boolean = () => true): number {
    const rows = this.rows(table);
    const countBefore = rows.size;
    for (const [uuid, row] of rows) if (matches(row)) rows.delete(uuid);
    return countBefore - rows.size;
  }

  /** Replaces each row of a table with the result of `change`. */
  editRows(table: string, change: (row: OvsdbRow) => OvsdbRow): void {
    const rows = this.rows(table);
    for (const [uuid, row] of rows) rows.set(uuid, change(row));
  }

  /**
   * Changes the schema as `ovsdb-tool convert` does: tables and columns that the new schema lacks are dropped.
   * @returns the names of the dropped tables and columns that had values, e.g. `QoS` or `ACL.tier`
   */
  convertToSchema(schema: OvsdbSchema): readonly string[] {
    const droppedWithValues = new Set<string>();
    for (const table of this.tables) {
      const columns = schema.tables[table]?.columns;
      if (columns === undefined) {
        droppedWithValues.add(table);
        this.removeRows(table);
        continue;
      }
      this.editRows(table, (row) => {
        const droppedColumns = Object.keys(row).filter((column) => !Object.hasOwn(columns, column));
        for (const column of droppedColumns)
          if (!isDefaultValue(row[column])) droppedWithValues.add(`${table}.${column}`);
        return omitColumns(row, droppedColumns);
      });
    }
    this.schema = schema;
    return [...droppedWithValues];
  }

  /** Removes the references to rows that are gone. */
  dropDanglingReferences(): void {
    for (const [table, tableSchema] of Object.entries(this.schema.tables)) {
      for (const [column, referencedTable] of listReferenceColumns(tableSchema)) {
        // A reference is `['uuid', UUID]`.
        const isTargetPresent = (reference: Json) =>
          Array.isArray(reference) && this.rows(referencedTable).has(String(reference[1]));
        this.editRows(table, (row) => {
          const references = readSetColumn(row[column]);
          return references.every(isTargetPresent)
            ? row
            : { ...row, [column]: ['set', references.filter(isTargetPresent)] };
        });
      }
    }
  }

  /**
   * Serialises the contents as a standalone database file in the format of `ovsdb-client backup`: the schema, and one
   * transaction with all rows.
   */
  toFile(): string {
    const tables = this.tables.map((table) => [table, Object.fromEntries(this.rows(table))] as const);
    return formatOvsdbRecord(this.schema) + formatOvsdbRecord({ ...Object.fromEntries(tables), _date: Date.now() });
  }
}

/**
 * Whether a value is its column's default: an empty set or map (`['set', []]`), an empty string, 0 or false. In the
 * output of `ovsdb-client backup`, columns that were never set have these values.
 */
const isDefaultValue = (value: Json | undefined): boolean =>
  Array.isArray(value)
    ? Array.isArray(value[1]) && value[1].length === 0
    : value === '' || value === 0 || value === false;

/** Returns the row without these columns, which resets them to their default values. */
export const omitColumns = (row: OvsdbRow, columns: readonly string[]): OvsdbRow =>
  columns.some((column) => column in row)
    ? Object.fromEntries(Object.entries(row).filter(([column]) => !columns.includes(column)))
    : row;
