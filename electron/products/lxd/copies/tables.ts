import type { Pages } from './replay.ts';

/**
 * By column. Numbers are text, and blobs and floats hexadecimal digits. An `INTEGER PRIMARY KEY` is null, since it is
 * the id of the row.
 */
export type StoredRow = Readonly<Record<string, string | null>>;

/** The rows of each table, by its name and their id. */
export type Tables = ReadonlyMap<string, ReadonlyMap<number, StoredRow>>;

/**
 * Reads all tables of an SQLite database (sqlite.org/fileformat2.html, sections 1.6 and 2). Node 20 has no SQLite, and
 * a stopped node runs none.
 * @throws RangeError if a page is missing or has another format
 */
export function readTables(pages: Pages): Tables {
  if (pages.size === 0) return new Map();
  const schema = [...rowsOf(pages, 1, ['type', 'name', 'table', 'root', 'sql']).values()];
  return new Map(
    schema
      .filter(({ type }) => type === 'table')
      .map(({ name, root, sql }) => [name ?? '', rowsOf(pages, Number(root), columnsOf(sql ?? ''))]),
  );
}

/**
 * The first word of each part of `CREATE TABLE name (…)`. Constraints follow the columns, so no value gets their names.
 */
function columnsOf(sql: string): readonly string[] {
  const parts = sql.slice(sql.indexOf('(') + 1).replace(/\([^()]*\)/g, '');
  return parts.split(',').map((part) => /\w+/.exec(part)?.[0] ?? '');
}

function rowsOf(pages: Pages, root: number, columns: readonly string[]): ReadonlyMap<number, StoredRow> {
  const rows = new Map<number, StoredRow>();
  // A set, so that a damaged tree with a circle ends.
  const tree = new Set([root]);
  for (const number of tree) {
    const page = pageOf(pages, number);
    const head = number === 1 ? 100 : 0;
    const kind = page.readUInt8(head);
    if (kind !== 5 && kind !== 13) throw new RangeError(`page ${number} is not part of a table`);
    const isLeaf = kind === 13;
    for (let n = 0; n < page.readUInt16BE(head + 3); n++) {
      const cell = page.readUInt16BE(head + (isLeaf ? 8 : 12) + 2 * n);
      if (!isLeaf) tree.add(page.readUInt32BE(cell));
      else {
        const [size, afterSize] = varint(page, cell);
        const [id, start] = varint(page, afterSize);
        const values = readRecord(payloadOf(pages, page, start, size));
        rows.set(id, Object.fromEntries(values.map((value, at) => [columns[at] ?? String(at), value])));
      }
    }
    if (!isLeaf) tree.add(page.readUInt32BE(head + 8));
  }
  return rows;
}

/** What does not fit into its page continues in a chain of others. */
function payloadOf(pages: Pages, page: Buffer, start: number, size: number): Buffer {
  const most = page.length - 35;
  if (size <= most) return page.subarray(start, start + size);
  const least = Math.floor(((page.length - 12) * 32) / 255) - 23;
  const filling = least + ((size - least) % (page.length - 4));
  const local = filling <= most ? filling : least;
  const parts = [page.subarray(start, start + local)];
  for (let left = size - local, next = page.readUInt32BE(start + local); left > 0; left -= page.length - 4) {
    const more = pageOf(pages, next);
    parts.push(more.subarray(4));
    next = more.readUInt32BE(0);
  }
  return Buffer.concat(parts, size);
}

/** Bytes of the serial types below 12. */
const widths = [0, 1, 2, 3, 4, 6, 8, 8, 0, 0];

function readRecord(record: Buffer): readonly (string | null)[] {
  const values: (string | null)[] = [];
  const [headSize, first] = varint(record, 0);
  for (let at = first, body = headSize; at < headSize;) {
    const [type, next] = varint(record, at);
    const bytes = record.subarray(body, body + (widths[type] ?? Math.floor((type - 12) / 2)));
    values.push(valueOf(type, bytes));
    at = next;
    body += bytes.length;
  }
  return values;
}

function valueOf(type: number, bytes: Buffer): string | null {
  if (type === 0) return null;
  if (type < 6) return String(bytes.readIntBE(0, bytes.length));
  if (type === 6) return String(bytes.readBigInt64BE(0));
  if (type === 8 || type === 9) return String(type - 8);
  return bytes.toString(type > 12 && type % 2 === 1 ? 'utf8' : 'hex');
}

/** @returns the number, and where it ends */
function varint(data: Buffer, start: number): readonly [number, number] {
  let value = 0;
  for (let at = start; at < start + 8; at++) {
    const byte = data.readUInt8(at);
    value = value * 128 + (byte & 127);
    if (byte < 128) return [value, at + 1];
  }
  return [value * 256 + data.readUInt8(start + 8), start + 9];
}

function pageOf(pages: Pages, number: number): Buffer {
  const page = pages.get(number);
  if (page === undefined) throw new RangeError(`page ${number} is missing`);
  return page;
}
