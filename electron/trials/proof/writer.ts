import { LabError } from '../../../shared/errors.ts';
import type { LabView, Millis } from '../../../shared/model/lab.ts';
import { canaryPace } from '../clients/connections.ts';
import { Canary } from '../clients/writer.ts';
import { Changes } from '../drill/changes.ts';
import type { Attempt } from '../drill/measure.ts';
import { openSockets } from '../drill/reach.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { linksOf, timeoutFactorOf } from '../../labs/found-links.ts';
import type { ClientSpec, Lab } from '../../recipes/recipe.ts';
import type { Connection, Remote, TestClient } from '../../recipes/test-client.ts';
import { hasVotes } from '../../../shared/model/database.ts';
import { worksSteadily } from './writes.ts';
import { newSeries } from '../../recipes/series.ts';

/** A lab with a test client. */
export interface WritableLab extends Lab {
  readonly view: LabView;
  readonly canary: ClientSpec;
}

interface Wait {
  readonly signal: AbortSignal;
  /** Milliseconds. */
  readonly limit: number;
}

/** The recipe's test client on one node. It writes numbered rows, reads them back, and removes them. */
export class Writer {
  readonly #series = newSeries();
  readonly #canary: Canary;
  readonly #changes = new Changes(Date.now, canaryPace);
  readonly #sockets: ReturnType<typeof openSockets>;
  /** The servers that may have got a row. */
  readonly #touched = new Set<Remote>();
  readonly #hasVotes: boolean;
  readonly #timeoutFactor: number;
  #refusal: string | null = null;

  constructor(
    engine: NodeAccess,
    lab: WritableLab,
    readonly node: string,
  ) {
    const { request, subnets, view, canary } = lab;
    const database = view.databases.find(({ id }) => id === canary.database);
    const nodes = (database?.replicas ?? []).filter(({ kind }) => kind !== 'none').map((replica) => replica.node);
    this.#hasVotes = database !== undefined && hasVotes(database);
    this.#sockets = openSockets(engine, lab);
    const timeoutFactor = (this.#timeoutFactor = timeoutFactorOf(linksOf(lab.found)));
    const client = canary.client({
      request,
      subnets,
      nodes: nodes.toSorted(),
      node,
      sockets: this.#sockets.of(node),
      exec: this.#sockets.exec,
      timeoutFactor,
    });
    this.#canary = new Canary({
      drill: this.#series,
      client: this.#noting(client),
      // Writes that follow each other faster than a round trip would queue up.
      pace: canaryPace + (timeoutFactor - 1) * 3 * canaryPace,
      now: Date.now,
      onChange: () => this.#changes.notify(),
      onServer: () => undefined,
    });
    this.#canary.open();
  }

  get attempts(): readonly Attempt[] {
    return this.#canary.attempts;
  }

  /** The servers that may have its rows. */
  get servers(): readonly Remote[] {
    return [...this.#touched];
  }

  /** Why the last write failed. */
  get why(): string {
    return this.attempts.findLast(({ ok }) => ok === false)?.why ?? this.#refusal ?? 'No server responds.';
  }

  /** Writes until a write that is sent from now on is acknowledged, and goes on writing. @returns false at the limit @throws LabError 'cancelled' */
  async start({ signal, limit }: Wait): Promise<boolean> {
    const since = Date.now();
    if (this.attempts.length === 0) {
      const marked = await this.#inTime(this.#changes.retry({ signal }, limit, () => this.#canary.mark()));
      if (!marked) return false;
    }
    this.#canary.write();
    this.#canary.writeNow();
    return this.until({ signal, limit }, () => this.attempts.some(({ ok, sentAt }) => ok === true && sentAt >= since));
  }

  /** Stops writing. */
  stop(): void {
    this.#canary.stop();
  }

  /** Whether writes that were sent after this time are acknowledged steadily. */
  works(since: Millis): boolean {
    return worksSteadily(this.attempts, since, Date.now(), this.#timeoutFactor);
  }

  /** Checks a condition after each response. @returns false at the limit @throws LabError 'cancelled' */
  until({ signal, limit }: Wait, isMet: () => boolean): Promise<boolean> {
    return this.#inTime(this.#changes.until({ signal }, limit, () => this.why, isMet));
  }

  /**
   * Stops writing, and counts the writes that were acknowledged until a time and are gone.
   * @returns null if no server that accepts writes lists them in time @throws LabError 'cancelled'
   */
  async lost(until: Millis, { signal, limit }: Wait): Promise<number | null> {
    this.stop();
    const earlier = this.attempts.filter(({ ok, endedAt }) => ok === true && (endedAt ?? 0) <= until);
    let lost: number | null = null;
    const count = async () => {
      const found = (await this.#canary.rows()).get(this.#series);
      lost = earlier.filter(({ n }) => found?.has(n) !== true).length;
    };
    await this.#inTime(this.#changes.retry({ signal }, limit, count));
    return lost;
  }

  /** Removes its rows. @returns false if some may be left, or may still be committed */
  async remove(limit: number): Promise<boolean> {
    this.stop();
    const wait = { signal: new AbortController().signal, limit };
    const remove = () => this.#canary.remove([this.#series]);
    if (this.#touched.size === 0) {
      // A mark can take several statements, of which only the last one was refused.
      await this.#inTime(this.#changes.retry(wait, 0, remove));
      return true;
    }
    await this.until(wait, () => this.attempts.every(({ ok }) => ok !== null));
    const isRemoved = await this.#inTime(this.#changes.retry(wait, limit, remove));
    // Two active copies do not pass the removal on to each other.
    return isRemoved && (this.#hasVotes || this.#touched.size === 1);
  }

  close(): void {
    this.#canary.close();
    this.#sockets.close();
  }

  async #inTime(waiting: Promise<unknown>): Promise<boolean> {
    try {
      await waiting;
      return true;
    } catch (error) {
      if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
      this.#refusal = error.message;
      return false;
    }
  }

  /** Notes the servers that get a mark and do not refuse it. No server accepts a write without the mark. */
  #noting(client: TestClient): TestClient {
    const noting = (remote: Remote, connection: Connection): Connection => ({
      write: (series, n) => connection.write(series, n),
      read: (series, n) => connection.read(series, n),
      list: () => connection.list(),
      cleanUp: (series) => connection.cleanUp(series),
      close: () => connection.close(),
      mark: async (series) => {
        try {
          await connection.mark(series);
          this.#touched.add(remote);
        } catch (error) {
          if (!(error instanceof LabError) || error.code !== 'source/unreadable') this.#touched.add(remote);
          throw error;
        }
      },
    });
    return {
      ...client,
      connect: (remote, events) => noting(remote, client.connect(remote, events)),
    };
  }
}
