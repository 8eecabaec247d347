import { buildLinkOverview } from '../../../../shared/links/overview.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WritingClient } from '../../../../shared/model/writing.ts';
import { KnownLinks } from '../../../../shared/verdict/known-links.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { getLinkTimeoutFactor } from '../../../core/labs/found-links.ts';
import type { TrialClients } from '../clients/trial-clients.ts';
import { listUsableNodes } from '../trial-lab.ts';
import { LedgerChecker } from './ledger-checker.ts';
import { createWriteCounts, type WriteLedger } from './write-ledger.ts';
import { planClientPlacements, type ClientPlacement } from './placement.ts';
import { SideClient } from './side-client.ts';

/** A count of 0 lost or at-risk writes is only shown if the last check for such writes is more recent than this. */
const maxCheckAgeMs = 10_000;

/**
 * Manages the clients of Keep writing as the lab changes. One `SideClient` writes on each side of a partition, or one
 * in the whole lab if there is no partition. Its *placement* has the nodes of its `side` (null without a partition),
 * and those on which it can run. All side clients are built from one shared `TrialClients`, which knows the lab's
 * servers.
 *
 * Their results go to the write ledger, which counts the writes and tracks those that can still be lost. A write is *at
 * risk* while a failover could still lose it.
 */
export class WritingClientPool {
  #trialClients: TrialClients | null = null;
  #sideClients: readonly SideClient[] = [];
  #latest: { readonly view: LabView; readonly database: DatabaseView } | null = null;
  /**
   * Identifies the nodes, replicas and timeouts for which the clients were created. When it changes, they are
   * recreated.
   */
  #topologyKey = '';
  /** The last node that was the only leader. */
  #lastSoleLeader: string | null = null;
  #pendingCloses = Promise.resolve();
  readonly #checker: LedgerChecker;

  /** @param createTrialClients may throw LabError */
  constructor(
    private readonly ledger: WriteLedger,
    private readonly createTrialClients: (view: LabView) => Promise<TrialClients>,
    /** How strongly slow links lengthen the clients' timeouts, see `CanarySpec.linkDelayFactor`. */
    private readonly linkWeight?: number,
  ) {
    this.#checker = new LedgerChecker(ledger);
  }

  get isSplit(): boolean {
    return this.#latest !== null && getTally(this.#latest.database).state === 'split';
  }

  /** Whether a write was sent that can still be acknowledged. */
  get hasPendingWrites(): boolean {
    return this.#sideClients.some(({ writer }) => writer.history.pendingWrites.length > 0);
  }

  get checkIntervalMs(): number {
    const writesPerCheck = 5;
    const writeIntervalMs = this.#sideClients[0]?.writer.history.pace ?? 100;
    return writesPerCheck * writeIntervalMs;
  }

  /** Which of the ledger's counts are backed by a recent check. */
  get freshCounts(): { readonly lost: boolean; readonly atRisk: boolean } {
    const isFresh = (at: Millis | null) =>
      at !== null && Date.now() - at < (this.#trialClients?.scaleTimeout(maxCheckAgeMs) ?? 0);
    const { lastCheckedAt } = this.#checker;
    // In a database with elections, a majority has every acknowledged write, so none can be at risk.
    const canNoneBeAtRisk = this.#latest !== null && hasElections(this.#latest.database);
    return { lost: isFresh(lastCheckedAt.lost), atRisk: canNoneBeAtRisk || isFresh(lastCheckedAt.atRisk) };
  }

  /**
   * Returns the status of each side client.
   * @param freshCounts which counts are backed by a recent check. Any other count is reported as null while it is 0
   */
  listClientStatuses(freshCounts: WritingClientPool['freshCounts']): readonly WritingClient[] {
    const sortedClients = this.#sideClients.toSorted((a, b) => a.placement.lane - b.placement.lane);
    return sortedClients.map((sideClient) => {
      const { node, placement, writeCounts, lastWrite, writer } = sideClient;
      const atRiskCount = this.ledger.trackedWrites.filter(
        (write) => write.isAtRisk && write.clientCounts === writeCounts,
      ).length;
      return {
        node,
        side: placement.side,
        ...writeCounts,
        lost: freshCounts.lost || writeCounts.lost > 0 ? writeCounts.lost : null,
        atRisk: freshCounts.atRisk || atRiskCount > 0 ? atRiskCount : null,
        ...lastWrite,
        intervalMs: writer.history.pace,
        ...this.#checker.getReadStatus(sideClient),
      };
    });
  }

  /**
   * Moves the side clients to the nodes that this view calls for, and passes their results to the ledger. If the
   * topology has changed, all clients are replaced. Otherwise, only those that cannot stay on their node are.
   * @throws LabError of `createTrialClients`
   */
  async updatePlacements(view: LabView, database: DatabaseView, shouldWrite: boolean): Promise<void> {
    this.#latest = { view, database };
    const { leaders } = getTally(database);
    if (leaders.length === 1) this.#lastSoleLeader = leaders[0] ?? null;
    const placements = planClientPlacements(view, database);
    const oldPrimary = this.#findOldPrimary(leaders, placements);
    const topologyKey = this.#buildTopologyKey(view, database, oldPrimary);
    const hasTopologyChanged = topologyKey !== this.#topologyKey;
    const trialClients =
      hasTopologyChanged || this.#trialClients === null ? await this.createTrialClients(view) : this.#trialClients;
    const previousClients = this.#sideClients;
    const assignments = placements.map((placement) => {
      const reusable = hasTopologyChanged
        ? undefined
        : previousClients.find((sideClient) => canStay(sideClient, placement));
      const sideClient = reusable ?? this.#createSideClient(trialClients, placement, oldPrimary);
      // The write counts belong to the side of the partition, so they pass to whichever client now serves it.
      const predecessor = previousClients.find((previous) => isSameSide(previous.placement, placement));
      return { client: sideClient, placement, inheritedCounts: predecessor?.writeCounts };
    });
    for (const sideClient of previousClients)
      if (!assignments.some(({ client }) => client === sideClient)) this.#closeSideClient(sideClient);
    if (hasTopologyChanged) this.#closeConnections();
    for (const { client, placement, inheritedCounts } of assignments) {
      client.placement = placement;
      client.writeCounts = inheritedCounts ?? createWriteCounts();
    }
    this.#trialClients = trialClients;
    this.#topologyKey = topologyKey;
    this.#sideClients = assignments.map(({ client }) => client);
    // With no node to write from, this counts as a failed write.
    if (shouldWrite && assignments.length === 0) this.ledger.pauses.recordFailed(Date.now());
    this.setWriting(shouldWrite);
    for (const sideClient of this.#sideClients) if (!previousClients.includes(sideClient)) void sideClient.open();
  }

  /** Starts or pauses the clients' writes, and passes their results to the ledger. */
  setWriting(shouldWrite: boolean): void {
    for (const sideClient of this.#sideClients) {
      sideClient.setWriting(shouldWrite);
      this.#flushResults(sideClient);
      if (!shouldWrite) sideClient.lastWrite = { ...sideClient.lastWrite, writes: null, error: null };
    }
  }

  /** Runs one round of checks for lost and at-risk writes. */
  async check(removesOldRows: boolean): Promise<void> {
    const latest = this.#latest;
    const trialClients = this.#trialClients;
    const sideClients = this.#sideClients;
    if (latest === null || trialClients === null) return;
    const partitionSides = buildLinkOverview(latest.view).sides?.groups ?? [];
    await this.#checker.check({
      clients: trialClients,
      database: latest.database,
      sides: sideClients,
      nodesBySide: partitionSides,
    });
    const areClientsStillOpen = sideClients.every((sideClient) => this.#sideClients.includes(sideClient));
    if (removesOldRows && areClientsStillOpen)
      await this.#checker.removeSomeObsoleteSeries(trialClients, this.#sideClients);
  }

  /**
   * Stops tracking the writes that are safe, and removes their rows, so that a snapshot does not contain them. No write
   * may be in flight.
   */
  async removeSafeWrites(): Promise<void> {
    // Forget the safe writes at once, however recent they are, and without waiting for any replica.
    const requiredNodes: readonly string[] = [];
    const farFuture = Infinity;
    this.ledger.forgetSafeWrites(requiredNodes, farFuture);
    if (this.#trialClients !== null) await this.#checker.removeUnneededRows(this.#trialClients, this.#sideClients);
  }

  /** Closes all clients. Resolves when no write is in flight. */
  close(): Promise<void> {
    for (const sideClient of this.#sideClients) this.#closeSideClient(sideClient);
    this.#closeConnections();
    this.#sideClients = [];
    this.#topologyKey = '';
    return this.#pendingCloses;
  }

  /**
   * Returns the primary that clients must avoid, or null. If a partition has ended in a split brain, they go to the new
   * primary, and avoid the node that led alone before.
   */
  #findOldPrimary(leaders: readonly string[], placements: readonly ClientPlacement[]): string | null {
    const isUnpartitioned = placements[0]?.side === null;
    return leaders.length > 1 && isUnpartitioned ? this.#lastSoleLeader : null;
  }

  #buildTopologyKey(view: LabView, database: DatabaseView, oldPrimary: string | null): string {
    // A node without the database is listed among its replicas with the kind `none`.
    const replicaNodes = database.replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node);
    return JSON.stringify([
      view.nodes.map(({ id }) => id),
      replicaNodes,
      getLinkTimeoutFactor(new KnownLinks(view), this.linkWeight),
      oldPrimary,
    ]);
  }

  /** Creates a client on the placement's best node. It connects to all servers except that of `oldPrimary`. */
  #createSideClient(trialClients: TrialClients, placement: ClientPlacement, oldPrimary: string | null): SideClient {
    const [node = ''] = placement.nodes;
    const client = trialClients.dependencies.createClient(node);
    const remotes = client.addresses.filter((remote) => oldPrimary === null || remote.node !== oldPrimary);
    return new SideClient(trialClients, node, placement, { ...client, addresses: remotes });
  }

  /**
   * Passes a client's results to the ledger. The first client is on the largest side, and its pauses count as the lab's
   * downtime.
   * @param nodeStateAtClose only set if the client is closing: `runs` if its node is still up, or else `away`, so that
   *   its failed writes do not count
   */
  #flushResults(sideClient: SideClient, nodeStateAtClose?: 'runs' | 'away'): void {
    const leaders = this.#latest === null ? [] : getTally(this.#latest.database).leaders;
    // The leader of a side is only known if exactly one of its nodes leads.
    const { side: nodesOnSide } = sideClient.placement;
    const [firstLeader = null, secondLeader] = leaders.filter(
      (node) => nodesOnSide === null || nodesOnSide.includes(node),
    );
    const leader = secondLeader === undefined ? firstLeader : null;

    sideClient.flushResults(this.ledger, {
      tracksDowntime: sideClient === this.#sideClients[0],
      leader,
      ...(nodeStateAtClose && { nodeStateAtClose }),
    });
  }

  #closeSideClient(sideClient: SideClient): void {
    const { view, database } = this.#latest ?? {};
    const doesServerRespond =
      database?.replicas.some(({ node, answers }) => node === sideClient.node && answers) === true;
    const isUp =
      view !== undefined &&
      listUsableNodes(view).includes(sideClient.node) &&
      (doesServerRespond || !sideClient.connectsOnlyToOwnNode);
    this.#flushResults(sideClient, isUp ? 'runs' : 'away');
    this.#pendingCloses = Promise.all([this.#pendingCloses, sideClient.close()]).then(() => undefined);
  }

  #closeConnections(): void {
    this.#checker.disconnect();
    this.#trialClients?.close();
    this.#trialClients = null;
  }
}

/**
 * Whether a client may remain on its node. It must move if the node is not in its new placement. It also must if only
 * other nodes have a server that responds, and it depends on the server on its own node or cannot be observed there.
 */
function canStay(client: SideClient, { nodes, respondingNodes }: ClientPlacement): boolean {
  const { node, connectsOnlyToOwnNode, isUnobserved } = client;
  const hasBetterNode = respondingNodes.length > 0 && !respondingNodes.includes(node);
  return nodes.includes(node) && !(hasBetterNode && (connectsOnlyToOwnNode || isUnobserved));
}

/** Whether two placements are for the same nodes of a partition, or both for the whole lab. */
function isSameSide(a: ClientPlacement, b: ClientPlacement): boolean {
  return String(a.side) === String(b.side);
}
