import type { SqlitePages } from './replay.ts';

/**
 * A table row, by column name. Integers are given as text, and blobs and floats as hexadecimal digits. An
 * `INTEGER PRIMARY KEY` is null, because SQLite stores it as the row ID.
 */
export type SqliteRow = Readonly<Record<string, string | null>>;

/** The contents of a database: the rows of each table, by table name and row ID. */
export type SqliteTables = ReadonlyMap<string, ReadonlyMap<number, SqliteRow>>;

/**
 * Parses all tables from the raw pages of an SQLite database (sqlite.org/fileformat2.html, sections 1.6 and 2). The
 * format is parsed here because Node 20 has no SQLite module, and a stopped lab node cannot run `sqlite3`.
 * @throws RangeError if a page is missing or has an unknown format
 */
export function readSqliteTables(pages: SqlitePages): SqliteTables {
  if (pages.size === 0) return new Map();
  const schema = [...readRows(pages, 1, ['type', 'name', 'table', 'root', 'sql']).values()];
  return new Map(
    schema
      .filter(({ type }) => type === 'table')
      .map(({ name, root, sql }) => [name ?? '', readRows(pages, Number(root), parseColumnNames(sql ?? ''))]),
  );
}

/**
 * Returns the first word of each comma-separated part of `CREATE TABLE name (…)`. Table constraints are included but
 * harmless: they follow the columns, so no value is matched with them.
 */
function parseColumnNames(sql: string): readonly string[] {
  const parts = sql.slice(sql.indexOf('(') + 1).replace(/\([^()]*\)/g, '');
  return parts.split(',').map((part) => /\w+/.exec(part)?.[0] ?? '');
}

/**
 * Reads all rows of the table whose B-tree starts at the page `root`. Page type 5 is an interior page and 13 a leaf;
 * page 1 begins with the 100-byte file header.
 */
function readRows(pages: SqlitePages, root: number, columns: readonly string[]): ReadonlyMap<number, SqliteRow> {
  const rows = new Map<number, SqliteRow>();
  // The pages to visit. A set visits each page once, so the loop ends even if a damaged tree has a cycle.
  const pageNumbers = new Set([root]);
  for (const number of pageNumbers) {
    const page = getPage(pages, number);
    const headerOffset = number === 1 ? 100 : 0;
    const kind = page.readUInt8(headerOffset);
    if (kind !== 5 && kind !== 13) throw new RangeError(`page ${number} is not part of a table`);
    const isLeaf = kind === 13;
    for (let n = 0; n < page.readUInt16BE(headerOffset + 3); n++) {
      const cell = page.readUInt16BE(headerOffset + (isLeaf ? 8 : 12) + 2 * n);
      if (!isLeaf) pageNumbers.add(page.readUInt32BE(cell));
      else {
        const [size, afterSize] = readVarint(page, cell);
        const [id, start] = readVarint(page, afterSize);
        const values = readRecord(readPayload(pages, page, start, size));
        rows.set(id, Object.fromEntries(values.map((value, at) => [columns[at] ?? String(at), value])));
      }
    }
    if (!isLeaf) pageNumbers.add(page.readUInt32BE(headerOffset + 8));
  }
  return rows;
}

/** Returns the payload of a cell. The part that does not fit into its page continues in a chain of overflow pages. */
function readPayload(pages: SqlitePages, page: Buffer, start: number, size: number): Buffer {
  const maxLocalBytes = page.length - 35;
  if (size <= maxLocalBytes) return page.subarray(start, start + size);
  const minLocalBytes = Math.floor(((page.length - 12) * 32) / 255) - 23;
  const candidateLocalBytes = minLocalBytes + ((size - minLocalBytes) % (page.length - 4));
  const localBytes = candidateLocalBytes <= maxLocalBytes ? candidateLocalBytes : minLocalBytes;
  const parts = [page.subarray(start, start + localBytes)];
  for (
    let remainingBytes = size - localBytes, next = page.readUInt32BE(start + localBytes);
    remainingBytes > 0;
    remainingBytes -= page.length - 4
  ) {
    const overflowPage = getPage(pages, next);
    parts.push(overflowPage.subarray(4));
    next = overflowPage.readUInt32BE(0);
  }
  return Buffer.concat(parts, size);
}

/**
 * The sizes in bytes of SQLite's serial types 0 to 9. Types from 12 on are blobs and texts, whose size follows from the
 * type.
 */
const serialTypeBytes = [0, 1, 2, 3, 4, 6, 8, 8, 0, 0];

function readRecord(record: Buffer): readonly (string | null)[] {
  const values: (string | null)[] = [];
  const [headSize, first] = readVarint(record, 0);
  for (let at = first, body = headSize; at < headSize;) {
    const [type, next] = readVarint(record, at);
    const bytes = record.subarray(body, body + (serialTypeBytes[type] ?? Math.floor((type - 12) / 2)));
    values.push(decodeValue(type, bytes));
    at = next;
    body += bytes.length;
  }
  return values;
}

function decodeValue(type: number, bytes: Buffer): string | null {
  if (type === 0) return null;
  if (type < 6) return String(bytes.readIntBE(0, bytes.length));
  if (type === 6) return String(bytes.readBigInt64BE(0));
  if (type === 8 || type === 9) return String(type - 8);
  return bytes.toString(type > 12 && type % 2 === 1 ? 'utf8' : 'hex');
}

/** Reads a variable-length integer. @returns its value, and the offset after it */
function readVarint(data: Buffer, start: number): readonly [number, number] {
  let value = 0;
  for (let at = start; at < start + 8; at++) {
    const byte = data.readUInt8(at);
    value = value * 128 + (byte & 127);
    if (byte < 128) return [value, at + 1];
  }
  return [value * 256 + data.readUInt8(start + 8), start + 9];
}

function getPage(pages: SqlitePages, number: number): Buffer {
  const page = pages.get(number);
  if (page === undefined) throw new RangeError(`page ${number} is missing`);
  return page;
}
