import { minShownGapMs } from '../../../../shared/model/gap.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WritingClient } from '../../../../shared/model/writing.ts';
import type { TestClient } from '../../../core/recipes/test-client.ts';
import { neverCancelled, catchFailureMessage } from '../condition-waiter.ts';
import { getPauseThresholdMs } from '../checks/pauses.ts';
import type { TrialClients } from '../clients/trial-clients.ts';
import { SeriesWriter } from '../clients/writer.ts';
import type { ClientWrite } from '../write-history.ts';
import { SeriesBatches } from './series-batches.ts';
import { createWriteCounts, type WriteLedger, type LedgerWriteCounts } from './write-ledger.ts';
import type { ClientPlacement } from './placement.ts';

/** The time for a new client to reach a server, before its failures count. */
const connectTimeoutMs = 1500;

/**
 * How long a failed write is held back from the ledger. The engine may yet report that the client's own node has
 * stopped, and the failure then does not count.
 */
const failureHoldBackMs = 1000;

/** A client that starts a process for each write is costly, so it waits this many times as long between writes. */
const costlyIntervalFactor = 2.5;

/** A client whose first write takes longer than this is held up by the cluster, and not by its own start. */
const slowStartMs = 4000;

/** The number of writes that stay in the history, for estimating the round-trip time. */
const retainedWriteCount = 5;

let clientCount = 0;

type LastWriteStatus = Pick<WritingClient, 'writes' | 'error' | 'server' | 'took'>;

/**
 * The Keep writing client on one side of a partition, or in the whole lab if there is no partition. Three objects share
 * the work:
 * - `writer` sends the numbered writes, and keeps their results in its history.
 * - `batches` spreads the writes over many short series, so that old ones can be removed while the client continues. It
 *   also notes which server acknowledged or refused a write.
 * - The `WriteLedger` (here *the ledger*, which is not the command history) counts the writes of all clients and their
 *   pauses. {@link flushResults} passes the results on to it, and then drops them from the history to bound its memory.
 */
export class SideClient {
  readonly writer: SeriesWriter;
  readonly batches: SeriesBatches;
  /** This client's counts of acknowledged, failed and lost writes. */
  writeCounts: LedgerWriteCounts = createWriteCounts();
  /** The outcome of the latest write. */
  lastWrite: LastWriteStatus = { writes: null, error: null, server: null, took: null };
  /**
   * A short, unique name: `k`, the time in base 36, and one digit that tells apart clients created in the same
   * millisecond.
   */
  readonly #name = `k${Date.now().toString(36)}${(clientCount++ % 36).toString(36)}`;
  #lastFlushedWriteNumber = 0;
  #shouldWrite = false;
  #isReady = false;
  /** Since when the client has been told to write. Null while it is not. */
  #writingSince: Millis | null = null;

  constructor(
    private readonly clients: TrialClients,
    readonly node: string,
    public placement: ClientPlacement,
    client: TestClient,
  ) {
    const series = `${clients.dependencies.id}.${this.#name}`;
    this.batches = new SeriesBatches(series, () => this.#shouldWrite);
    this.writer = new SeriesWriter({
      node,
      series,
      client: this.batches.wrapClient(client),
      channel: clients.dependencies.createChannelWatch(node),
      writeIntervalMs: clients.writeIntervalMs * (client.startsProcessPerRequest === true ? costlyIntervalFactor : 1),
      onChange: () => undefined,
      onServerEvent: () => undefined,
      readsBack: false,
    });
  }

  /** Whether the client can only reach the database through the server on its own node. */
  get connectsOnlyToOwnNode(): boolean {
    return this.writer.client.addresses.every(({ node }) => node === this.node);
  }

  /** Whether nothing has been heard from the client's node for a while. */
  get isUnobserved(): boolean {
    const silence = this.writer.channel.silences.at(-1);
    return silence?.to === null && Date.now() - silence.from >= minShownGapMs;
  }

  /** The series that can contain writes which have not been flushed to the ledger yet. */
  get unflushedSeries(): readonly string[] {
    return this.batches.listSeriesSince(this.#lastFlushedWriteNumber + 1);
  }

  /**
   * Connects, and then starts writing if {@link setWriting} has enabled that. In that case it first *registers* its
   * series: it stores the marker row without which a server accepts no write of that series.
   */
  async open(): Promise<void> {
    const { writer, batches, clients } = this;
    writer.open();
    // Registering is retried while it throws. If it never works, the failure shows again in the first write.
    const registerSeries = async () => {
      if (!this.#shouldWrite) return false;
      return writer.query((connection) => connection.registerSeries(batches.currentSeries));
    };
    await catchFailureMessage(
      clients.waiter.retry(neverCancelled, clients.scaleTimeout(connectTimeoutMs), registerSeries),
    );
    this.#isReady = true;
    this.setWriting(this.#shouldWrite);
  }

  setWriting(shouldWrite: boolean): void {
    this.#shouldWrite = shouldWrite;
    this.#writingSince = shouldWrite ? (this.#writingSince ?? Date.now()) : null;
    if (shouldWrite && this.#isReady) this.writer.startWriting();
    else this.writer.stopWriting();
  }

  /**
   * Passes the results so far to the ledger, in the order of their writes. A write that is pending or has only just
   * failed is held back until a later flush (see {@link failureHoldBackMs}). The last flush holds nothing back, and it
   * discards the failures if the client's own node is down. A write that met a silent channel has not failed, and its
   * latency is not the cluster's.
   */
  flushResults(
    ledger: WriteLedger,
    options: {
      /** Whether this client's pauses count as the lab's downtime. */
      tracksDowntime: boolean;
      /** The node that accepts writes on this side. It is used if the client cannot tell which server took a write. */
      leader: string | null;
      /** Only set on the last flush: whether the client's node still `runs`, or is `away` (down). */
      nodeStateAtClose?: 'runs' | 'away';
    },
  ): void {
    const { history, channel } = this.writer;
    const { tracksDowntime, leader, nodeStateAtClose } = options;
    const isLastFlush = nodeStateAtClose !== undefined;
    const countsFailures = nodeStateAtClose !== 'away';
    if (tracksDowntime && channel.isSilent) ledger.pauses.recordUnobserved(Date.now());
    if (tracksDowntime && this.#isHeldUpAtStart(ledger)) ledger.pauses.recordStall();
    for (const write of history.writes.filter(({ n }) => n > this.#lastFlushedWriteNumber)) {
      const { n, endedAt, result } = write;
      const isAcknowledged = result === 'acknowledged' && endedAt !== null;
      const isPendingOrRecent = endedAt === null || Date.now() - endedAt < failureHoldBackMs;
      // Results are passed on in order, so a write that is held back also holds back the later ones.
      if (!isAcknowledged && !isLastFlush && isPendingOrRecent) break;
      this.#lastFlushedWriteNumber = n;
      const isMeasurable = ledger.isMeasurable(write.sentAt) && !channel.hasDisturbed(write);
      if (tracksDowntime && !isMeasurable) ledger.pauses.recordUnobserved(write.sentAt);
      if (isAcknowledged)
        this.#recordAcknowledged(ledger, { ...write, endedAt }, tracksDowntime && isMeasurable, leader);
      else if (countsFailures && isMeasurable && result !== null) this.#recordFailed(ledger, write, tracksDowntime);
    }
    if (tracksDowntime)
      ledger.pauses.heldBackAcknowledgementAt =
        history.writes.find(({ n, result }) => n > this.#lastFlushedWriteNumber && result === 'acknowledged')
          ?.endedAt ?? null;
    history.forgetUpTo(this.#lastFlushedWriteNumber - retainedWriteCount);
  }

  /**
   * A client that replaces another during an outage may just wait for its first write. That write neither fails, nor
   * seems slow, because there is none to compare it with.
   */
  #isHeldUpAtStart(ledger: WriteLedger): boolean {
    const since = this.#writingSince;
    if (since === null || this.#lastFlushedWriteNumber > 0 || !ledger.isMeasurable(since)) return false;
    const isDisturbed = this.writer.channel.hasDisturbed({ sentAt: since, endedAt: null });
    return !isDisturbed && Date.now() - since > this.clients.scaleTimeout(slowStartMs);
  }

  /** Closes the client. Resolves when no write is in flight. */
  close(): Promise<void> {
    this.setWriting(false);
    this.writer.close();
    return this.batches.close();
  }

  /** Adds an acknowledged write to the ledger. */
  #recordAcknowledged(
    ledger: WriteLedger,
    write: ClientWrite & { endedAt: Millis },
    tracksDowntime: boolean,
    leader: string | null,
  ): void {
    const { n, sentAt, endedAt: acknowledgedAt } = write;
    const { batches, writeCounts, placement, writer } = this;
    // The node whose server acknowledged the write. Null if the client used an address that moves between nodes.
    const acknowledgingNode = batches.takeServer(n);
    // The node that committed the write. That is the same one, unless the client only connects to its own node, whose
    // server may have forwarded the write. If it is unknown, the leader of this side is assumed.
    const server = (this.connectsOnlyToOwnNode ? null : acknowledgingNode) ?? leader;
    const series = batches.getSeries(n);
    // The writes of one client to one server replicate in order, so they form one stream.
    const stream = `${this.#name} ${server}`;
    ledger.recordAcknowledged({
      series,
      n,
      acknowledgedAt,
      lane: placement.lane,
      clientCounts: writeCounts,
      stream,
      replicaNodes: new Set(acknowledgingNode === null ? [] : [acknowledgingNode]),
    });
    this.lastWrite = { writes: 'acknowledged', error: null, server, took: Math.round(acknowledgedAt - sentAt) };
    if (!tracksDowntime) return;
    // A very slow write counts as a pause too.
    if (acknowledgedAt - sentAt > getPauseThresholdMs(writer.history)) ledger.pauses.recordFailed(sentAt);
    ledger.pauses.recordAcknowledged(acknowledgedAt);
  }

  /** Adds a failed write to the ledger. */
  #recordFailed(ledger: WriteLedger, write: ClientWrite, tracksDowntime: boolean): void {
    const { n, sentAt, endedAt, failureReason } = write;
    // Prefer a server's own message, if it has refused this write or a later one.
    const { lastRefusal } = this.batches;
    const error = lastRefusal !== null && lastRefusal.writeNumber >= n ? lastRefusal.message : failureReason;
    this.lastWrite = { ...this.lastWrite, writes: 'failed', error };
    ledger.recordFailed(this.writeCounts, this.placement.lane, sentAt);
    if (tracksDowntime) ledger.pauses.recordFailed(sentAt, endedAt ?? sentAt);
  }
}
