import type { Millis } from '../../../../shared/model/observed.ts';
import type { TestClient } from '../../../core/recipes/test-client.ts';
import { whyNot } from '../changes.ts';
import { OwnServer } from '../clients/own-server.ts';
import type { Watched } from './ledger.ts';

/** Finds out which writes the copy on one node has, with a few reads on that node. */
export class CopyReader {
  /** Why the last look failed. Null if it did not; undefined before the first. */
  why: string | null | undefined;
  /** When the oldest write that the copy lacks was acknowledged. */
  staleSince: Millis | null = null;
  readonly #server: OwnServer;

  constructor(
    client: TestClient,
    readonly node: string,
  ) {
    // The local way of a script finds the primary, wherever that is.
    const { local, ...others } = client;
    this.#server = new OwnServer(local?.node === node ? client : others, node);
  }

  /** Updates `on` of these writes. @param probe a series to read if there is nothing to look for */
  async look(writes: readonly Watched[], probe: string): Promise<void> {
    this.why = await whyNot(this.#look(writes, probe));
  }

  close(): void {
    this.#server.close();
  }

  async #look(writes: readonly Watched[], probe: string): Promise<void> {
    const { node } = this;
    const streams = new Map<string, Watched[]>();
    // A copy that had a write which is missing elsewhere can have been replaced since.
    for (const write of writes.filter(({ on, isListed }) => !on.has(node) || isListed === false)) {
      const key = `${write.stream} ${write.isListed}`;
      if (streams.get(key)?.push(write) === undefined) streams.set(key, [write]);
    }
    if (streams.size === 0) await this.#has(writes.at(-1) ?? { series: probe, n: 0 });
    for (const stream of streams.values()) {
      const count = await this.#countIn(stream);
      for (const [index, { on }] of stream.entries()) on[index < count ? 'add' : 'delete'](node);
    }
    const oldest = writes.find(({ on }) => !on.has(node))?.at;
    this.staleSince = oldest === undefined ? null : Math.min(oldest, this.staleSince ?? oldest);
  }

  /** How many of the first writes of a stream it has. Mostly that is all or none. */
  async #countIn(stream: readonly Watched[]): Promise<number> {
    let [least, most] = [0, stream.length];
    for (let tries = 0; least < most; tries++) {
      const index = tries === 0 ? most - 1 : tries === 1 ? least : (least + most) >> 1;
      const write = stream[index];
      if (write !== undefined && (await this.#has(write))) least = index + 1;
      else most = index;
    }
    return least;
  }

  #has({ series, n }: Pick<Watched, 'series' | 'n'>): Promise<boolean> {
    return this.#server.ask((connection) => connection.read(series, n));
  }
}
