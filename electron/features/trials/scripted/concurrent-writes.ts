import { setMaxListeners } from 'node:events';
import { LabError } from '../../../../shared/errors.ts';
import { WriteHistory } from '../write-history.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import type { CanaryClient } from './canary-client.ts';

/**
 * The interval between two writes during a planned change. It is short because a switchover may only lose the writes of
 * a fraction of a second.
 */
const changeWriteIntervalMs = 200;

/**
 * Makes a change to `changedNode` while the other nodes write. The change begins after the first acknowledged write.
 * @returns the numbers of the acknowledged writes
 * @throws the error of the change, or LabError 'cancelled' | 'engine/*'; 'command/failed' if no write is acknowledged,
 *   since the test would prove nothing
 */
export async function writeDuringChange(
  client: CanaryClient,
  changedNode: string,
  change: () => Promise<void>,
): Promise<readonly number[]> {
  const writes = new ConcurrentWrites(client, changedNode);
  let hasChangeEnded = false;
  const writeLoop = client.lab.waitUntil(Number.POSITIVE_INFINITY, () => {
    writes.sendIfDue(changeWriteIntervalMs);
    return hasChangeEnded;
  });
  const changeAfterFirstWrite = async () => {
    if (await client.lab.waitUntil(client.timeoutMs, () => writes.history.listAcknowledged().length > 0))
      return change();
    throw new LabError('command/failed', 'No write is acknowledged, so none could be lost.', {
      detail: client.lastFailureOutput.join('\n'),
    });
  };
  // The writes continue until the change has ended, whether it succeeds or fails.
  const changing = changeAfterFirstWrite().finally(() => {
    hasChangeEnded = true;
  });
  await waitForAll([changing, writeLoop.then(() => {})]).finally(() => writes.stop());
  return writes.history.listAcknowledged().map(({ n: writeNumber }) => writeNumber);
}

/**
 * Returns the nodes to write from, which are normally all members. If the view says that clients cannot reach the
 * leader, the leader's node is left out. A write from there does not use the network, so it could succeed although the
 * view is right.
 */
function listWritingNodes({ lab: { clientNodes }, roles }: CanaryClient): readonly string[] {
  const leaderReplica = roles.database.replicas.find(({ node }) => node === roles.leader);
  const nonLeaders = clientNodes.filter((node) => node !== roles.leader);
  const leaderRefusesClients = leaderReplica?.refusesClients !== undefined;
  // `reachedBy` lists the nodes whose clients reach the replica. It is only set if a link is cut.
  const isCutFromLeader = (node: string) => leaderReplica?.reachedBy?.includes(node) === false;
  const isLeaderUnreachable = leaderRefusesClients || nonLeaders.every(isCutFromLeader);
  return isLeaderUnreachable && nonLeaders.length > 0 ? nonLeaders : clientNodes;
}

/**
 * Sends the writes of a recipe test from each node in turn. They do not wait for each other, since a write to a lost
 * server can hang until its timeout.
 */
export class ConcurrentWrites {
  readonly history = new WriteHistory();
  readonly #pendingWrites = new Set<Promise<void>>();
  readonly #abortController = new AbortController();
  readonly #errors: unknown[] = [];

  /** @param excludedNode a node on which no write runs */
  constructor(
    private readonly client: CanaryClient,
    private readonly excludedNode?: string,
  ) {
    // Each pending write listens to this signal, and Node warns about more than ten listeners.
    setMaxListeners(Infinity, this.#abortController.signal);
  }

  /**
   * Starts the next write if it is due. Call it repeatedly.
   * @throws the error of an earlier write that could not be attempted, e.g. because the engine failed
   */
  sendIfDue(baseIntervalMs: number): void {
    const intervalMs = baseIntervalMs * this.client.slowdownFactor;
    if (this.#errors.length > 0) throw this.#errors[0];
    const writingNodes = listWritingNodes(this.client).filter((node) => node !== this.excludedNode);
    const { history } = this;
    const node = writingNodes[history.writes.length % writingNodes.length];
    // The history needs the interval to tell a pause from the normal gap between two writes.
    history.pace = intervalMs;
    const lastSentAt = history.writes.at(-1)?.sentAt ?? 0;
    if (node === undefined || Date.now() - lastSentAt < intervalMs) return;
    const writeNumber = this.client.nextWriteNumber();
    const recordResult = history.recordSend(writeNumber, Date.now());
    const pendingWrite: Promise<void> = this.client
      .run('write', node, { n: writeNumber }, this.#abortController.signal)
      .then(
        ({ exitCode, timedOut }) => {
          const failureResult = timedOut ? 'unknown' : 'refused';
          recordResult(exitCode === 0 ? 'acknowledged' : failureResult, Date.now());
        },
        (error: unknown) => void this.#errors.push(error),
      )
      .finally(() => this.#pendingWrites.delete(pendingWrite));
    this.#pendingWrites.add(pendingWrite);
  }

  /** Cancels the pending writes, and waits for them to end. */
  async stop(): Promise<void> {
    this.#abortController.abort();
    await Promise.all(this.#pendingWrites);
  }
}
