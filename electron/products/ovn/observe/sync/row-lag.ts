import type { Millis } from '../../../../../shared/model/observed.ts';
import type { OvsdbRowDigest, OvsdbRowDigests } from './rows.ts';

/**
 * How long a row must differ before it counts, because two servers do not send their changes to the observer at the
 * same time.
 */
const replicationGraceMs = 300;
/** The time after which a row that still differs means that the backup does not keep up. */
const catchUpTimeoutMs = 3000;

/**
 * How an OVSDB replica differs from its source: rows that it lacks, rows with other contents, and rows that only it
 * has.
 */
export interface RowDifference {
  readonly missing: readonly OvsdbRowDigest[];
  readonly changed: readonly OvsdbRowDigest[];
  readonly surplus: readonly OvsdbRowDigest[];
}

/**
 * Compares the rows of a replica with those of its source.
 * @param excludedTables tables that are not replicated, e.g. `OVN_Northbound:Address_Set`
 */
export function diffOvsdbRows(
  sourceRows: OvsdbRowDigests,
  replicaRows: OvsdbRowDigests,
  excludedTables: readonly string[] = [],
): RowDifference {
  const excludedNames = stripDatabaseNames(excludedTables);
  const select = (rows: OvsdbRowDigests, matches: (uuid: string, row: OvsdbRowDigest) => boolean) =>
    [...rows].filter(([uuid, row]) => !excludedNames.has(row.table) && matches(uuid, row)).map(([, row]) => row);
  return {
    missing: select(sourceRows, (uuid) => !replicaRows.has(uuid)),
    changed: select(sourceRows, (uuid, row) => replicaRows.has(uuid) && replicaRows.get(uuid)?.hash !== row.hash),
    surplus: select(replicaRows, (uuid) => !sourceRows.has(uuid)),
  };
}

/** The numbers of rows in which a backup differs from its source. */
interface RowLag {
  readonly rowsBehind: number;
  readonly overdueRows: number;
  /** Those of the overdue rows that only the backup has. */
  readonly surplusRows: number;
  readonly hasRecentDifferences: boolean;
}

/**
 * Measures the replication lag of one backup in rows. A row counts once it has been missing or different for
 * {@link replicationGraceMs}.
 */
export class RowLagMeter {
  /**
   * Since when each row has differed. The key includes the source's digest, so a new change of a row restarts its time.
   */
  #differingSince = new Map<string, Millis>();

  /**
   * Compares the rows, and updates how long each has differed. A row is *overdue* after {@link catchUpTimeoutMs}. A
   * recheck is needed while some rows differ but are not overdue yet.
   * @param excludedTables tables that are not replicated
   */
  measure(
    sourceRows: OvsdbRowDigests,
    replicaRows: OvsdbRowDigests,
    excludedTables: readonly string[],
    now: Millis,
  ): RowLag {
    const excludedNames = stripDatabaseNames(excludedTables);
    const differingSince = new Map<string, Millis>();
    const noteDifference = (key: string) => differingSince.set(key, this.#differingSince.get(key) ?? now);
    for (const [uuid, row] of sourceRows)
      if (!excludedNames.has(row.table) && replicaRows.get(uuid)?.hash !== row.hash)
        noteDifference(`${uuid} ${row.hash}`);
    for (const [uuid, row] of replicaRows)
      if (!excludedNames.has(row.table) && !sourceRows.has(uuid)) noteDifference(uuid);
    this.#differingSince = differingSince;
    const countOlderThan = (ageMs: number) => [...differingSince.values()].filter((at) => now - at >= ageMs).length;
    const overdueRows = countOlderThan(catchUpTimeoutMs);
    return {
      rowsBehind: countOlderThan(replicationGraceMs),
      overdueRows,
      // Only the key of a surplus row is its bare UUID.
      surplusRows: [...differingSince].filter(([key, at]) => replicaRows.has(key) && now - at >= catchUpTimeoutMs)
        .length,
      hasRecentDifferences: overdueRows < differingSince.size,
    };
  }
}

/**
 * Describes rows for a message, e.g. `2 rows: Logical_Switch sw-a, Port_Group pg`. Rows with a name come first.
 * @param maxListed how many rows are named
 */
export function describeOvsdbRows(rows: readonly OvsdbRowDigest[], maxListed = 3): string {
  const listedRows = rows.toSorted((a, b) => Number(b.name !== '') - Number(a.name !== '')).slice(0, maxListed);
  const labels = listedRows.map(({ table, name }) => (name === '' ? table : `${table} ${name}`));
  const unlistedCount = rows.length - listedRows.length;
  return `${rows.length} ${rows.length === 1 ? 'row' : 'rows'}: ${labels.join(', ')}${unlistedCount > 0 ? ` and ${unlistedCount} more` : ''}`;
}

/** Strips the database from qualified table names, e.g. `Address_Set` from `OVN_Northbound:Address_Set`. */
function stripDatabaseNames(excludedTables: readonly string[]): ReadonlySet<string | undefined> {
  return new Set(excludedTables.map((table) => table.split(':').at(-1)));
}
