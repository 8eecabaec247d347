import { LabError } from '../../../../shared/errors.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { isOwnSeries, ownerOf } from '../../../core/recipes/series.ts';
import type { Connection } from '../../../core/recipes/test-client.ts';
import { whyNot, type Waiting } from '../changes.ts';
import type { Clients } from './clients.ts';
import type { Writer } from './writer.ts';

/**
 * In ms. `request`: until any server accepts one. `copied`: until all have a row. `gone`: until none has one any more.
 * `watch`: in which the rows of a trial that still runs grow.
 */
const limits = { request: 20_000, copied: 10_000, gone: 90_000, watch: 500 } as const;

/** A client, as a way to a server. */
export interface Server {
  readonly node: string;
  /** @throws LabError of the connection */
  ask<T>(request: (connection: Connection) => Promise<T>): Promise<T>;
}

/** The numbers of the writes that exist, by series. */
export type FoundRows = ReadonlyMap<string, ReadonlySet<number>>;

/** The rows and the node whose client has read them, or why they could not be read. */
export type ReadBack = { readonly found: FoundRows; readonly node: string } | { readonly why: string };

/** The rows of a trial's clients in the lab's database, from their marks to their removal. */
export class Rows {
  constructor(private readonly clients: Clients) {}

  /** The writers, which find a server that accepts writes. Without one, the server of each node. */
  get #servers(): readonly Server[] {
    const { writers, onNodes } = this.clients;
    return writers.length > 0 ? writers : onNodes.map(({ server }) => server);
  }

  /** The id is among them for the records of released versions, which used it as their probe. */
  get #series(): readonly string[] {
    return [...new Set([this.clients.parts.id, this.clients.probe, ...this.clients.series])];
  }

  /**
   * Removes the rows that earlier trials have left, and writes the marks.
   * @throws LabError 'step/timeout' if no server accepts writes, 'lab/busy' while a trial of another computer is
   *   running
   */
  async begin(task: Waiting): Promise<void> {
    for (const { node } of this.#servers) this.cleanUpIfKilled(node);
    const before = await this.#ofOthers(task);
    if (before.size > 0) {
      await new Promise((resolve) => setTimeout(resolve, limits.watch));
      const after = await this.#ofOthers(task);
      if ([...after].some(([series, rows]) => rows.size > (before.get(series)?.size ?? 0))) throw this.#busy();
      await this.#ask(task, (connection) => connection.cleanUp([...after.keys()]));
    }
    for (const series of this.clients.series) await this.#ask(task, (connection) => connection.mark(series));
  }

  /** Lets a node remove the rows if Quorate is killed, where the recipe can do that. */
  cleanUpIfKilled(node: string): void {
    const writer = this.clients.writers.findLast((one) => one.node === node);
    (writer?.client ?? this.clients.parts.on(node)).cleanUpIfKilled?.(this.#series);
  }

  /** Two trials can begin at the same time. @throws LabError 'lab/busy' | 'step/timeout' */
  async refuseOthers(task: Waiting): Promise<void> {
    if ((await this.#ofOthers(task)).size > 0) throw this.#busy();
  }

  /** Whether the server of each node gets the last mark in time. It then has all that was written before. */
  async areCopied(task: Waiting): Promise<boolean> {
    const { changes, onNodes, series } = this.clients;
    const isThere = async ({ server }: { readonly server: Server }) => {
      if ((await server.ask((connection) => connection.list())).has(series.at(-1) ?? '')) return;
      throw new LabError('source/silent', 'The mark has not arrived.');
    };
    const copied = changes.retry(task, this.clients.limit(limits.copied), () => Promise.all(onNodes.map(isThere)));
    return (await whyNot(copied)) === null;
  }

  /**
   * Stops the clients, and reads all rows from a server that accepts writes, since others can be behind.
   * @param limit in ms
   * @throws LabError 'cancelled'
   */
  async read(task: Waiting, servers = this.#servers, limit: number = limits.request): Promise<ReadBack> {
    const reading = this.clients.finish(task).then(() => this.#ask(task, this.#listAll, servers, limit));
    const why = await whyNot(reading);
    if (why !== null) return { why };
    const { node, value } = await reading;
    // A copy that gets a client's write has got its mark before.
    if (this.clients.series.some((series) => value.has(series))) return { node, found: value };
    return { why: 'The rows were removed, together with their marks.' };
  }

  /** Stops the clients, and removes the rows. @returns why some may be left, or null @throws LabError 'cancelled' */
  async remove(task: Waiting): Promise<string | null> {
    const { writers, onNodes } = this.clients;
    // A write that has seen its mark can be committed after the removal.
    const whys = [await whyNot(this.clients.finish(task))];
    for (const writer of writers) whys.push(await this.#removeBy(task, writer));
    const nodes = onNodes.map(({ node }) => node);
    if (writers.length === 0) whys.push(await this.removeOn(task, nodes, limits.gone));
    return whys.find((why) => why !== null) ?? null;
  }

  /**
   * Removes the rows on each of these nodes whose server accepts that, until none of them has any.
   * @param limit in ms; 0 for a single attempt
   * @returns why some may be left, or null
   */
  async removeOn(task: Waiting, nodes: readonly string[], limit: number): Promise<string | null> {
    const { changes, onNodes, parts } = this.clients;
    const ownOn = async (connection: Connection) =>
      [...(await connection.list()).keys()].filter((series) => ownerOf(series) === parts.id);
    const clear = async (connection: Connection) => {
      const own = await ownOn(connection);
      if (own.length === 0) return;
      await connection.cleanUp([...new Set([...this.#series, ...own])]);
      if ((await ownOn(connection)).length > 0) throw new LabError('source/unreadable', 'The server still has them.');
    };
    // A server that is clean now can still get rows from one that is not, so all have to be clean in one round.
    const round = async () => {
      const failures = new Map<string, string>();
      for (const { node, server } of onNodes.filter((one) => nodes.includes(one.node))) {
        const why = await whyNot(server.ask(clear));
        if (why !== null) failures.set(node, why);
      }
      const [why] = failures.values();
      if (why !== undefined) throw new LabError('source/silent', `${listed([...failures.keys()])}: ${why}`);
    };
    return whyNot(changes.retry(task, this.clients.limit(limit), round));
  }

  async #removeBy(task: Waiting, writer: Writer): Promise<string | null> {
    // Without a mark there is no row. But a mark can take several statements, of which only the last one was refused.
    const hasRows = writer.marked.size > 0;
    const cleanUp = (connection: Connection) => connection.cleanUp(this.#series);
    const why = await whyNot(this.#ask(task, cleanUp, [writer], hasRows ? limits.request : 0));
    return hasRows ? why : null;
  }

  /** Users can have rows in the same table, or keys with the same prefix. */
  async #ofOthers(task: Waiting): Promise<FoundRows> {
    const { value } = await this.#ask(task, this.#listAll);
    return new Map([...value].filter(([series]) => isOwnSeries(series) && ownerOf(series) !== this.clients.parts.id));
  }

  readonly #listAll = async (connection: Connection) => {
    await connection.mark(this.clients.probe);
    return connection.list();
  };

  /** Tries one server after the other, until one accepts the request. @throws LabError 'step/timeout' | 'cancelled' */
  #ask<T>(
    task: Waiting,
    request: (connection: Connection) => Promise<T>,
    servers = this.#servers,
    limit: number = limits.request,
  ): Promise<{ readonly node: string; readonly value: T }> {
    return this.clients.changes.retry(task, this.clients.limit(limit), async () => {
      const failures: string[] = [];
      for (const server of servers) {
        const asking = server.ask(request);
        const why = await whyNot(asking);
        if (why === null || servers.length === 1) return { node: server.node, value: await asking };
        failures.push(`${server.node}: ${why.replace(/\.$/, '')}`);
      }
      throw new LabError('source/silent', `No server accepts writes (${failures.join('; ')}).`);
    });
  }

  #busy(): LabError {
    return new LabError('lab/busy', `Another drill or experiment is running in ${this.clients.parts.lab}.`, {
      fix: 'Wait until it has ended.',
    });
  }
}
