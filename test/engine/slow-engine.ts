import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * What happens to the connections that concern a slow container:
 * - `held`: nothing passes, in either direction, and nothing is dropped.
 * - `delayed`: each piece takes up to three seconds.
 * - `broken`: they are cut every few seconds.
 */
export const slownessKinds = ['held', 'delayed', 'broken'] as const;
export type Slowness = (typeof slownessKinds)[number];

/** A socket in front of Docker's that is slow for some containers, as the engine of a busy laptop is. */
export class SlowEngine {
  readonly #folder = mkdtempSync(join(tmpdir(), 'quorate-slow-'));
  /** The value of `DOCKER_HOST` for a process that is to use it. */
  readonly url = `unix://${join(this.#folder, 'socket')}`;
  readonly #server = createServer({ allowHalfOpen: true }, (client) => this.#relay(client));
  /** For each connection, the container that its latest request has named. */
  readonly #containerByClient = new Map<Socket, string>();
  readonly #containerByExec = new Map<string, string>();
  #fault: { readonly kind: Slowness; readonly containers: readonly string[] } | null = null;
  #drawCount = 0;

  private constructor(private readonly seed: string) {}

  static async start(seed: string): Promise<SlowEngine> {
    const engine = new SlowEngine(seed);
    await once(engine.#server.listen(join(engine.#folder, 'socket')), 'listening');
    return engine;
  }

  /** Makes the engine slow for the containers with these ids while `work` runs. */
  async during<T>(kind: Slowness, containers: readonly string[], work: () => Promise<T>): Promise<T> {
    const fault = (this.#fault = { kind, containers });
    const keepBreaking = async () => {
      while (this.#fault === fault) {
        for (const client of this.#containerByClient.keys()) if (this.#getSlowness(client) !== null) client.destroy();
        await sleep(200 + this.#draw() * 3000);
      }
    };
    if (kind === 'broken') void keepBreaking();
    return work().finally(() => (this.#fault = null));
  }

  close(): void {
    for (const client of this.#containerByClient.keys()) client.destroy();
    this.#server.close();
    rmSync(this.#folder, { recursive: true });
  }

  /** Returns the next number from 0 to below 1 that the seed gives. */
  #draw(): number {
    return (
      createHash('sha256')
        .update(`${this.seed} ${this.#drawCount++}`)
        .digest()
        .readUInt16BE() /
      2 ** 16
    );
  }

  #getSlowness(client: Socket): Slowness | null {
    return this.#fault?.containers.includes(this.#containerByClient.get(client) ?? '') ? this.#fault.kind : null;
  }

  #relay(client: Socket): void {
    const engine = connect({ path: '/var/run/docker.sock', allowHalfOpen: true });
    this.#containerByClient.set(client, '');
    client.on('close', () => {
      this.#containerByClient.delete(client);
      engine.destroy();
    });
    this.#pass(client, client, engine, (text) => {
      const [, kind, id = ''] =
        /^(?:GET|POST|PUT|HEAD|DELETE) (?:\S*?\/(containers|exec)\/(\w{64}))?\S* HTTP/.exec(text) ?? [];
      if (/^[A-Z]+ \S+ HTTP/.test(text))
        this.#containerByClient.set(client, kind === 'exec' ? (this.#containerByExec.get(id) ?? '') : id);
    });
    this.#pass(client, engine, client, (text) => {
      const execId = /^HTTP\/1.1 201[^]*\{"Id":"(\w{64})"\}/.exec(text)?.[1];
      if (execId !== undefined) this.#containerByExec.set(execId, this.#containerByClient.get(client) ?? '');
    });
  }

  /** Passes on one direction of a client's connection, in order. @param read gets the start of each piece at once */
  #pass(client: Socket, from: Socket, to: Socket, read: (text: string) => void): void {
    let queue = Promise.resolve();
    const enqueue = (send: () => void) => {
      const delay = this.#getSlowness(client) === 'delayed' ? sleep(this.#draw() * 3000) : null;
      queue = queue.then(async () => {
        await delay;
        while (this.#getSlowness(client) === 'held') await sleep(100);
        send();
      });
    };
    from.on('data', (chunk: Buffer) => {
      read(chunk.toString('latin1', 0, 400));
      enqueue(() => to.write(chunk));
    });
    from.on('end', () => enqueue(() => to.end())).on('error', () => to.destroy());
  }
}
