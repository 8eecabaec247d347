import { setMaxListeners } from 'node:events';
import { LabError } from '../../../../shared/errors.ts';
import { History } from '../history.ts';
import { allEnded } from '../../../lib/all-ended.ts';
import type { CanaryClient } from './canary-client.ts';

/** Milliseconds between two writes during a planned change. A handover can lose the writes of less than a second. */
const changePace = 200;

/**
 * Writes from the other nodes while a node is changed. The change begins after the first acknowledged write.
 * @returns the numbers that were acknowledged
 * @throws the error of the change, or LabError 'cancelled' | 'engine/*'; 'command/failed' if no write is acknowledged,
 *   since that would prove nothing
 */
export async function writeDuring(
  client: CanaryClient,
  node: string,
  change: () => Promise<void>,
): Promise<readonly number[]> {
  const writes = new Writes(client, node);
  let hasEnded = false;
  const writing = client.lab.until(Number.POSITIVE_INFINITY, () => {
    writes.keepUp(changePace);
    return hasEnded;
  });
  const whileWriting = async () => {
    if (await client.lab.until(client.timeout, () => writes.history.acknowledged().length > 0)) return change();
    throw new LabError('command/failed', 'No write is acknowledged, so none could be lost.', {
      detail: client.lastFailure.join('\n'),
    });
  };
  await allEnded([whileWriting().finally(() => (hasEnded = true)), writing.then(() => {})]).finally(() =>
    writes.stop(),
  );
  return writes.history.acknowledged().map(({ n }) => n);
}

/** A client beside the server does not use the network, so it cannot refute that the others do not get through. */
function writingNodes({ lab: { members }, roles }: CanaryClient): readonly string[] {
  const { refusesClients, reachedBy } = roles.database.replicas.find(({ node }) => node === roles.leader) ?? {};
  const others = members.filter((node) => node !== roles.leader);
  const isUnreached = refusesClients !== undefined || others.every((node) => reachedBy?.includes(node) === false);
  return isUnreached && others.length > 0 ? others : members;
}

/** Writes that do not wait for each other, since one to a lost server can hang until its limit. */
export class Writes {
  readonly history = new History();
  readonly #open = new Set<Promise<void>>();
  readonly #stop = new AbortController();
  readonly #errors: unknown[] = [];

  /** @param apart a node on which no write runs */
  constructor(
    private readonly client: CanaryClient,
    private readonly apart?: string,
  ) {
    // Each open write listens to it, and Node warns about more than ten.
    setMaxListeners(Infinity, this.#stop.signal);
  }

  /**
   * Starts the next write if it is due.
   * @throws the error of an earlier one that says nothing about the lab, e.g. of the engine
   */
  keepUp(usualPace: number): void {
    const pace = usualPace * this.client.slowdown;
    if (this.#errors.length > 0) throw this.#errors[0];
    const usable = writingNodes(this.client).filter((node) => node !== this.apart);
    const { history } = this;
    const node = usable[history.writes.length % usable.length];
    history.pace = pace;
    if (node === undefined || Date.now() - (history.writes.at(-1)?.sentAt ?? 0) < pace) return;
    const n = this.client.next();
    const end = history.send(n, Date.now());
    const writing: Promise<void> = this.client
      .run('write', node, { n }, this.#stop.signal)
      .then(
        ({ exitCode, timedOut }) => end(exitCode === 0 ? 'acknowledged' : timedOut ? 'unknown' : 'refused', Date.now()),
        (error: unknown) => void this.#errors.push(error),
      )
      .finally(() => this.#open.delete(writing));
    this.#open.add(writing);
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#open);
  }
}
