import { overviewOf } from '../../../../shared/links/overview.ts';
import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WritingClient } from '../../../../shared/model/writing.ts';
import { KnownLinks } from '../../../../shared/verdict/known-links.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { timeoutFactorOf } from '../../../core/labs/found-links.ts';
import type { Clients } from '../clients/clients.ts';
import { usableNodes } from '../trial-lab.ts';
import { Checker } from './checker.ts';
import { newScore, type Ledger } from './ledger.ts';
import { clientPlacements, type ClientPlacement } from './placement.ts';
import { SideClient } from './side-client.ts';

/** In ms. A count that is older is not shown as 0. */
const freshFor = 10_000;

/** The clients of Keep writing. They follow the lab: one runs on each side, on a node that is up. */
export class Writers {
  #clients: Clients | null = null;
  #sides: readonly SideClient[] = [];
  #seen: { readonly view: LabView; readonly database: DatabaseView } | null = null;
  /** What the clients were made for. */
  #shape = '';
  /** The last node that led alone. */
  #leader: string | null = null;
  #ending = Promise.resolve();
  readonly #checker: Checker;

  /** @param open makes clients that know the nodes and links of a view. It throws LabError */
  constructor(
    private readonly ledger: Ledger,
    private readonly open: (view: LabView) => Promise<Clients>,
    /** See `ClientSpec.linkWeight`. */
    private readonly linkWeight?: number,
  ) {
    this.#checker = new Checker(ledger);
  }

  get isSplit(): boolean {
    return this.#seen !== null && tallyOf(this.#seen.database).state === 'split';
  }

  /** Whether a write was sent that can still be acknowledged. */
  get areWaiting(): boolean {
    return this.#sides.some(({ writer }) => writer.history.waiting.length > 0);
  }

  /** Milliseconds between two checks. */
  get checkPause(): number {
    return 5 * (this.#sides[0]?.writer.history.pace ?? 100);
  }

  /** Which counts of the ledger hold now. */
  get known(): { readonly lost: boolean; readonly atRisk: boolean } {
    const isFresh = (at: Millis | null) => at !== null && Date.now() - at < (this.#clients?.limit(freshFor) ?? 0);
    const { checkedAt } = this.#checker;
    // A majority has each write that it acknowledges, so there is nothing to look for.
    const isSafe = this.#seen !== null && hasVotes(this.#seen.database);
    return { lost: isFresh(checkedAt.lost), atRisk: isSafe || isFresh(checkedAt.atRisk) };
  }

  /** @param known which counts of 0 can be shown */
  clients(known: Writers['known']): readonly WritingClient[] {
    const byLane = this.#sides.toSorted((a, b) => a.placement.lane - b.placement.lane);
    return byLane.map((side) => {
      const { node, placement, score, last, writer } = side;
      const atRisk = this.ledger.watched.filter((write) => write.isAtRisk && write.score === score).length;
      return {
        node,
        side: placement.side,
        ...score,
        lost: known.lost || score.lost > 0 ? score.lost : null,
        atRisk: known.atRisk || atRisk > 0 ? atRisk : null,
        ...last,
        pace: writer.history.pace,
        ...this.#checker.readsOf(side),
      };
    });
  }

  /** Moves the clients to where a view needs them, and counts their results. @throws LabError of `open` */
  async follow(view: LabView, database: DatabaseView, writes: boolean): Promise<void> {
    this.#seen = { view, database };
    const { leaders } = tallyOf(database);
    if (leaders.length === 1) this.#leader = leaders[0] ?? null;
    const placements = clientPlacements(view, database);
    const holders = database.replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node);
    // After the end of a partition, clients go to the new primary.
    const avoided = leaders.length > 1 && placements[0]?.side === null ? this.#leader : null;
    const shape = JSON.stringify([
      view.nodes.map(({ id }) => id),
      holders,
      timeoutFactorOf(new KnownLinks(view), this.linkWeight),
      avoided,
    ]);
    const isNew = shape !== this.#shape;
    const clients = isNew || this.#clients === null ? await this.open(view) : this.#clients;
    const before = this.#sides;
    const next = placements.map((placement) => {
      const kept = isNew ? undefined : before.find((side) => canStay(side, placement));
      const side = kept ?? this.#add(clients, placement, avoided);
      return {
        side,
        placement,
        score: before.find((one) => String(one.placement.side) === String(placement.side))?.score,
      };
    });
    for (const side of before) if (!next.some((one) => one.side === side)) this.#end(side);
    if (isNew) this.#release();
    for (const { side, placement, score } of next) Object.assign(side, { placement, score: score ?? newScore() });
    [this.#clients, this.#shape, this.#sides] = [clients, shape, next.map(({ side }) => side)];
    if (writes && next.length === 0) this.ledger.pauses.failed(Date.now());
    this.want(writes);
    for (const side of this.#sides) if (!before.includes(side)) void side.open();
  }

  /** Lets the clients write or not, and counts their results. */
  want(writes: boolean): void {
    for (const side of this.#sides) {
      side.want(writes);
      this.#count(side);
      if (!writes) side.last = { ...side.last, writes: null, error: null };
    }
  }

  /** One round of checks. @param sweeps whether old rows are removed then */
  async check(sweeps: boolean): Promise<void> {
    const [seen, clients, sides] = [this.#seen, this.#clients, this.#sides];
    if (seen === null || clients === null) return;
    const groups = overviewOf(seen.view).sides?.groups ?? [];
    await this.#checker.check({ clients, database: seen.database, sides, groups });
    if (sweeps && sides.every((side) => this.#sides.includes(side))) await this.#checker.sweep(clients, this.#sides);
  }

  /**
   * Gives up the writes that are safe, and removes their rows, so that a snapshot does not keep them. No write may be
   * on its way.
   */
  async clear(): Promise<void> {
    this.ledger.settle([], Infinity);
    if (this.#clients !== null) await this.#checker.clear(this.#clients, this.#sides);
  }

  /** Resolves when no row is on its way. */
  close(): Promise<void> {
    for (const side of this.#sides) this.#end(side);
    this.#release();
    [this.#sides, this.#shape] = [[], ''];
    return this.#ending;
  }

  #add(clients: Clients, placement: ClientPlacement, avoided: string | null): SideClient {
    const [node = ''] = placement.nodes;
    const client = clients.parts.on(node);
    const remotes = client.remotes.filter((remote) => avoided === null || remote.node !== avoided);
    return new SideClient(clients, node, placement, { ...client, remotes });
  }

  #count(side: SideClient, end?: 'runs' | 'away'): void {
    const all = this.#seen === null ? [] : tallyOf(this.#seen.database).leaders;
    const [leader = null, another] = all.filter((node) => side.placement.side?.includes(node) ?? true);
    const isMain = side === this.#sides[0];
    side.count(this.ledger, { isMain, leader: another === undefined ? leader : null, ...(end && { end }) });
  }

  #end(side: SideClient): void {
    const { view, database } = this.#seen ?? {};
    const serves = database?.replicas.some(({ node, answers }) => node === side.node && answers) === true;
    const isUp = view !== undefined && usableNodes(view).includes(side.node) && (serves || !side.needsOwnServer);
    this.#count(side, isUp ? 'runs' : 'away');
    this.#ending = Promise.all([this.#ending, side.close()]).then(() => undefined);
  }

  #release(): void {
    this.#checker.disconnect();
    this.#clients?.close();
    this.#clients = null;
  }
}

function canStay({ node, needsOwnServer }: SideClient, { nodes, serving }: ClientPlacement): boolean {
  return nodes.includes(node) && (!needsOwnServer || serving.length === 0 || serving.includes(node));
}
