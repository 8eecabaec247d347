import * as v from 'valibot';

// A type is either just the name of an atomic type, such as `integer`, or an object with further constraints.
const baseType = v.union([
  v.string(),
  v.looseObject({
    refTable: v.optional(v.string()),
    enum: v.optional(v.unknown()),
    minInteger: v.optional(v.number()),
    maxInteger: v.optional(v.number()),
  }),
]);
const columnType = v.union([
  v.string(),
  v.looseObject({
    // The type of a set's elements, or of a map's keys. Only a map has `value`.
    key: baseType,
    value: v.optional(baseType),
    max: v.optional(v.union([v.number(), v.literal('unlimited')])),
  }),
]);
const table = v.looseObject({ columns: v.record(v.string(), v.looseObject({ type: columnType })) });

/**
 * Validates the schema of an OVSDB database (RFC 7047, 3.2). Properties that are not named here are preserved, so that
 * the schema can be written back unchanged.
 */
export const ovsdbSchemaShape = v.looseObject({
  name: v.string(),
  version: v.pipe(v.string(), v.regex(/^\d+\.\d+\.\d+$/)),
  tables: v.record(v.string(), table),
});
export type OvsdbSchema = v.InferOutput<typeof ovsdbSchemaShape>;
/** The type of a column. */
export type ColumnType = v.InferOutput<typeof columnType>;
/** The type of a column's keys or values. */
export type BaseType = v.InferOutput<typeof baseType>;
type TableSchema = OvsdbSchema['tables'][string];

/**
 * Lists the columns of a table that can have several elements. A column's `max` is its maximum number of elements, and
 * 1 by default.
 */
export const listSetColumns = ({ columns }: TableSchema): readonly string[] =>
  Object.entries(columns).flatMap(([name, { type }]) =>
    typeof type !== 'string' && (type.max ?? 1) !== 1 ? [name] : [],
  );

/**
 * Lists the columns of a table that refer to rows, each with the referenced table. Maps are ignored, because the
 * Northbound has no references in them.
 */
export const listReferenceColumns = ({ columns }: TableSchema): readonly (readonly [column: string, table: string])[] =>
  Object.entries(columns).flatMap(([name, { type }]) => {
    const referencedTable = typeof type === 'string' || typeof type.key === 'string' ? undefined : type.key.refTable;
    return referencedTable === undefined ? [] : [[name, referencedTable] as const];
  });
