import type { Millis } from '../../../../shared/model/observed.ts';
import type { WritingClient } from '../../../../shared/model/writing.ts';
import type { TestClient } from '../../../core/recipes/test-client.ts';
import { toTheEnd, whyNot } from '../changes.ts';
import { shortestPause } from '../checks/pauses.ts';
import type { Clients } from '../clients/clients.ts';
import { Writer } from '../clients/writer.ts';
import type { Write } from '../history.ts';
import { Batches } from './batches.ts';
import { newScore, type Ledger, type Score } from './ledger.ts';
import type { ClientPlacement } from './placement.ts';

/**
 * In ms. `connect`: for a new client to reach a server, before its failures count. `doubt`: in which the engine reports
 * that a write only failed because the client's own node has ended.
 */
const times = { connect: 1500, doubt: 1000 } as const;

/** How many times as long a client pauses whose writes are processes. */
const costlyFactor = 2.5;

/** The writes that stay in the history, for its round trip. */
const remembered = 5;

let made = 0;

type Last = Pick<WritingClient, 'writes' | 'error' | 'server' | 'took'>;

/** The client of a drill on one side, which hands its results to the ledger and forgets them. */
export class SideClient {
  readonly writer: Writer;
  readonly batches: Batches;
  score: Score = newScore();
  last: Last = { writes: null, error: null, server: null, took: null };
  readonly #name = `k${Date.now().toString(36)}${(made++ % 36).toString(36)}`;
  #counted = 0;
  #isWanted = false;
  #isReady = false;

  constructor(
    private readonly clients: Clients,
    readonly node: string,
    public placement: ClientPlacement,
    client: TestClient,
  ) {
    const series = `${clients.parts.id}.${this.#name}`;
    this.batches = new Batches(series, () => this.#isWanted);
    this.writer = new Writer({
      node,
      series,
      client: this.batches.around(client),
      pace: clients.pace * (client.isCostly === true ? costlyFactor : 1),
      onChange: () => undefined,
      onServer: () => undefined,
      reads: false,
    });
  }

  /** Whether its only way to the database is the server of its own node. */
  get needsOwnServer(): boolean {
    return this.writer.client.remotes.every(({ node }) => node === this.node);
  }

  /** The series that can have writes which the ledger does not know yet. */
  get busySeries(): readonly string[] {
    return this.batches.since(this.#counted + 1);
  }

  /** Connects. It writes from then on, if that is wanted. */
  async open(): Promise<void> {
    const { writer, batches, clients } = this;
    writer.open();
    // A refusal shows in the first write.
    const mark = async () => this.#isWanted && writer.ask((connection) => connection.mark(batches.current));
    await whyNot(clients.changes.retry(toTheEnd, clients.limit(times.connect), mark));
    this.#isReady = true;
    this.want(this.#isWanted);
  }

  want(writes: boolean): void {
    this.#isWanted = writes;
    if (writes && this.#isReady) this.writer.write();
    else this.writer.stop();
  }

  /**
   * Hands over the results so far, in the order of their writes.
   * @param options `isMain`: its pauses are those of the lab. `leader`: who takes writes on its side, if the client
   *   cannot tell. `end`: it is the last time, and its node `runs` or is `away`
   */
  count(ledger: Ledger, options: { isMain: boolean; leader: string | null; end?: 'runs' | 'away' }): void {
    const { history } = this.writer;
    const { isMain, leader, end } = options;
    for (const write of history.writes.filter(({ n }) => n > this.#counted)) {
      const { n, sentAt, endedAt, result } = write;
      const isAcknowledged = result === 'acknowledged' && endedAt !== null;
      if (!isAcknowledged && end === undefined && (endedAt === null || Date.now() - endedAt < times.doubt)) break;
      this.#counted = n;
      if (isAcknowledged) this.#acknowledged(ledger, { ...write, endedAt }, isMain, leader);
      else if (end !== 'away' && result !== null) {
        const { refusal } = this.batches;
        const error = refusal !== null && refusal.n >= n ? refusal.message : write.why;
        this.last = { ...this.last, writes: 'failed', error };
        ledger.failed(this.score, this.placement.lane, sentAt);
        if (isMain) ledger.pauses.failed(sentAt);
      }
    }
    history.forgetUpTo(this.#counted - remembered);
  }

  /** Resolves when no row is on its way. */
  close(): Promise<void> {
    this.want(false);
    this.writer.close();
    return this.batches.close();
  }

  #acknowledged(ledger: Ledger, write: Write & { endedAt: Millis }, isMain: boolean, leader: string | null): void {
    const { n, sentAt, endedAt: at } = write;
    const { batches, score, placement, writer } = this;
    const known = batches.takeServer(n);
    const server = (this.needsOwnServer ? null : known) ?? leader;
    const [series, stream] = [batches.seriesOf(n), `${this.#name} ${server}`];
    ledger.acknowledged({
      series,
      n,
      at,
      lane: placement.lane,
      score,
      stream,
      on: new Set(known === null ? [] : [known]),
    });
    this.last = { writes: 'acknowledged', error: null, server, took: Math.round(at - sentAt) };
    if (!isMain) return;
    if (at - sentAt > shortestPause(writer.history)) ledger.pauses.failed(sentAt);
    ledger.pauses.acknowledged(at);
  }
}
