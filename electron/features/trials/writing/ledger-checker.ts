import { LabError } from '../../../../shared/errors.ts';
import { hasVotes, type DatabaseView, type Replica } from '../../../../shared/model/database.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WritingClient } from '../../../../shared/model/writing.ts';
import { getSeriesOwner } from '../../../core/recipes/series.ts';
import type { TestConnection } from '../../../core/recipes/test-client.ts';
import { catchFailureMessage } from '../condition-waiter.ts';
import type { TrialClients } from '../clients/trial-clients.ts';
import type { RowsBySeries } from '../clients/trial-rows.ts';
import { ReplicaReader } from './replica-reader.ts';
import type { WriteLedger, TrackedWrite } from './write-ledger.ts';
import type { SideClient } from './side-client.ts';

/** A write younger than this may still be on its way to the other replicas. */
const replicationGraceMs = 1000;

/** The maximum number of series that one round removes, since some products need a request for each row. */
const maxSeriesRemovedPerRound = 2;

/**
 * The state of the lab for one round of checks. `sides` has the writing client of each side of a partition, or a single
 * client without a partition. A client's `last.writes` is the result of its latest write.
 */
export interface CheckRound {
  readonly clients: TrialClients;
  readonly database: DatabaseView;
  readonly sides: readonly SideClient[];
  /** The nodes on each side of a partition; empty without one. */
  readonly groups: readonly (readonly string[])[];
}

const isDown = ({ kind }: Replica) => kind === 'gone' || kind === 'stopped' || kind === 'frozen';
/** Whether a replica is a primary, or could be one because its role is unknown. */
const mayAcceptWrites = (one: Replica) => !isDown(one) && (one.leads ?? one.kind === 'unknown');
const hasRow = (rows: RowsBySeries, { series, n }: TrackedWrite) => rows.get(series)?.has(n) === true;
/**
 * Returns the node whose replica a side reads: the client's own if its server responds, otherwise another on its side.
 */
const getReaderNode = ({ node, placement }: SideClient) =>
  placement.respondingNodes.includes(node) ? node : (placement.respondingNodes[0] ?? node);

/**
 * Returns the sides whose rows are worth listing. In a consensus database, a side that can write has all writes, so
 * only such sides are listed if there are any. Waiting for the other sides would only delay the round.
 */
function selectSidesToList({ database, sides }: CheckRound): readonly SideClient[] {
  const writingSides = sides.filter(({ last }) => last.writes === 'acknowledged');
  return hasVotes(database) && writingSides.length > 0 ? writingSides : sides;
}

/**
 * The background check of Keep writing. It compares the ledger (the list of acknowledged writes) with the database, and
 * removes the rows that the ledger does not need any more.
 *
 * A write is lost if no server that accepts writes has it. It is at risk if a failover could lose it. A side is the
 * writing client on one side of a partition; without a partition there is one. Rows are removed by series, a named
 * group of rows. A mark is the row that registers a series, and writing one proves that a server accepts writes.
 */
export class LedgerChecker {
  /**
   * When the latest conclusive round started, separately for lost writes and for writes at risk. Null until there has
   * been such a round.
   */
  readonly checkedAt: { lost: Millis | null; atRisk: Millis | null } = { lost: null, atRisk: null };
  /**
   * By node: the connection that polls its replica. A reader's `lastError` is null after a successful poll, and
   * otherwise the error.
   */
  #readers = new Map<string, ReplicaReader>();
  /** The rows that each side listed in the last round. */
  #lastLists = new Map<SideClient, RowsBySeries>();

  constructor(private readonly ledger: WriteLedger) {}

  /** Returns whether reads on a client's side are current, stale or failing. */
  getReadStatus(side: SideClient): Pick<WritingClient, 'reads' | 'staleSince' | 'readError'> {
    const { lastError, staleSince = null } = this.#readers.get(getReaderNode(side)) ?? {};
    const hasNotBeenPolled = lastError === undefined;
    if (hasNotBeenPolled) return { reads: null, staleSince: null, readError: null };
    if (lastError !== null) return { reads: 'failed', staleSince: null, readError: lastError };
    return { reads: staleSince === null ? 'current' : 'stale', staleSince, readError: null };
  }

  /**
   * Runs one round, and updates the ledger.
   * 1. It lists the rows through the clients, and sets each write's `isListed`.
   * 2. It confirms that unlisted writes are really missing.
   * 3. It polls each replica, which updates each write's `replicaNodes`, the nodes that have the write.
   * 4. It decides which writes are lost, which are at risk, and which need no more tracking.
   */
  async check(round: CheckRound): Promise<void> {
    const { ledger, checkedAt } = this;
    const { database } = round;
    const sides = selectSidesToList(round);
    const startedAt = Date.now();
    const writes = [...ledger.tracked];
    const readersAtStart = this.#readers;
    this.#lastLists = await this.#list(sides, (connection) => connection.list());
    const lists = [...this.#lastLists.values()];
    if (lists.length > 0) for (const write of writes) write.isListed = lists.some((rows) => hasRow(rows, write));
    const missingWrites = await this.#confirmMissing(
      sides,
      lists.length > 0 ? writes.filter(({ isListed }) => !isListed) : [],
    );
    // In a consensus database, no acknowledged write is at risk, so its replicas need no comparison.
    const replicas = hasVotes(database) ? [] : database.replicas.filter(({ kind }) => kind !== 'none');
    const writesToPoll = writes.filter(
      ({ at, isListed }) => startedAt - at >= replicationGraceMs || isListed === false,
    );
    // A different map means that {@link disconnect} was called meanwhile, so this round's data is out of date.
    if (readersAtStart !== this.#readers) return;
    const runningNodes = replicas.filter((one) => !isDown(one)).map(({ node }) => node);
    await this.#pollReplicas(round.clients, [...round.sides.map(getReaderNode), ...runningNodes], writesToPoll);
    if (readersAtStart !== this.#readers) return;
    const wasRead = ({ node }: Replica) => this.#readers.get(node)?.lastError === null;
    const primaries = replicas.filter(mayAcceptWrites);
    // A missing write is only lost if every possible primary was read, and none has it (`replicaNodes` lists the nodes
    // that do).
    if (primaries.every(wasRead))
      ledger.recordLost(
        missingWrites.filter(({ replicaNodes }) => !primaries.some(({ node }) => replicaNodes.has(node))),
      );
    // In a consensus database, a server that accepts no writes can lag, and no other replica is queried. An unlisted
    // write that was not confirmed as missing therefore leaves the round inconclusive.
    const isInconclusive = hasVotes(database) && missingWrites.length === 0 && writes.some(({ isListed }) => !isListed);
    if (lists.length > 0 && !isInconclusive) checkedAt.lost = startedAt;
    if (replicas.every((one) => wasRead(one) || !one.answers)) {
      for (const write of writesToPoll) write.isAtRisk = isWriteAtRisk(write, replicas, round.groups);
      checkedAt.atRisk = startedAt;
    }
    // Stop tracking the old writes that are safe.
    ledger.settle(
      replicas.map(({ node }) => node),
      startedAt,
    );
  }

  /**
   * Removes a few obsolete series among those that the last check listed. After a failure, the next round tries again.
   */
  async sweep({ parts: { id } }: TrialClients, sides: readonly SideClient[]): Promise<void> {
    // A busy series can contain writes that the ledger does not know yet.
    const busySeriesOfAllSides = sides.flatMap(({ busySeries }) => busySeries);
    const neededSeries = new Set([...busySeriesOfAllSides, ...this.ledger.tracked.map(({ series }) => series)]);
    for (const side of sides.filter(({ last }) => last.writes === 'acknowledged')) {
      const ownSeries = [...(this.#lastLists.get(side)?.keys() ?? [])].filter(
        (series) => getSeriesOwner(series) === id,
      );
      const obsoleteSeries = ownSeries.filter((series) => !neededSeries.has(series)).slice(0, maxSeriesRemovedPerRound);
      if (obsoleteSeries.length > 0)
        await catchFailureMessage(side.writer.query((connection) => connection.cleanUp(obsoleteSeries)));
      // Tell the client which series to remove if Quorate is killed before it can do so itself.
      side.writer.client.cleanUpIfKilled?.([...new Set([...ownSeries, ...neededSeries, side.batches.next])]);
    }
  }

  /** Removes all rows that the ledger does not need. Call it only while no client writes. */
  async clear({ parts: { id } }: TrialClients, sides: readonly SideClient[]): Promise<void> {
    const neededSeries = new Set(this.ledger.tracked.map(({ series }) => series));
    for (const side of sides) {
      const listedSeries = [...(this.#lastLists.get(side)?.keys() ?? [])];
      const obsoleteSeries = listedSeries.filter(
        (series) => getSeriesOwner(series) === id && !neededSeries.has(series),
      );
      if (obsoleteSeries.length > 0)
        await catchFailureMessage(side.writer.query((connection) => connection.cleanUp(obsoleteSeries)));
    }
  }

  /** Closes the connections to the replicas. The next check opens new ones. */
  disconnect(): void {
    for (const reader of this.#readers.values()) reader.close();
    this.#readers = new Map();
  }

  /**
   * Returns those of the writes that are also missing on the servers that currently accept writes. It writes a mark
   * before it lists the rows, to prove that the server accepts writes. Returns none if no server does.
   */
  async #confirmMissing(
    sides: readonly SideClient[],
    writes: readonly TrackedWrite[],
  ): Promise<readonly TrackedWrite[]> {
    if (writes.length === 0) return [];
    const listsAfterMark = await this.#list(sides, async (connection, { batches: { current } }) => {
      await connection.mark(current);
      const rows = await connection.list();
      if (!rows.has(current)) throw new LabError('source/silent', 'The rows are from another server than the mark.');
      return rows;
    });
    const lists = [...listsAfterMark.values()];
    for (const write of writes) write.isListed = lists.some((rows) => hasRow(rows, write));
    return lists.length === 0 ? [] : writes.filter(({ isListed }) => !isListed);
  }

  /** Runs a listing request on each side, and returns the rows of those sides on which it succeeded. */
  async #list(
    sides: readonly SideClient[],
    request: (connection: TestConnection, side: SideClient) => Promise<RowsBySeries>,
  ): Promise<Map<SideClient, RowsBySeries>> {
    const lists = new Map<SideClient, RowsBySeries>();
    const list = async (side: SideClient) =>
      lists.set(side, await side.writer.query((connection) => request(connection, side)));
    await Promise.all(sides.map((side) => catchFailureMessage(list(side))));
    return lists;
  }

  /**
   * Keeps one reader for each of `nodes`, closes all others, and lets each reader find out which of the writes it has.
   */
  async #pollReplicas(clients: TrialClients, nodes: readonly string[], writes: readonly TrackedWrite[]): Promise<void> {
    for (const [node, reader] of this.#readers) {
      if (nodes.includes(node)) continue;
      reader.close();
      this.#readers.delete(node);
    }
    for (const node of nodes) {
      const client = this.#readers.has(node) ? null : clients.parts.createClient(node);
      // Skip nodes without a server, of which a side can consist entirely.
      if (client?.remotes.some((one) => one.node === node) === true || client?.local?.node === node)
        this.#readers.set(node, new ReplicaReader(client, node));
    }
    await Promise.all([...this.#readers.values()].map((reader) => reader.poll(writes, clients.probeSeries)));
  }
}

/**
 * Whether a write would be lost by promoting another replica, or by keeping another primary of a split brain. That is
 * so if some replica lacks the write, and one of these holds:
 * - At most one of several replicas has the write.
 * - No responding primary has it, and a responding replica lacks it.
 * - A whole side of a partition lacks it.
 * - A responding primary lacks it.
 * @param write its `replicaNodes` has the nodes that are known to have it
 * @param replicas empty for a consensus database, where no acknowledged write is at risk
 */
export function isWriteAtRisk(
  { replicaNodes }: Pick<TrackedWrite, 'replicaNodes'>,
  replicas: readonly Replica[],
  groups: CheckRound['groups'],
): boolean {
  const replicasWithout = replicas.filter(({ node }) => !replicaNodes.has(node));
  if (replicasWithout.length === 0) return false;
  const hasAtMostOneCopy = replicas.length - replicasWithout.length <= 1;
  if (hasAtMostOneCopy) return replicas.length > 1;
  // If no responding primary has the write, the user can promote any replica.
  const isOnRespondingPrimary = replicas.some(
    ({ node, answers, leads }) => answers && leads === true && replicaNodes.has(node),
  );
  if (!isOnRespondingPrimary && replicasWithout.some(({ answers }) => answers)) return true;
  const isMissingOnSide = (group: readonly string[]) =>
    replicasWithout.some(({ node }) => group.includes(node)) && !group.some((node) => replicaNodes.has(node));
  return groups.some(isMissingOnSide) || replicasWithout.some(({ answers, leads }) => answers && leads === true);
}
