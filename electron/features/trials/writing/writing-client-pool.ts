import { buildLinkOverview } from '../../../../shared/links/overview.ts';
import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WritingClient } from '../../../../shared/model/writing.ts';
import { KnownLinks } from '../../../../shared/verdict/known-links.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { getLinkTimeoutFactor } from '../../../core/labs/found-links.ts';
import type { TrialClients } from '../clients/trial-clients.ts';
import { listUsableNodes } from '../trial-lab.ts';
import { LedgerChecker } from './ledger-checker.ts';
import { createWriteScore, type WriteLedger } from './write-ledger.ts';
import { planClientPlacements, type ClientPlacement } from './placement.ts';
import { SideClient } from './side-client.ts';

/** A count of 0 lost or at-risk writes is only shown if the last check for such writes is younger than this. */
const maxCheckAgeMs = 10_000;

/**
 * Manages the clients of Keep writing as the lab changes. One writing client (a `SideClient`, or *side* for short) runs
 * on each side of a partition, always on a node that is up. Without a partition there is one. A *placement* says on
 * which nodes such a client can run; `placement.side` lists the nodes on its side of the partition, and is null without
 * a partition. All clients are built from one shared `TrialClients`, which knows the lab's servers.
 *
 * Their results go to the write ledger, which counts the writes and tracks those that can still be lost.
 */
export class WritingClientPool {
  #clients: TrialClients | null = null;
  #sides: readonly SideClient[] = [];
  #latest: { readonly view: LabView; readonly database: DatabaseView } | null = null;
  /** The nodes, replicas and timeouts for which the clients were created. When it changes, they are recreated. */
  #topologyKey = '';
  /** The last node that was the only leader. */
  #lastSoleLeader: string | null = null;
  #closingSides = Promise.resolve();
  readonly #checker: LedgerChecker;

  /** @param createClients creates clients that know the nodes and links of a view. It throws LabError */
  constructor(
    private readonly ledger: WriteLedger,
    private readonly createClients: (view: LabView) => Promise<TrialClients>,
    /** The recipe's weight for slow links in the clients' timeouts, see `CanarySpec.linkWeight`. */
    private readonly linkWeight?: number,
  ) {
    this.#checker = new LedgerChecker(ledger);
  }

  get isSplit(): boolean {
    return this.#latest !== null && getTally(this.#latest.database).state === 'split';
  }

  /** Whether a write was sent that can still be acknowledged. */
  get hasPendingWrites(): boolean {
    return this.#sides.some(({ writer }) => writer.history.pendingWrites.length > 0);
  }

  /** The interval between two checks: five write intervals. */
  get checkIntervalMs(): number {
    return 5 * (this.#sides[0]?.writer.history.pace ?? 100);
  }

  /** Which of the ledger's counts are backed by a recent check. */
  get freshCounts(): { readonly lost: boolean; readonly atRisk: boolean } {
    const isFresh = (at: Millis | null) =>
      at !== null && Date.now() - at < (this.#clients?.scaleTimeout(maxCheckAgeMs) ?? 0);
    const { checkedAt } = this.#checker;
    // In a consensus database, a majority has every acknowledged write, so none can be at risk.
    const isSafe = this.#latest !== null && hasVotes(this.#latest.database);
    return { lost: isFresh(checkedAt.lost), atRisk: isSafe || isFresh(checkedAt.atRisk) };
  }

  /**
   * Returns the status of each client, for the view.
   * @param freshCounts which counts are backed by a recent check. Any other count is reported as null while it is 0
   */
  clients(freshCounts: WritingClientPool['freshCounts']): readonly WritingClient[] {
    const byLane = this.#sides.toSorted((a, b) => a.placement.lane - b.placement.lane);
    return byLane.map((side) => {
      const { node, placement, score, last, writer } = side;
      const atRisk = this.ledger.tracked.filter((write) => write.isAtRisk && write.score === score).length;
      return {
        node,
        side: placement.side,
        ...score,
        lost: freshCounts.lost || score.lost > 0 ? score.lost : null,
        atRisk: freshCounts.atRisk || atRisk > 0 ? atRisk : null,
        ...last,
        pace: writer.history.pace,
        ...this.#checker.getReadStatus(side),
      };
    });
  }

  /**
   * Moves the clients to the nodes that a view calls for, and passes their results to the ledger. It plans the
   * placements, reuses or creates a side for each, closes the other sides, and opens the new ones.
   * @throws LabError of `createClients`
   */
  async follow(view: LabView, database: DatabaseView, shouldWrite: boolean): Promise<void> {
    this.#latest = { view, database };
    const { leaders } = getTally(database);
    if (leaders.length === 1) this.#lastSoleLeader = leaders[0] ?? null;
    const placements = planClientPlacements(view, database);
    const replicaNodes = database.replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node);
    // If a partition has ended in a split brain, clients avoid the old primary and go to the new one.
    const isSplitWithoutPartition = leaders.length > 1 && placements[0]?.side === null;
    const oldPrimary = isSplitWithoutPartition ? this.#lastSoleLeader : null;
    const topologyKey = JSON.stringify([
      view.nodes.map(({ id }) => id),
      replicaNodes,
      getLinkTimeoutFactor(new KnownLinks(view), this.linkWeight),
      oldPrimary,
    ]);
    const hasTopologyChanged = topologyKey !== this.#topologyKey;
    const clients = hasTopologyChanged || this.#clients === null ? await this.createClients(view) : this.#clients;
    const previousSides = this.#sides;
    // Reuse a client if it can stay on its node. A new client inherits the counts (`score`) of the previous client for
    // the same group of nodes.
    const assignments = placements.map((placement) => {
      const reusable = hasTopologyChanged ? undefined : previousSides.find((side) => canStay(side, placement));
      const side = reusable ?? this.#createSide(clients, placement, oldPrimary);
      return {
        side,
        placement,
        score: previousSides.find((one) => String(one.placement.side) === String(placement.side))?.score,
      };
    });
    for (const side of previousSides) if (!assignments.some((one) => one.side === side)) this.#closeSide(side);
    if (hasTopologyChanged) this.#closeConnections();
    for (const { side, placement, score } of assignments)
      Object.assign(side, { placement, score: score ?? createWriteScore() });
    this.#clients = clients;
    this.#topologyKey = topologyKey;
    this.#sides = assignments.map(({ side }) => side);
    // With no node to write from, writes count as paused.
    if (shouldWrite && assignments.length === 0) this.ledger.pauses.recordFailed(Date.now());
    this.setWriting(shouldWrite);
    for (const side of this.#sides) if (!previousSides.includes(side)) void side.open();
  }

  /** Starts or pauses the clients' writes, and passes their results to the ledger. */
  setWriting(shouldWrite: boolean): void {
    for (const side of this.#sides) {
      side.setWriting(shouldWrite);
      this.#flushSide(side);
      if (!shouldWrite) side.last = { ...side.last, writes: null, error: null };
    }
  }

  /** Runs one round of checks for lost and at-risk writes. */
  async check(removesOldRows: boolean): Promise<void> {
    const [latest, clients, sides] = [this.#latest, this.#clients, this.#sides];
    if (latest === null || clients === null) return;
    const groups = buildLinkOverview(latest.view).sides?.groups ?? [];
    await this.#checker.check({ clients, database: latest.database, sides, groups });
    const areSidesStillOpen = sides.every((side) => this.#sides.includes(side));
    if (removesOldRows && areSidesStillOpen) await this.#checker.sweep(clients, this.#sides);
  }

  /**
   * Stops tracking the writes that are safe, and removes their rows, so that a snapshot does not contain them. No write
   * may be in flight.
   */
  async clear(): Promise<void> {
    // The arguments are the replicas to wait for (none) and the time (infinite). So the ledger drops every write that
    // the last check found among the rows, unless it is at risk.
    this.ledger.settle([], Infinity);
    if (this.#clients !== null) await this.#checker.clear(this.#clients, this.#sides);
  }

  /** Closes all clients. Resolves when no write is in flight. */
  close(): Promise<void> {
    for (const side of this.#sides) this.#closeSide(side);
    this.#closeConnections();
    [this.#sides, this.#topologyKey] = [[], ''];
    return this.#closingSides;
  }

  /** Creates a client on the placement's best node. It connects to all servers except that of `oldPrimary`. */
  #createSide(clients: TrialClients, placement: ClientPlacement, oldPrimary: string | null): SideClient {
    const [node = ''] = placement.nodes;
    const client = clients.parts.createClient(node);
    const remotes = client.remotes.filter((remote) => oldPrimary === null || remote.node !== oldPrimary);
    return new SideClient(clients, node, placement, { ...client, remotes });
  }

  /**
   * Passes a side's results to the ledger. The first side is the largest, and its pauses count as the lab's downtime.
   * @param end only set if the side is closing. `runs`: its node is still up. `away`: its node is not, so the side's
   *   failed writes do not count
   */
  #flushSide(side: SideClient, end?: 'runs' | 'away'): void {
    const leaders = this.#latest === null ? [] : getTally(this.#latest.database).leaders;
    // The side's leader is only known if exactly one of its nodes leads.
    const [leader = null, secondLeader] = leaders.filter((node) => side.placement.side?.includes(node) ?? true);
    const isMain = side === this.#sides[0];
    side.flushResults(this.ledger, { isMain, leader: secondLeader === undefined ? leader : null, ...(end && { end }) });
  }

  #closeSide(side: SideClient): void {
    const { view, database } = this.#latest ?? {};
    const doesServerRespond = database?.replicas.some(({ node, answers }) => node === side.node && answers) === true;
    const isUp =
      view !== undefined && listUsableNodes(view).includes(side.node) && (doesServerRespond || !side.needsOwnServer);
    this.#flushSide(side, isUp ? 'runs' : 'away');
    this.#closingSides = Promise.all([this.#closingSides, side.close()]).then(() => undefined);
  }

  #closeConnections(): void {
    this.#checker.disconnect();
    this.#clients?.close();
    this.#clients = null;
  }
}

/** Whether a client may remain on its node: the node is usable, and has a responding server if the client needs one. */
function canStay({ node, needsOwnServer }: SideClient, { nodes, respondingNodes }: ClientPlacement): boolean {
  return nodes.includes(node) && (!needsOwnServer || respondingNodes.length === 0 || respondingNodes.includes(node));
}
