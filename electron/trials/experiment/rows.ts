import { LabError } from '../../../shared/errors.ts';
import { listed } from '../../../shared/text/sentences.ts';
import type { FinalRead } from '../clients/check-history.ts';
import type { NodeClient } from '../clients/node-client.ts';
import { refuseOthers, removeLeftovers } from '../drill/leftovers.ts';
import type { Connection } from '../../recipes/test-client.ts';
import { ownerOf } from '../../recipes/series.ts';
import type { Task } from '../../steps/step.ts';
import type { Stage } from './stage.ts';

/** In ms: until a server accepts the first write, until all have it, for the final read, and until no server has a row any more. */
const limits = { begin: 20_000, copied: 10_000, read: 60_000, remove: 90_000 } as const;

/** The rows at the end and the node that had them, or why they could not be read. */
export type ReadBack = { readonly found: FinalRead; readonly node: string } | { readonly why: string };

/** The rows of an experiment's clients in the lab's database, from their marks to their removal. */
export class Rows {
  constructor(private readonly stage: Stage) {}

  /** The series of the clients, and one without writes that shows whether a server accepts any. */
  get #series(): readonly string[] {
    return [this.stage.record.id, ...this.stage.clients.series];
  }

  /**
   * Removes the rows of earlier drills, and writes the marks.
   * @throws LabError 'step/timeout' if no server accepts writes, 'lab/busy' while a drill is running
   */
  async begin(task: Task): Promise<void> {
    const { clients, record, name } = this.stage;
    for (const node of record.clients) this.stage.clientOn(node).cleanUpIfKilled?.(this.#series);
    const ask = async <T>(request: (connection: Connection) => Promise<T>) =>
      (await this.#onWritable(task, limits.begin, clients.all, request)).value;
    const others = {
      rows: async () => new Map([...(await ask(this.#listAll))].filter(([series]) => series !== record.id)),
      remove: (series: readonly string[]) => ask((connection) => connection.cleanUp(series)),
    };
    await removeLeftovers(others, name);
    for (const series of clients.series) await ask((connection) => connection.mark(series));
    await refuseOthers(others, record.id, name);
  }

  /** Whether each server gets the last mark in time. It then has all that was written before. */
  async areCopied(task: Task): Promise<boolean> {
    const { changes, clients } = this.stage;
    const isThere = async ({ server }: NodeClient) => {
      if ((await server.ask((connection) => connection.list())).has(clients.series.at(-1) ?? '')) return;
      throw new LabError('source/silent', 'The mark has not arrived.');
    };
    const copied = changes.retry(task, this.stage.limit(limits.copied), () => Promise.all(clients.all.map(isThere)));
    return (await whyNot(copied)) === null;
  }

  /** Reads all rows from a server that accepts writes, since others can be behind. In a split, only the leader's side counts. */
  async readBack(task: Task): Promise<ReadBack> {
    const { stage } = this;
    const view = await stage.look();
    const leader = stage.leaderIn(view);
    const isSplit = stage.leadersIn(view).length > 1;
    const own = stage.clients.all.filter(({ node }) => node === leader);
    const readers = isSplit
      ? own.filter(({ node }) => stage.isTied(node))
      : [...own, ...stage.clients.all.filter((client) => !own.includes(client))];
    if (readers.length === 0) return { why: `${listed(stage.leadersIn(view))} each accept writes.` };
    const reading = this.#onWritable(task, limits.read, readers, this.#listAll);
    const why = await whyNot(reading);
    if (why !== null) return { why };
    const { node, value } = await reading;
    // A copy that gets a client's write has got its mark before.
    if (!stage.clients.series.some((series) => value.has(series)))
      return { why: 'The rows were removed, together with their marks.' };
    return { node, found: stage.clients.found(value) };
  }

  /**
   * Removes the rows wherever a server accepts that, and waits until no server has any.
   * @param nodes only on these, and without waiting
   * @returns which are left and why, or null
   */
  async remove(task: Pick<Task, 'signal'>, nodes?: readonly string[]): Promise<string | null> {
    const { changes, clients, record } = this.stage;
    let left = clients.all.filter(({ node }) => nodes?.includes(node) ?? true);
    const hasRows = async (connection: Connection) =>
      [...(await connection.list()).keys()].some((series) => ownerOf(series) === record.id);
    const removeOn = ({ server }: NodeClient) =>
      server.ask(async (connection) => {
        if (await hasRows(connection)) await connection.cleanUp(this.#series);
        if (await hasRows(connection)) throw new LabError('source/unreadable', 'The server still has them.');
      });
    const round = async () => {
      // A server that is clean now can still get rows from one that is not, so all have to be clean in one round.
      const failures = new Map<NodeClient, string>();
      for (const client of nodes === undefined ? clients.all : left) {
        const why = await whyNot(removeOn(client));
        if (why !== null) failures.set(client, why);
      }
      left = [...failures.keys()];
      const [why] = failures.values();
      if (why !== undefined) throw new LabError('source/silent', why);
    };
    const why = await whyNot(changes.retry(task, nodes === undefined ? this.stage.limit(limits.remove) : 0, round));
    return why === null ? null : `Rows of the clients may be left on ${listed(left.map(({ node }) => node))}: ${why}`;
  }

  readonly #listAll = async (connection: Connection) => {
    await connection.mark(this.stage.record.id);
    return connection.list();
  };

  /** Tries one server after the other, until one accepts the request. @throws LabError 'step/timeout' | 'cancelled' */
  #onWritable<T>(
    task: Task,
    ms: number,
    clients: readonly NodeClient[],
    request: (connection: Connection) => Promise<T>,
  ) {
    return this.stage.changes.retry(task, this.stage.limit(ms), async () => {
      const failures: string[] = [];
      for (const { node, server } of clients) {
        const asking = server.ask(request);
        const why = await whyNot(asking);
        if (why === null) return { node, value: await asking };
        failures.push(`${node}: ${why.replace(/\.$/, '')}`);
      }
      throw new LabError('source/silent', `No server accepts writes (${failures.join('; ')}).`);
    });
  }
}

/** The message of a failure, or null. @throws LabError 'cancelled' */
async function whyNot(work: Promise<unknown>): Promise<string | null> {
  try {
    await work;
    return null;
  } catch (error) {
    if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
    return error.message;
  }
}
