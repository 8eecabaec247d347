import { LabError } from '../../../../shared/errors.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { isQuorateSeries, getSeriesPrefix } from '../../../core/recipes/series.ts';
import type { TestConnection } from '../../../core/recipes/test-client.ts';
import { catchFailureMessage, type Cancellable } from '../condition-waiter.ts';
import type { TrialClients } from './trial-clients.ts';
import type { SeriesWriter } from './writer.ts';

const timeoutsMs = { request: 20_000, replication: 10_000, removal: 90_000, singleAttempt: 0 } as const;

/** The time between two reads that show whether another trial still adds rows. */
const growthCheckIntervalMs = 500;

/** A client through which requests can be sent to a server. */
export interface QueryableServer {
  readonly node: string;
  /** Runs a request on the client's connection. @throws LabError of the connection */
  query<T>(request: (connection: TestConnection) => Promise<T>): Promise<T>;
}

/** The sequence numbers of the writes whose rows exist, by series. */
export type RowsBySeries = ReadonlyMap<string, ReadonlySet<number>>;

/** The rows and the node whose client read them, or the reason why they could not be read. */
export type RowReadResult =
  | { readonly rowsBySeries: RowsBySeries; readonly node: string }
  | { readonly failureReason: string };

/**
 * Manages the rows that a trial's test clients write to the lab's database: it prepares them, reads them back and
 * removes them. Each client writes one series of numbered rows, whose name begins with the trial's id. A series also
 * has a mark, a row that must exist before a server accepts the series' writes. The probe series has only a mark, which
 * is written to test whether a server accepts writes. There are two kinds of client: writers follow the leader, and
 * node clients are pinned to the server on their node.
 */
export class TrialRows {
  /** False from the start of the preparation until a server accepts a mark. A trial that is resumed may have rows. */
  #mayHaveRows = true;

  constructor(private readonly clients: TrialClients) {}

  /**
   * The clients to send requests through. Writers are preferred, because they find a server that accepts writes.
   * Without writers, the node clients are used.
   */
  get #servers(): readonly QueryableServer[] {
    const { writers, nodeClients } = this.clients;
    return writers.length > 0 ? writers : nodeClients.map(({ writeConnection }) => writeConnection);
  }

  /**
   * All series to remove. The trial's id is included because earlier releases used it as the name of the probe series.
   */
  get #seriesToRemove(): readonly string[] {
    return [...new Set([this.clients.dependencies.id, this.clients.probeSeries, ...this.clients.seriesNames])];
  }

  /**
   * Removes the rows that earlier trials have left, and writes the marks.
   * @throws LabError 'step/timeout' if no server accepts writes, 'lab/busy' while a trial from another computer is
   *   running
   */
  async prepareForWrites(task: Cancellable): Promise<void> {
    for (const { node } of this.#servers) this.cleanUpIfKilled(node);
    this.#mayHaveRows = false;
    const rowsBefore = await this.#readOtherTrialsRows(task);
    // If another trial's number of rows still grows, that trial is running. Otherwise its rows are leftovers.
    if (rowsBefore.size > 0) {
      await new Promise((resolve) => setTimeout(resolve, growthCheckIntervalMs));
      const rowsAfter = await this.#readOtherTrialsRows(task);
      const hasGrown = [...rowsAfter].some(([series, rows]) => rows.size > (rowsBefore.get(series)?.size ?? 0));
      if (hasGrown) throw this.#createBusyError();
      await this.#queryAnyServer(task, (connection) => connection.cleanUp([...rowsAfter.keys()]));
    }
    for (const series of this.clients.seriesNames)
      await this.#queryAnyServer(task, (connection) => connection.registerSeries(series));
  }

  /** Arranges for a node to remove the rows if Quorate is killed, where the recipe supports that. */
  cleanUpIfKilled(node: string): void {
    const writer = this.clients.writers.findLast((one) => one.node === node);
    (writer?.client ?? this.clients.dependencies.createClient(node)).cleanUpIfKilled?.(this.#seriesToRemove);
  }

  /**
   * Checks that no other trial has rows, since two trials can begin at the same time.
   * @throws LabError 'lab/busy' | 'step/timeout'
   */
  async assertNoOtherTrial(task: Cancellable): Promise<void> {
    if ((await this.#readOtherTrialsRows(task)).size > 0) throw this.#createBusyError();
  }

  /**
   * Waits until the server of each node has the mark of the last series, and therefore all earlier writes.
   * @returns false on timeout
   */
  async waitUntilReplicated(task: Cancellable): Promise<boolean> {
    const { waiter, nodeClients, seriesNames } = this.clients;
    const assertHasMark = async ({ writeConnection }: { readonly writeConnection: QueryableServer }) => {
      const rows = await writeConnection.query((connection) => connection.readAllRows());
      const lastMarkedSeries = seriesNames.at(-1) ?? '';
      if (rows.has(lastMarkedSeries)) return;
      throw new LabError('source/silent', 'The mark has not arrived.');
    };
    const replicationWait = waiter.retry(task, this.clients.scaleTimeout(timeoutsMs.replication), () =>
      Promise.all(nodeClients.map(assertHasMark)),
    );
    return (await catchFailureMessage(replicationWait)) === null;
  }

  /**
   * Stops the clients, and reads all rows from a server that accepts writes, since other servers can lag.
   * @throws LabError 'cancelled'
   */
  async stopClientsAndRead(
    task: Cancellable,
    servers = this.#servers,
    timeoutMs: number = timeoutsMs.request,
  ): Promise<RowReadResult> {
    const reading = this.clients
      .stopAndAwaitPendingWrites(task)
      .then(() => this.#queryAnyServer(task, this.#listRowsIfWritable, servers, timeoutMs));
    const failure = await catchFailureMessage(reading);
    if (failure !== null) return { failureReason: failure };
    const { node, value: rows } = await reading;
    // A mark is replicated before the writes of its series. If no mark exists, the rows were deleted rather than lost.
    if (this.clients.seriesNames.some((series) => rows.has(series))) return { node, rowsBySeries: rows };
    return { failureReason: 'The rows were removed, together with their marks.' };
  }

  /**
   * Stops the clients, and removes the rows.
   * @returns the reason why some may remain, or null
   * @throws LabError 'cancelled'
   */
  async remove(task: Cancellable): Promise<string | null> {
    const { writers, nodeClients } = this.clients;
    // Wait for pending writes first: a write that has already found its mark could be committed after the removal.
    const failures = [await catchFailureMessage(this.clients.stopAndAwaitPendingWrites(task))];
    for (const writer of writers) failures.push(await this.#removeThroughWriter(task, writer));
    const nodes = nodeClients.map(({ node }) => node);
    if (writers.length === 0) {
      // As with a writer, one attempt is made even without a mark, and its failure does not matter then.
      const timeoutMs = this.#mayHaveRows ? timeoutsMs.removal : timeoutsMs.singleAttempt;
      const failure = await this.removeFromNodes(task, nodes, timeoutMs);
      if (this.#mayHaveRows) failures.push(failure);
    }
    return failures.find((failure) => failure !== null) ?? null;
  }

  /**
   * Removes the rows through the servers of these nodes, and retries until none of them has any.
   * @param timeoutMs 0 for a single attempt
   * @returns the reason why some may remain, or null
   */
  async removeFromNodes(task: Cancellable, nodes: readonly string[], timeoutMs: number): Promise<string | null> {
    const { waiter, nodeClients, dependencies } = this.clients;
    const listOwnSeries = async (connection: TestConnection) =>
      [...(await connection.readAllRows()).keys()].filter((series) => getSeriesPrefix(series) === dependencies.id);
    const removeOwnRows = async (connection: TestConnection) => {
      const ownSeries = await listOwnSeries(connection);
      if (ownSeries.length === 0) return;
      await connection.cleanUp([...new Set([...this.#seriesToRemove, ...ownSeries])]);
      if ((await listOwnSeries(connection)).length > 0)
        throw new LabError('source/unreadable', 'The server still has them.');
    };
    // A server without rows can still receive rows from a server that has some, so all have to be clean in the same
    // round.
    const removeFromEachNode = async () => {
      const failures = new Map<string, string>();
      for (const { node, writeConnection } of nodeClients.filter((one) => nodes.includes(one.node))) {
        const failure = await catchFailureMessage(writeConnection.query(removeOwnRows));
        if (failure !== null) failures.set(node, failure);
      }
      const [failure] = failures.values();
      if (failure !== undefined) throw new LabError('source/silent', `${formatList([...failures.keys()])}: ${failure}`);
    };
    return catchFailureMessage(waiter.retry(task, this.clients.scaleTimeout(timeoutMs), removeFromEachNode));
  }

  /** Removes the rows through a writer's connections. Returns the reason why some may remain, or null. */
  async #removeThroughWriter(task: Cancellable, writer: SeriesWriter): Promise<string | null> {
    // Without a mark there are no rows, so a failure does not matter. Try once anyway, because a failed attempt to
    // write a mark can leave parts of it behind.
    const hasRows = writer.markedServers.size > 0;
    const cleanUp = (connection: TestConnection) => connection.cleanUp(this.#seriesToRemove);
    const failure = await catchFailureMessage(
      this.#queryAnyServer(task, cleanUp, [writer], hasRows ? timeoutsMs.request : timeoutsMs.singleAttempt),
    );
    return hasRows ? failure : null;
  }

  /**
   * Reads the rows of other trials. It skips series that are not Quorate's, since users can have rows in the same table
   * or keys with the same prefix.
   */
  async #readOtherTrialsRows(task: Cancellable): Promise<RowsBySeries> {
    const { value: allRows } = await this.#queryAnyServer(task, this.#listRowsIfWritable);
    const isOfOtherTrial = (series: string) =>
      isQuorateSeries(series) && getSeriesPrefix(series) !== this.clients.dependencies.id;
    return new Map([...allRows].filter(([series]) => isOfOtherTrial(series)));
  }

  /** Lists all rows. It writes the probe's mark first, so it fails on a server that accepts no writes. */
  readonly #listRowsIfWritable = async (connection: TestConnection) => {
    await connection.registerSeries(this.clients.probeSeries);
    this.#mayHaveRows = true;
    return connection.readAllRows();
  };

  /**
   * Tries the servers in turn, with retries, until one accepts the request.
   * @throws LabError 'step/timeout' | 'cancelled'
   */
  #queryAnyServer<T>(
    task: Cancellable,
    request: (connection: TestConnection) => Promise<T>,
    servers = this.#servers,
    timeoutMs: number = timeoutsMs.request,
  ): Promise<{ readonly node: string; readonly value: T }> {
    return this.clients.waiter.retry(task, this.clients.scaleTimeout(timeoutMs), async () => {
      const failures: string[] = [];
      for (const server of servers) {
        const response = server.query(request);
        const failure = await catchFailureMessage(response);
        // With a single server, awaiting the response rethrows that server's own error.
        if (failure === null || servers.length === 1) return { node: server.node, value: await response };
        failures.push(`${server.node}: ${failure.replace(/\.$/, '')}`);
      }
      throw new LabError('source/silent', `No server accepts writes (${failures.join('; ')}).`);
    });
  }

  #createBusyError(): LabError {
    return new LabError('lab/busy', `Another drill or experiment is running in ${this.clients.dependencies.lab}.`, {
      fix: 'Wait until it has ended.',
    });
  }
}
