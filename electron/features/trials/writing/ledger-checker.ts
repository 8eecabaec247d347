import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { hasFailed, type Millis } from '../../../../shared/model/observed.ts';
import type { WritingClient } from '../../../../shared/model/writing.ts';
import { getSeriesPrefix } from '../../../core/recipes/series.ts';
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

/** The state of the lab for one round of checks. */
export interface CheckRound {
  readonly clients: TrialClients;
  readonly database: DatabaseView;
  /** The writing client on each side of a partition. Without a partition there is one side. */
  readonly sides: readonly SideClient[];
  /** The nodes on each side of a partition; empty without one. */
  readonly nodesBySide: readonly (readonly string[])[];
}

const isDown = ({ kind }: Replica) => kind === 'gone' || kind === 'stopped' || kind === 'frozen';
/** Whether a replica is a primary, or could be one because its role is unknown. */
const mayAcceptWrites = (replica: Replica) => !isDown(replica) && (replica.leads ?? replica.kind === 'unknown');
const hasRow = (rows: RowsBySeries, { series, n: writeNumber }: TrackedWrite) =>
  rows.get(series)?.has(writeNumber) === true;
const wasLastWriteAcknowledged = ({ lastWrite }: SideClient) => lastWrite.writes === 'acknowledged';
/**
 * Returns the node whose replica a side reads: the client's own if its server responds, otherwise another on its side.
 */
const getReaderNode = ({ node, placement }: SideClient) =>
  placement.respondingNodes.includes(node) ? node : (placement.respondingNodes[0] ?? node);

/**
 * Returns the sides whose rows are worth listing. In a consensus database, a side that can write has all writes. If
 * there is such a side, waiting for the others would only delay the round.
 */
function selectSidesToList({ database, sides }: CheckRound): readonly SideClient[] {
  const writingSides = sides.filter(wasLastWriteAcknowledged);
  return hasElections(database) && writingSides.length > 0 ? writingSides : sides;
}

/**
 * Whether a round proves nothing about lost writes: in a consensus database, some writes are unlisted, but none was
 * confirmed as missing. The server may then merely lag.
 */
function isInconclusive(
  database: DatabaseView,
  writes: readonly TrackedWrite[],
  missingWrites: readonly TrackedWrite[],
): boolean {
  return (
    hasElections(database) &&
    missingWrites.length === 0 &&
    writes.some(({ wasFoundInLastCheck }) => !wasFoundInLastCheck)
  );
}

/**
 * The background check of Keep writing. It compares the acknowledged writes in the `WriteLedger` (the list of writes
 * that are still tracked) with the rows in the database, and removes the rows that are no longer needed. A write is:
 * - *unlisted* if no side's client finds its row. The client's server may merely lag.
 * - *missing* if it is still unlisted on servers that have just proved that they accept writes.
 * - *lost* if it is missing, and no possible primary has it either.
 * - *at risk* if a failover could lose it.
 */
export class LedgerChecker {
  /**
   * When the latest conclusive round started, separately for lost writes and for writes at risk. Null until there has
   * been such a round.
   */
  readonly lastCheckedAt: { lost: Millis | null; atRisk: Millis | null } = { lost: null, atRisk: null };
  /** By node: the connection that polls its replica. */
  #readers = new Map<string, ReplicaReader>();
  /** The rows that each side listed in the last round. */
  #lastRowsBySide = new Map<SideClient, RowsBySeries>();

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
   * 1. It lists the rows through each side's client.
   * 2. It confirms that unlisted writes are missing.
   * 3. It polls each replica, which records in each write's `replicaNodes` whether that node has it.
   * 4. It decides which writes are lost, which are at risk, and which need no more tracking.
   */
  async check(round: CheckRound): Promise<void> {
    const { ledger, lastCheckedAt } = this;
    const { database } = round;
    const sides = selectSidesToList(round);
    const startedAt = Date.now();
    const writes = [...ledger.trackedWrites];
    const readersAtStart = this.#readers;
    // `disconnect` replaces the map of readers. This round's data is then out of date.
    const wasDisconnected = () => readersAtStart !== this.#readers;
    this.#lastRowsBySide = await this.#listRowsBySide(sides, (connection) => connection.readAllRows());
    const lists = [...this.#lastRowsBySide.values()];
    const didAnySideRespond = lists.length > 0;
    if (didAnySideRespond)
      for (const write of writes) write.wasFoundInLastCheck = lists.some((rows) => hasRow(rows, write));
    const unlistedWrites = didAnySideRespond ? writes.filter(({ wasFoundInLastCheck }) => !wasFoundInLastCheck) : [];
    const missingWrites = await this.#confirmMissing(sides, unlistedWrites);
    // In a consensus database, no acknowledged write is at risk, so its replicas need no comparison.
    const replicas = hasElections(database) ? [] : database.replicas.filter(({ kind }) => kind !== 'none');
    // A young write may still be replicating, so it is only looked for if it is unlisted.
    const writesToPoll = writes.filter(
      ({ acknowledgedAt, wasFoundInLastCheck }) =>
        startedAt - acknowledgedAt >= replicationGraceMs || wasFoundInLastCheck === false,
    );
    if (wasDisconnected()) return;
    const runningNodes = replicas.filter((one) => !isDown(one)).map(({ node }) => node);
    await this.#pollReplicas(round.clients, [...round.sides.map(getReaderNode), ...runningNodes], writesToPoll);
    if (wasDisconnected()) return;
    this.#recordLostWrites(missingWrites, replicas);
    if (didAnySideRespond && !isInconclusive(database, writes, missingWrites)) lastCheckedAt.lost = startedAt;
    const wereRespondingReplicasRead = replicas.every((replica) => this.#wasRead(replica) || hasFailed(replica));
    updateWritesAtRisk(writesToPoll, replicas, round.nodesBySide, wereRespondingReplicasRead);
    if (wereRespondingReplicasRead) lastCheckedAt.atRisk = startedAt;
    ledger.forgetSafeWrites(
      replicas.map(({ node }) => node),
      startedAt,
    );
  }

  /**
   * Removes a few obsolete series among those that the last check listed. After a failure, the next round tries again.
   */
  async removeSomeObsoleteSeries(
    { dependencies: { id: trialId } }: TrialClients,
    sides: readonly SideClient[],
  ): Promise<void> {
    // The ledger may not know all writes of an unflushed series yet, so such a series is needed too.
    const unflushedSeries = sides.flatMap((side) => side.unflushedSeries);
    const neededSeries = new Set([...unflushedSeries, ...this.ledger.trackedWrites.map(({ series }) => series)]);
    for (const side of sides.filter(wasLastWriteAcknowledged)) {
      const ownSeries = [...(this.#lastRowsBySide.get(side)?.keys() ?? [])].filter(
        (series) => getSeriesPrefix(series) === trialId,
      );
      const obsoleteSeries = ownSeries.filter((series) => !neededSeries.has(series)).slice(0, maxSeriesRemovedPerRound);
      if (obsoleteSeries.length > 0)
        await catchFailureMessage(side.writer.query((connection) => connection.cleanUp(obsoleteSeries)));
      // Tell the client which series to remove if Quorate is killed before it can do so itself.
      side.writer.client.cleanUpIfKilled?.([...new Set([...ownSeries, ...neededSeries, side.batches.nextSeries])]);
    }
  }

  /** Removes all rows that the ledger does not need. Call it only while no client writes. */
  async removeUnneededRows(
    { dependencies: { id: trialId } }: TrialClients,
    sides: readonly SideClient[],
  ): Promise<void> {
    const neededSeries = new Set(this.ledger.trackedWrites.map(({ series }) => series));
    for (const side of sides) {
      const listedSeries = [...(this.#lastRowsBySide.get(side)?.keys() ?? [])];
      const obsoleteSeries = listedSeries.filter(
        (series) => getSeriesPrefix(series) === trialId && !neededSeries.has(series),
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

  /** Whether the latest poll of a replica succeeded. */
  #wasRead({ node }: Replica): boolean {
    return this.#readers.get(node)?.lastError === null;
  }

  /** Records as lost the missing writes that no possible primary has. Records none unless all of those were read. */
  #recordLostWrites(missingWrites: readonly TrackedWrite[], replicas: readonly Replica[]): void {
    const possiblePrimaries = replicas.filter(mayAcceptWrites);
    if (!possiblePrimaries.every((replica) => this.#wasRead(replica))) return;
    this.ledger.recordLost(
      missingWrites.filter(({ replicaNodes }) => !possiblePrimaries.some(({ node }) => replicaNodes.has(node))),
    );
  }

  /**
   * Returns those of the writes that are also missing on the servers that currently accept writes, and none if no
   * server does. To prove that a server accepts writes, it first writes a mark: the row that registers a series.
   */
  async #confirmMissing(
    sides: readonly SideClient[],
    writes: readonly TrackedWrite[],
  ): Promise<readonly TrackedWrite[]> {
    if (writes.length === 0) return [];
    const rowsBySide = await this.#listRowsBySide(sides, async (connection, { batches: { currentSeries } }) => {
      await connection.registerSeries(currentSeries);
      const rows = await connection.readAllRows();
      if (!rows.has(currentSeries))
        throw new LabError('source/silent', 'The rows are from another server than the mark.');
      return rows;
    });
    const lists = [...rowsBySide.values()];
    for (const write of writes) write.wasFoundInLastCheck = lists.some((rows) => hasRow(rows, write));
    return lists.length === 0 ? [] : writes.filter(({ wasFoundInLastCheck }) => !wasFoundInLastCheck);
  }

  /** Runs a listing request on each side, and returns the rows of those sides on which it succeeded. */
  async #listRowsBySide(
    sides: readonly SideClient[],
    request: (connection: TestConnection, side: SideClient) => Promise<RowsBySeries>,
  ): Promise<Map<SideClient, RowsBySeries>> {
    const lists = new Map<SideClient, RowsBySeries>();
    const listSide = async (side: SideClient) =>
      lists.set(side, await side.writer.query((connection) => request(connection, side)));
    await Promise.all(sides.map((side) => catchFailureMessage(listSide(side))));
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
      if (this.#readers.has(node)) continue;
      const client = clients.dependencies.createClient(node);
      // Skip nodes without a server, of which a side can consist entirely.
      const hasServer = client.addresses.some((remote) => remote.node === node) || client.localEndpoint?.node === node;
      if (hasServer) this.#readers.set(node, new ReplicaReader(client, node));
    }
    await Promise.all([...this.#readers.values()].map((reader) => reader.poll(writes, clients.probeSeries)));
  }
}

/**
 * Decides which writes are at risk. A round that could not read every responding replica proves no risk, but can still
 * find that a write has reached all replicas.
 */
export function updateWritesAtRisk(
  writes: readonly Pick<TrackedWrite, 'replicaNodes' | 'isAtRisk'>[],
  replicas: readonly Replica[],
  nodesBySide: CheckRound['nodesBySide'],
  wereRespondingReplicasRead: boolean,
): void {
  for (const write of writes) {
    const isEverywhere = replicas.every(({ node }) => write.replicaNodes.has(node));
    if (wereRespondingReplicasRead || isEverywhere) write.isAtRisk = isWriteAtRisk(write, replicas, nodesBySide);
  }
}

/**
 * Whether a write would be lost by promoting another replica, or by keeping another primary of a split brain.
 * @param replicas empty for a consensus database, where no acknowledged write is at risk
 */
export function isWriteAtRisk(
  { replicaNodes }: Pick<TrackedWrite, 'replicaNodes'>,
  replicas: readonly Replica[],
  nodesBySide: CheckRound['nodesBySide'],
): boolean {
  const replicasLackingWrite = replicas.filter(({ node }) => !replicaNodes.has(node));
  if (replicasLackingWrite.length === 0) return false;
  const isOnAtMostOneReplica = replicas.length - replicasLackingWrite.length <= 1;
  if (isOnAtMostOneReplica) return replicas.length > 1;
  // If no responding primary has the write, the user can promote any replica.
  const isOnRespondingPrimary = replicas.some(
    ({ node, answers, leads }) => answers && leads === true && replicaNodes.has(node),
  );
  if (!isOnRespondingPrimary && replicasLackingWrite.some(({ answers }) => answers)) return true;
  const isMissingOnSide = (sideNodes: readonly string[]) =>
    replicasLackingWrite.some(({ node }) => sideNodes.includes(node)) &&
    !sideNodes.some((node) => replicaNodes.has(node));
  const isMissingOnRespondingPrimary = replicasLackingWrite.some(({ answers, leads }) => answers && leads === true);
  return nodesBySide.some(isMissingOnSide) || isMissingOnRespondingPrimary;
}
