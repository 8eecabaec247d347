import type { Millis } from '../../../../shared/model/observed.ts';
import type { TestClient } from '../../../core/recipes/test-client.ts';
import { catchFailureMessage } from '../condition-waiter.ts';
import { LocalServerConnection } from '../clients/local-server-connection.ts';
import type { TrackedWrite } from './write-ledger.ts';

/**
 * Finds out which of Keep writing's acknowledged writes the replica on one node has, with a few reads on that node. A
 * *stream* is the writes of one client to one server. They replicate in order, so a binary search finds how far the
 * replica has got in each stream.
 */
export class ReplicaReader {
  /** Why the last poll failed. Null if it succeeded; undefined before the first. */
  lastError: string | null | undefined;
  /**
   * When the oldest write that the replica is missing was acknowledged. Null if it has all. It never moves forward
   * until the replica has caught up completely.
   */
  staleSince: Millis | null = null;
  readonly #server: LocalServerConnection;

  constructor(
    client: TestClient,
    readonly node: string,
  ) {
    // The reads must reach this node's own replica. `localEndpoint` is the client's shortcut to the server on its node,
    // but a recipe folder's shortcut is a script that may go to the primary instead. So a shortcut that does not name
    // this node is dropped, and the connection then uses the replica's own address.
    const { localEndpoint, ...clientWithoutLocal } = client;
    this.#server = new LocalServerConnection(localEndpoint?.node === node ? client : clientWithoutLocal, node);
  }

  /**
   * Updates each write's `replicaNodes`, the set of nodes that have it.
   * @param probeSeries the series to read if there are no writes at all, to test that reads work
   */
  async poll(writes: readonly TrackedWrite[], probeSeries: string): Promise<void> {
    this.lastError = await catchFailureMessage(this.#updateReplicaNodes(writes, probeSeries));
  }

  close(): void {
    this.#server.close();
  }

  /** Searches each stream for the writes that the replica has, and updates `replicaNodes` and `staleSince`. */
  async #updateReplicaNodes(writes: readonly TrackedWrite[], probeSeries: string): Promise<void> {
    const { node } = this;
    const streams = groupWritesToCheck(writes, node);
    // With nothing to check, read once anyway, so that a replica that cannot be read is noticed.
    if (streams.size === 0) await this.#replicaHasWrite(writes.at(-1) ?? { series: probeSeries, n: 0 });
    for (const stream of streams.values()) {
      const replicatedCount = await this.#countReplicated(stream);
      for (const [index, write] of stream.entries()) {
        if (index < replicatedCount) write.replicaNodes.add(node);
        else write.replicaNodes.delete(node);
      }
    }
    const oldestMissingAt = writes.find(({ replicaNodes }) => !replicaNodes.has(node))?.acknowledgedAt;
    this.staleSince =
      oldestMissingAt === undefined ? null : Math.min(oldestMissingAt, this.staleSince ?? oldestMissingAt);
  }

  /**
   * Returns how many writes of a stream the replica has. The replica always has a prefix of the stream, so a binary
   * search finds its length. The replica usually has all writes or none, so the search begins with the last write, then
   * tries the first.
   */
  async #countReplicated(stream: readonly TrackedWrite[]): Promise<number> {
    let [low, high] = [0, stream.length];
    for (let readCount = 0; low < high; readCount++) {
      let index = Math.floor((low + high) / 2);
      if (readCount === 0) index = high - 1;
      else if (readCount === 1) index = low;
      const write = stream[index];
      if (write !== undefined && (await this.#replicaHasWrite(write))) low = index + 1;
      else high = index;
    }
    return low;
  }

  #replicaHasWrite({ series, n }: Pick<TrackedWrite, 'series' | 'n'>): Promise<boolean> {
    return this.#server.query((connection) => connection.hasWrite(series, n));
  }
}

/**
 * Selects the writes to look for on a node, and groups them by stream.
 *
 * Apart from these reads, Keep writing regularly lists all rows of the database. `wasFoundInLastCheck` says whether
 * that listing had a write, and is null if there has been none since the write.
 */
function groupWritesToCheck(writes: readonly TrackedWrite[], node: string): ReadonlyMap<string, TrackedWrite[]> {
  const streams = new Map<string, TrackedWrite[]>();
  for (const write of writes) {
    const isKnownOnNode = write.replicaNodes.has(node);
    // A write that was missing from the listing is checked again, since the replica may have been overwritten.
    const mayHaveVanished = write.wasFoundInLastCheck === false;
    if (isKnownOnNode && !mayHaveVanished) continue;
    // Vanished writes can leave a hole in a stream, which would mislead the binary search. So the listing's result
    // splits the stream.
    const key = `${write.stream} ${write.wasFoundInLastCheck}`;
    const streamWrites = streams.get(key) ?? [];
    streamWrites.push(write);
    streams.set(key, streamWrites);
  }
  return streams;
}
