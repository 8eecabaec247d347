import { LabError } from '../../../../shared/errors.ts';
import { hasVotes, type DatabaseView, type Replica } from '../../../../shared/model/database.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WritingClient } from '../../../../shared/model/writing.ts';
import { ownerOf } from '../../../core/recipes/series.ts';
import type { Connection } from '../../../core/recipes/test-client.ts';
import { whyNot } from '../changes.ts';
import type { Clients } from '../clients/clients.ts';
import type { FoundRows } from '../clients/rows.ts';
import { CopyReader } from './copy-reader.ts';
import type { Ledger, Watched } from './ledger.ts';
import type { SideClient } from './side-client.ts';

/** In ms. A younger write can be on its way to the other copies. */
const onItsWay = 1000;

/** The most series that one round removes. Some products need a request for each row. */
const removedAtOnce = 2;

/** The lab as one round of checks sees it. */
export interface Round {
  readonly clients: Clients;
  readonly database: DatabaseView;
  readonly sides: readonly SideClient[];
  /** The groups of a partition; empty without one. */
  readonly groups: readonly (readonly string[])[];
}

const isDown = ({ kind }: Replica) => kind === 'gone' || kind === 'stopped' || kind === 'frozen';
const mayTakeWrites = (one: Replica) => !isDown(one) && (one.leads ?? one.kind === 'unknown');
const isIn = (rows: FoundRows, { series, n }: Watched) => rows.get(series)?.has(n) === true;
const readerNode = ({ node, placement }: SideClient) =>
  placement.serving.includes(node) ? node : (placement.serving[0] ?? node);

/**
 * Where a majority decides, a side that can write has all writes. Waiting for the others would only make its list old.
 */
function worthListing({ database, sides }: Round): readonly SideClient[] {
  const writing = sides.filter(({ last }) => last.writes === 'acknowledged');
  return hasVotes(database) && writing.length > 0 ? writing : sides;
}

/** Compares the ledger with the database, and removes the rows that it no longer needs. */
export class Checker {
  /** When the last round began that could tell which writes are lost, and which are at risk. */
  readonly checkedAt: { lost: Millis | null; atRisk: Millis | null } = { lost: null, atRisk: null };
  #readers = new Map<string, CopyReader>();
  #listed = new Map<SideClient, FoundRows>();

  constructor(private readonly ledger: Ledger) {}

  /** What a client on a side gets when it reads. */
  readsOf(side: SideClient): Pick<WritingClient, 'reads' | 'staleSince' | 'readError'> {
    const { why, staleSince = null } = this.#readers.get(readerNode(side)) ?? {};
    if (why === undefined) return { reads: null, staleSince: null, readError: null };
    if (why !== null) return { reads: 'failed', staleSince: null, readError: why };
    return { reads: staleSince === null ? 'current' : 'stale', staleSince, readError: null };
  }

  async check(round: Round): Promise<void> {
    const { ledger, checkedAt } = this;
    const { database } = round;
    const sides = worthListing(round);
    const startedAt = Date.now();
    const [writes, readers] = [[...ledger.watched], this.#readers];
    this.#listed = await this.#list(sides, (connection) => connection.list());
    const lists = [...this.#listed.values()];
    if (lists.length > 0) for (const write of writes) write.isListed = lists.some((rows) => isIn(rows, write));
    const missing = await this.#confirm(sides, lists.length > 0 ? writes.filter(({ isListed }) => !isListed) : []);
    const copies = hasVotes(database) ? [] : database.replicas.filter(({ kind }) => kind !== 'none');
    const due = writes.filter(({ at, isListed }) => startedAt - at >= onItsWay || isListed === false);
    // The clients were replaced meanwhile.
    if (readers !== this.#readers) return;
    const running = copies.filter((one) => !isDown(one)).map(({ node }) => node);
    await this.#read(round.clients, [...round.sides.map(readerNode), ...running], due);
    if (readers !== this.#readers) return;
    const wasRead = ({ node }: Replica) => this.#readers.get(node)?.why === null;
    const primaries = copies.filter(mayTakeWrites);
    if (primaries.every(wasRead)) ledger.lose(missing.filter(({ on }) => !primaries.some(({ node }) => on.has(node))));
    // Where a majority decides, a server that accepts no writes can be behind, and no other copy is asked.
    const isOpen = hasVotes(database) && missing.length === 0 && writes.some(({ isListed }) => !isListed);
    if (lists.length > 0 && !isOpen) checkedAt.lost = startedAt;
    if (copies.every((one) => wasRead(one) || !one.answers)) {
      for (const write of due) write.isAtRisk = isAtRisk(write, copies, round.groups);
      checkedAt.atRisk = startedAt;
    }
    ledger.settle(
      copies.map(({ node }) => node),
      startedAt,
    );
  }

  /** Removes rows that the last check has listed. What fails is still there for the next round. */
  async sweep({ parts: { id } }: Clients, sides: readonly SideClient[]): Promise<void> {
    const busy = sides.flatMap(({ busySeries }) => busySeries);
    const needed = new Set([...busy, ...this.ledger.watched.map(({ series }) => series)]);
    for (const side of sides.filter(({ last }) => last.writes === 'acknowledged')) {
      const own = [...(this.#listed.get(side)?.keys() ?? [])].filter((series) => ownerOf(series) === id);
      const old = own.filter((series) => !needed.has(series)).slice(0, removedAtOnce);
      if (old.length > 0) await whyNot(side.writer.ask((connection) => connection.cleanUp(old)));
      side.writer.client.cleanUpIfKilled?.([...new Set([...own, ...needed, side.batches.next])]);
    }
  }

  /** Removes all rows that the ledger does not need, while no client writes. */
  async clear({ parts: { id } }: Clients, sides: readonly SideClient[]): Promise<void> {
    const needed = new Set(this.ledger.watched.map(({ series }) => series));
    for (const side of sides) {
      const listed = [...(this.#listed.get(side)?.keys() ?? [])];
      const old = listed.filter((series) => ownerOf(series) === id && !needed.has(series));
      if (old.length > 0) await whyNot(side.writer.ask((connection) => connection.cleanUp(old)));
    }
  }

  /** Ends its connections. The next check opens new ones. */
  disconnect(): void {
    for (const reader of this.#readers.values()) reader.close();
    this.#readers = new Map();
  }

  /** Those of the writes that the servers lack which accept writes now. None if no server does. */
  async #confirm(sides: readonly SideClient[], writes: readonly Watched[]): Promise<readonly Watched[]> {
    if (writes.length === 0) return [];
    const marked = await this.#list(sides, async (connection, { batches: { current } }) => {
      await connection.mark(current);
      const rows = await connection.list();
      if (!rows.has(current)) throw new LabError('source/silent', 'The rows are from another server than the mark.');
      return rows;
    });
    const lists = [...marked.values()];
    for (const write of writes) write.isListed = lists.some((rows) => isIn(rows, write));
    return lists.length === 0 ? [] : writes.filter(({ isListed }) => !isListed);
  }

  /** The lists of the sides that got one. */
  async #list(
    sides: readonly SideClient[],
    request: (connection: Connection, side: SideClient) => Promise<FoundRows>,
  ): Promise<Map<SideClient, FoundRows>> {
    const lists = new Map<SideClient, FoundRows>();
    const list = async (side: SideClient) =>
      lists.set(side, await side.writer.ask((connection) => request(connection, side)));
    await Promise.all(sides.map((side) => whyNot(list(side))));
    return lists;
  }

  async #read(clients: Clients, nodes: readonly string[], writes: readonly Watched[]): Promise<void> {
    for (const [node, reader] of this.#readers) {
      if (nodes.includes(node)) continue;
      reader.close();
      this.#readers.delete(node);
    }
    for (const node of nodes) {
      const client = this.#readers.has(node) ? null : clients.parts.on(node);
      // A side can consist of nodes without a server.
      if (client?.remotes.some((one) => one.node === node) === true || client?.local?.node === node)
        this.#readers.set(node, new CopyReader(client, node));
    }
    await Promise.all([...this.#readers.values()].map((reader) => reader.look(writes, clients.probe)));
  }
}

/**
 * Whether promoting another copy, or keeping another primary, would lose it.
 * @param copies empty where a majority decides
 */
export function isAtRisk({ on }: Pick<Watched, 'on'>, copies: readonly Replica[], groups: Round['groups']): boolean {
  const lacking = copies.filter(({ node }) => !on.has(node));
  if (lacking.length === 0) return false;
  if (copies.length - lacking.length <= 1) return copies.length > 1;
  // Without a primary that has it, the user can promote any copy.
  const isLed = copies.some(({ node, answers, leads }) => answers && leads === true && on.has(node));
  if (!isLed && lacking.some(({ answers }) => answers)) return true;
  const sideLacks = (group: readonly string[]) =>
    lacking.some(({ node }) => group.includes(node)) && !group.some((node) => on.has(node));
  return groups.some(sideLacks) || lacking.some(({ answers, leads }) => answers && leads === true);
}
