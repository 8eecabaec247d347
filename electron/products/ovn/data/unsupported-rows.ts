import { readSetColumn } from '../../../../shared/ovsdb/rows.ts';
import type { Json } from '../../../../shared/ovsdb/session.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import type { OvsdbContents } from './contents.ts';
import type { BaseType, ColumnType } from './schema.ts';

/**
 * Removes the rows with a value that only another version of the schema allows, such as a new action of an ACL. One
 * such row would make the server refuse the whole file (RFC 7047, 3.2).
 * @returns what was removed, e.g. `2 rows with another ACL.action`
 */
export function dropUnsupportedRows(contents: OvsdbContents): readonly string[] {
  const dropped = contents.tables.flatMap((table) =>
    Object.entries(contents.schema.tables[table]?.columns ?? {}).flatMap(([column, { type }]) => {
      const count = contents.removeRows(table, (row) => !fitsColumn(row[column], type));
      return count === 0 ? [] : [`${count} ${plural(count, 'row', 'rows')} with another ${table}.${column}`];
    }),
  );
  if (dropped.length > 0) contents.dropDanglingReferences();
  return dropped;
}

/** Whether a value satisfies the size limit and the constraints of its column's type. */
function fitsColumn(value: Json | undefined, type: ColumnType): boolean {
  if (value === undefined || typeof type === 'string') return true;
  // In a schema, `key` is the type of a map's keys, and also that of a set's elements.
  const { key: keyType, value: valueType, max: maxItems = 1 } = type;
  // A map is `['map', [[key, value], …]]`. Any other value is a set, or a single element.
  const isMap = Array.isArray(value) && value[0] === 'map';
  const items = isMap ? (value[1] as readonly Json[]) : readSetColumn(value);
  const fits = (item: Json) =>
    isMap && Array.isArray(item)
      ? fitsBaseType(item[0], keyType) && fitsBaseType(item[1], valueType)
      : fitsBaseType(item, keyType);
  return (maxItems === 'unlimited' || items.length <= maxItems) && items.every(fits);
}

/** Whether a single key or value satisfies the enumeration or integer range of its type. */
function fitsBaseType(atom: Json | undefined, type: BaseType | undefined): boolean {
  if (atom === undefined || typeof type !== 'object') return true;
  const { minInteger = -Infinity, maxInteger = Infinity } = type;
  if (type.enum !== undefined) return readSetColumn(type.enum as Json).includes(atom);
  return typeof atom !== 'number' || (atom >= minInteger && atom <= maxInteger);
}
