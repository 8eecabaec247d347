import * as v from 'valibot';
import { applyRowDiff, type OvsdbRow } from '../../../../shared/ovsdb/rows.ts';
import { OvsdbContents } from './contents.ts';
import { northboundBackupAdvice, isClusteredFile, parseOvsdbRecords, UnreadableFile } from './records.ts';
import { ovsdbSchemaShape, listSetColumns } from './schema.ts';

const objectSchema = v.record(v.string(), v.unknown());
const changedRowsSchema = v.record(v.string(), v.nullable(objectSchema));

/** The data of a log entry: a new schema, a transaction, or both. */
const entryDataSchema = v.tuple([v.nullable(ovsdbSchemaShape), v.nullable(objectSchema)]);
type EntryData = v.InferOutput<typeof entryDataSchema>;

const raftHeaderSchema = v.object({
  prev_term: v.optional(v.number(), 0),
  prev_index: v.optional(v.number(), 0),
  prev_data: v.optional(entryDataSchema),
});
const raftRecordSchema = v.object({
  term: v.optional(v.number(), 0),
  index: v.optional(v.number()),
  data: v.optional(entryDataSchema),
});

/**
 * Parses a standalone or clustered OVSDB database file, or a backup, by replaying its transactions (ovsdb(5), up to
 * Open vSwitch 3.5). In a clustered file every entry of the Raft log is applied, as `ovsdb-tool cluster-to-standalone`
 * does.
 * @throws UnreadableFile
 */
export function parseOvsdbFile(file: Buffer): OvsdbContents {
  let contents: OvsdbContents | null = null;
  try {
    for (const [schema, transaction] of isClusteredFile(file) ? readRaftEntries(file) : readStandaloneEntries(file)) {
      // Open vSwitch 3.2 and later record a conversion of the existing rows as a schema without a transaction. Any
      // other schema starts a new database.
      if (schema !== null) {
        if (transaction === null && contents !== null) contents.convertToSchema(schema);
        else contents = new OvsdbContents(schema);
      }
      if (transaction !== null && contents !== null) applyTransaction(contents, transaction);
    }
  } catch (error) {
    if (!v.isValiError(error)) throw error;
    throw new UnreadableFile('is damaged: a record is neither a schema nor a transaction', northboundBackupAdvice);
  }
  if (contents !== null) return contents;
  throw new UnreadableFile(
    'has no data: its server had not joined its cluster yet',
    'Use the file of another server of that cluster.',
  );
}

/** Yields the entries of a standalone file. Its first record is the schema, and all others are transactions. */
function* readStandaloneEntries(file: Buffer): Generator<EntryData> {
  let isFirst = true;
  for (const record of parseOvsdbRecords(file)) {
    yield isFirst ? [v.parse(ovsdbSchemaShape, record), null] : [null, v.parse(objectSchema, record)];
    isFirst = false;
  }
}

const readRaftEntries = (file: Buffer): readonly EntryData[] =>
  parseRaftLog(file).flatMap(({ data }) => (data === undefined ? [] : [data]));

/** One entry of a Raft log. Entries for elections and membership changes have no data. */
export interface RaftEntry {
  readonly term: number;
  readonly index: number;
  readonly data: EntryData | undefined;
}

/**
 * Parses the Raft log of a clustered database file. The first entry is its snapshot.
 * @throws UnreadableFile, ValiError
 */
export function parseRaftLog(file: Buffer): readonly RaftEntry[] {
  const [headerRecord, ...records] = parseOvsdbRecords(file);
  const {
    prev_index: snapshotIndex,
    prev_term: snapshotTerm,
    prev_data: snapshot,
  } = v.parse(raftHeaderSchema, headerRecord);
  const log: RaftEntry[] = [{ term: snapshotTerm, index: snapshotIndex, data: snapshot }];
  for (const record of records) {
    const { term, index, data } = v.parse(raftRecordSchema, record);
    // Records without an index, such as votes, are not log entries.
    if (index === undefined) continue;
    const nextIndex = snapshotIndex + log.length;
    if (index <= snapshotIndex || index > nextIndex)
      throw new UnreadableFile(`is damaged: entry ${index} of its Raft log is out of order`, northboundBackupAdvice);
    // If the index exists already, this entry replaces it and all later ones: a new leader has overwritten uncommitted
    // entries.
    log.length = index - snapshotIndex;
    log.push({ term, index, data });
  }
  return log;
}

/**
 * Applies a transaction, which maps table names to changed rows by UUID. A null row is a deletion. Keys that start with
 * `_` are metadata. With `_is_diff`, the columns of an existing row hold differences instead of new values.
 */
function applyTransaction(contents: OvsdbContents, transaction: Readonly<Record<string, unknown>>): void {
  for (const [name, changes] of Object.entries(transaction)) {
    if (name.startsWith('_')) continue;
    const tableSchema = Object.hasOwn(contents.schema.tables, name) ? contents.schema.tables[name] : undefined;
    if (tableSchema === undefined)
      throw new UnreadableFile('is damaged: it has rows of a table that is not in its schema', northboundBackupAdvice);
    const [rows, setColumns] = [contents.rows(name), listSetColumns(tableSchema)];
    for (const [uuid, columns] of Object.entries(v.parse(changedRowsSchema, changes))) {
      if (columns === null) {
        rows.delete(uuid);
        continue;
      }
      const change = Object.fromEntries(Object.entries(columns).filter(([key]) => !key.startsWith('_'))) as OvsdbRow;
      const oldRow = rows.get(uuid);
      const isDifference = oldRow !== undefined && transaction['_is_diff'] === true;
      rows.set(uuid, isDifference ? applyRowDiff(oldRow, change, setColumns) : { ...oldRow, ...change });
    }
  }
}
