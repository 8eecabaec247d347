import * as v from 'valibot';
import { applyRowDiff, type OvsdbRow } from '../../../../shared/ovsdb/rows.ts';
import { OvsdbContents } from './contents.ts';
import { northboundBackupAdvice, isClusteredFile, parseOvsdbRecords, UnreadableFile } from './records.ts';
import { ovsdbSchemaShape, listSetColumns } from './schema.ts';

const objectSchema = v.record(v.string(), v.unknown());
const changedRowsSchema = v.record(v.string(), v.nullable(objectSchema));

/** The data of a log entry: a new schema, a transaction, or both. */
const entryDataSchema = v.tuple([v.nullable(ovsdbSchemaShape), v.nullable(objectSchema)]);
type Entry = v.InferOutput<typeof entryDataSchema>;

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
    for (const [schema, transaction] of isClusteredFile(file) ? raftEntries(file) : standaloneEntries(file)) {
      // Since Open vSwitch 3.2, the entry of a schema conversion does not repeat the rows, so the existing ones are
      // converted.
      if (schema !== null && transaction === null && contents !== null) contents.convert(schema);
      else if (schema !== null) contents = new OvsdbContents(schema);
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

function* standaloneEntries(file: Buffer): Generator<Entry> {
  let isFirst = true;
  for (const record of parseOvsdbRecords(file)) {
    yield isFirst ? [v.parse(ovsdbSchemaShape, record), null] : [null, v.parse(objectSchema, record)];
    isFirst = false;
  }
}

const raftEntries = (file: Buffer): readonly Entry[] =>
  parseRaftLog(file).flatMap(({ data }) => (data === undefined ? [] : [data]));

/** One entry of a Raft log. Entries for elections and membership changes have no data. */
export interface RaftEntry {
  readonly term: number;
  readonly index: number;
  readonly data: Entry | undefined;
}

/**
 * Parses the Raft log of a clustered database file. The first entry is its snapshot.
 * @throws UnreadableFile, ValiError
 */
export function parseRaftLog(file: Buffer): readonly RaftEntry[] {
  const [first, ...records] = parseOvsdbRecords(file);
  const { prev_index: snapshotIndex, prev_term: firstTerm, prev_data: snapshot } = v.parse(raftHeaderSchema, first);
  const log: RaftEntry[] = [{ term: firstTerm, index: snapshotIndex, data: snapshot }];
  for (const record of records) {
    const { term, index, data } = v.parse(raftRecordSchema, record);
    if (index === undefined) continue;
    if (index <= snapshotIndex || index > snapshotIndex + log.length)
      throw new UnreadableFile(`is damaged: entry ${index} of its Raft log is out of order`, northboundBackupAdvice);
    // An entry with an existing index truncates the log: a new leader has overwritten what an earlier one could not
    // commit.
    log.length = index - snapshotIndex;
    log.push({ term, index, data });
  }
  return log;
}

function applyTransaction(contents: OvsdbContents, transaction: Readonly<Record<string, unknown>>): void {
  for (const [name, changes] of Object.entries(transaction)) {
    if (name.startsWith('_')) continue;
    const table = Object.hasOwn(contents.schema.tables, name) ? contents.schema.tables[name] : undefined;
    if (table === undefined)
      throw new UnreadableFile('is damaged: it has rows of a table that is not in its schema', northboundBackupAdvice);
    const [rows, setColumns] = [contents.rows(name), listSetColumns(table)];
    for (const [uuid, columns] of Object.entries(v.parse(changedRowsSchema, changes))) {
      if (columns === null) {
        rows.delete(uuid);
        continue;
      }
      const change = Object.fromEntries(Object.entries(columns).filter(([key]) => !key.startsWith('_'))) as OvsdbRow;
      const old = rows.get(uuid);
      const isDifference = old !== undefined && transaction['_is_diff'] === true;
      rows.set(uuid, isDifference ? applyRowDiff(old, change, setColumns) : { ...old, ...change });
    }
  }
}
