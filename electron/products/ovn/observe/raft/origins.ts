import { LabError } from '../../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Json } from '../../../../../shared/ovsdb/session.ts';
import type { DatabaseSource } from './database-source.ts';

/**
 * For each database, the columns whose values show where its contents come from. `ovsdb-tool create-cluster` keeps the
 * UUID of the global row, and `ovsdb-client restore` only the names (ovsdb(7) of Open vSwitch 3.5).
 */
const markColumns: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  nb: { NB_Global: '_uuid', Logical_Switch: 'name' },
  sb: { SB_Global: '_uuid' },
  cluster: { Cluster: '_uuid' },
};

type OriginSource = Pick<DatabaseSource, 'node' | 'row' | 'answers' | 'transact'>;

interface Reading {
  /** The server and its log index at the time of the request. */
  readonly version: string;
  /** Null if the request has failed. */
  readonly marks: ReadonlySet<string> | null;
}

/**
 * Finds out whether the servers of another cluster were started empty, or with the contents of the lab's cluster, as in
 * a recovery. It only sends requests while there is such a server.
 */
export class ClusterOrigins {
  readonly #readings = new Map<string, Reading>();
  readonly #pendingNodes = new Set<string>();

  /** @param onChange called after each response */
  constructor(
    private readonly databaseId: string,
    private readonly onChange: () => void,
  ) {}

  /** Whether the first response of a server is outstanding. */
  get isReading(): boolean {
    return [...this.#pendingNodes].some((node) => !this.#readings.has(node));
  }

  /** Sets `startedEmpty` on the foreign replicas that are known to have nothing in common with the leader. */
  markEmptyStarts(view: DatabaseView, sources: readonly OriginSource[]): DatabaseView {
    const leader = view.replicas.find(({ answers, leads }) => answers && leads === true);
    if (leader === undefined || view.replicas.every(({ foreign }) => foreign !== true)) {
      this.#readings.clear();
      return view;
    }
    const getMarks = (node: string) => this.#getMarks(sources.find((source) => source.node === node));
    const leaderMarks = getMarks(leader.node);
    const replicas = view.replicas.map((replica) => {
      const marks = replica.foreign === true ? getMarks(replica.node) : null;
      if (marks === null || leaderMarks === null || leaderMarks.size === 0) return replica;
      return [...marks].some((mark) => leaderMarks.has(mark)) ? replica : { ...replica, startedEmpty: true as const };
    });
    return { ...view, replicas };
  }

  /** Returns the last marks of a server, and requests them again if it has had a write since. */
  #getMarks(source: OriginSource | undefined): ReadonlySet<string> | null {
    if (source?.answers !== true) return null;
    const { node, row } = source;
    const version = `${row?.serverId} ${row?.index}`;
    const reading = this.#readings.get(node);
    if (reading?.version !== version && !this.#pendingNodes.has(node)) void this.#read(source, version);
    return reading?.marks ?? null;
  }

  async #read(source: OriginSource, version: string): Promise<void> {
    const selects = Object.entries(markColumns[this.databaseId] ?? {}).map(([table, column]) => ({
      op: 'select',
      table,
      where: [],
      columns: [column],
    }));
    this.#pendingNodes.add(source.node);
    let marks: ReadonlySet<string> | null = null;
    try {
      marks = parseMarks(await source.transact(selects));
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
    } finally {
      this.#pendingNodes.delete(source.node);
    }
    this.#readings.set(source.node, { version, marks });
    this.onChange();
  }
}

/** Returns the rows of all selects as texts, or null if one of them has failed (RFC 7047, 5.2.2). */
function parseMarks(results: Json): ReadonlySet<string> | null {
  if (!Array.isArray(results)) return null;
  const rowLists = results.map((result: { readonly rows?: Json } | null) => result?.rows);
  return rowLists.every((rows) => Array.isArray(rows))
    ? new Set(rowLists.flat().map((row) => JSON.stringify(row)))
    : null;
}
