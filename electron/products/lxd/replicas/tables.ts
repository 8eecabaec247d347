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
  // The table that lists all other tables starts at page 1.
  const schemaRows = [...readRows(pages, 1, ['type', 'name', 'table', 'root', 'sql']).values()];
  return new Map(
    schemaRows
      .filter(({ type }) => type === 'table')
      .map(({ name, root, sql }) => [name ?? '', readRows(pages, Number(root), parseColumnNames(sql ?? ''))]),
  );
}

/**
 * Returns the column names in `CREATE TABLE name (…)`: the first word of each comma-separated part. The first words of
 * table constraints are included too, which is harmless because they come after all columns.
 */
function parseColumnNames(sql: string): readonly string[] {
  // Remove inner parentheses, as in `UNIQUE (a, b)`, so that their commas do not split a part.
  const definitionList = sql.slice(sql.indexOf('(') + 1).replace(/\([^()]*\)/g, '');
  return definitionList.split(',').map((part) => /\w+/.exec(part)?.[0] ?? '');
}

/**
 * Reads all rows of the table whose B-tree starts at `rootPageNumber`. Each page has a header, with the page type at
 * byte 0 and the number of cells at byte 3. The offsets of the cells follow (2 bytes each). A cell of a leaf holds one
 * row: the size of its payload, its row ID and the payload. A cell of an interior page holds the number of a child
 * page.
 */
function readRows(
  pages: SqlitePages,
  rootPageNumber: number,
  columnNames: readonly string[],
): ReadonlyMap<number, SqliteRow> {
  const rows = new Map<number, SqliteRow>();
  // The pages to visit. The loop also reaches pages that are added while it runs. It is a set, so that the loop ends
  // even if a damaged tree has a cycle.
  const pageNumbers = new Set([rootPageNumber]);
  for (const pageNumber of pageNumbers) {
    const page = getPage(pages, pageNumber);
    // Page 1 begins with the 100-byte header of the file.
    const headerOffset = pageNumber === 1 ? 100 : 0;
    const pageType = page.readUInt8(headerOffset);
    const isLeaf = pageType === 13;
    const isInterior = pageType === 5;
    if (!isLeaf && !isInterior) throw new RangeError(`page ${pageNumber} is not part of a table`);
    const cellCount = page.readUInt16BE(headerOffset + 3);
    const headerBytes = isLeaf ? 8 : 12;
    for (let cellIndex = 0; cellIndex < cellCount; cellIndex++) {
      const cellOffset = page.readUInt16BE(headerOffset + headerBytes + 2 * cellIndex);
      if (isInterior) pageNumbers.add(page.readUInt32BE(cellOffset));
      else {
        const [payloadBytes, rowIdOffset] = readVarint(page, cellOffset);
        const [rowId, payloadOffset] = readVarint(page, rowIdOffset);
        const values = readRecord(readPayload(pages, page, payloadOffset, payloadBytes));
        rows.set(rowId, Object.fromEntries(values.map((value, index) => [columnNames[index] ?? String(index), value])));
      }
    }
    // The last child of an interior page is named in its header.
    if (isInterior) pageNumbers.add(page.readUInt32BE(headerOffset + 8));
  }
  return rows;
}

/**
 * Returns the payload of a cell. The local part is in the cell's own page, and its size follows the formulas of section
 * 1.6 of the file format. The rest is in a chain of overflow pages, each of which begins with the number of the next
 * one (4 bytes).
 */
function readPayload(pages: SqlitePages, page: Buffer, payloadOffset: number, payloadBytes: number): Buffer {
  const maxLocalBytes = page.length - 35;
  if (payloadBytes <= maxLocalBytes) return page.subarray(payloadOffset, payloadOffset + payloadBytes);
  const minLocalBytes = Math.floor(((page.length - 12) * 32) / 255) - 23;
  const candidateLocalBytes = minLocalBytes + ((payloadBytes - minLocalBytes) % (page.length - 4));
  const localBytes = candidateLocalBytes <= maxLocalBytes ? candidateLocalBytes : minLocalBytes;
  const chunks = [page.subarray(payloadOffset, payloadOffset + localBytes)];
  let remainingBytes = payloadBytes - localBytes;
  let nextPageNumber = page.readUInt32BE(payloadOffset + localBytes);
  while (remainingBytes > 0) {
    const overflowPage = getPage(pages, nextPageNumber);
    chunks.push(overflowPage.subarray(4));
    nextPageNumber = overflowPage.readUInt32BE(0);
    remainingBytes -= page.length - 4;
  }
  return Buffer.concat(chunks, payloadBytes);
}

/**
 * The sizes in bytes of SQLite's serial types 0 to 9, which say how a value is stored: 0 is NULL, 1 to 6 are integers,
 * 7 is a float, and 8 and 9 are the constants 0 and 1. From 12 on, even types are blobs and odd types are texts, and
 * the size is `(type - 12) / 2`, rounded down.
 */
const serialTypeBytes = [0, 1, 2, 3, 4, 6, 8, 8, 0, 0];

/**
 * Parses the values of a row. A record has a header (its own size, then the serial type of each value), followed by the
 * values.
 */
function readRecord(record: Buffer): readonly (string | null)[] {
  const values: (string | null)[] = [];
  const [headerBytes, firstTypeOffset] = readVarint(record, 0);
  let typeOffset = firstTypeOffset;
  let valueOffset = headerBytes;
  while (typeOffset < headerBytes) {
    const [serialType, nextTypeOffset] = readVarint(record, typeOffset);
    const valueBytes = serialTypeBytes[serialType] ?? Math.floor((serialType - 12) / 2);
    const bytes = record.subarray(valueOffset, valueOffset + valueBytes);
    values.push(decodeValue(serialType, bytes));
    typeOffset = nextTypeOffset;
    valueOffset += bytes.length;
  }
  return values;
}

/** Converts the bytes of a value to text, according to its serial type (see {@link serialTypeBytes}). */
function decodeValue(serialType: number, bytes: Buffer): string | null {
  if (serialType === 0) return null;
  if (serialType < 6) return String(bytes.readIntBE(0, bytes.length));
  if (serialType === 6) return String(bytes.readBigInt64BE(0));
  if (serialType === 8 || serialType === 9) return String(serialType - 8);
  const isText = serialType > 12 && serialType % 2 === 1;
  return bytes.toString(isText ? 'utf8' : 'hex');
}

/**
 * Reads a variable-length integer. Each of up to eight bytes has seven bits of the value, and its highest bit set if
 * more bytes follow. A ninth byte has eight bits of the value.
 * @returns the value, and the offset after it
 */
function readVarint(data: Buffer, start: number): readonly [number, number] {
  let value = 0;
  for (let offset = start; offset < start + 8; offset++) {
    const byte = data.readUInt8(offset);
    value = value * 128 + (byte & 127);
    if (byte < 128) return [value, offset + 1];
  }
  return [value * 256 + data.readUInt8(start + 8), start + 9];
}

function getPage(pages: SqlitePages, pageNumber: number): Buffer {
  const page = pages.get(pageNumber);
  if (page === undefined) throw new RangeError(`page ${pageNumber} is missing`);
  return page;
}
