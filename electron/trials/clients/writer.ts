import { LabError, toWireError } from '../../../shared/errors.ts';
import type { ReadState } from '../../../shared/model/drill.ts';
import type { Millis } from '../../../shared/model/lab.ts';
import { listed, plural } from '../../../shared/text/sentences.ts';
import type { Connection, Remote, TestClient } from '../../recipes/test-client.ts';
import { CanaryConnections, canaryPace } from './connections.ts';
import type { Answer, Link } from './server-session.ts';
import type { Attempt } from '../drill/measure.ts';

export interface CanaryOptions {
  /** Id of the drill. It is in each of its rows. */
  readonly drill: string;
  readonly client: TestClient;
  /** The series of the drill's other clients. It marks and removes them with its own. */
  readonly others?: readonly string[];
  /** Milliseconds between two writes, instead of {@link canaryPace}. */
  readonly pace?: number;
  readonly now: () => Millis;
  /** Called after each response, failure, and change of a server. */
  readonly onChange: () => void;
  /**
   * `leads`: a cluster has a new leader. `wrote`: a server without a cluster accepted a write. `closed`: a
   * connection ended.
   */
  readonly onServer: (what: 'leads' | 'wrote' | 'closed', remote: Remote, at: Millis) => void;
}

/** For `TestClient.isCostly`: milliseconds between two reads from one server, and the most writes without a result. */
const costly = { read: 1000, waiting: 10 } as const;

type Writable<T> = { -readonly [K in keyof T]: T[K] };

/**
 * A client that writes every 200 ms to the same addresses as any other client of the lab, and reads its rows
 * back from every server. In a cluster it follows the leader, and reconnects without the delay
 * that other clients can have.
 */
export class Canary {
  readonly #connections: CanaryConnections;
  readonly #attempts: Writable<Attempt>[] = [];
  readonly #reads = new Map<Remote, ReadState['state']>();
  #timer: NodeJS.Timeout | null = null;
  #writing = false;

  constructor(private readonly options: CanaryOptions) {
    this.#connections = new CanaryConnections({
      ...options,
      hasWritten: () => this.#attempts.length > 0,
      onSilent: (remote) => this.#reads.set(remote, 'silent'),
      // The next regular write can be 200 ms away.
      onLeader: () => this.writeNow(),
    });
  }

  get attempts(): readonly Attempt[] {
    return this.#attempts;
  }

  get reads(): readonly ReadState[] {
    const isRead = ([{ node }]: readonly [Remote, unknown]) => node !== null || this.options.client.isCostly !== true;
    return [...this.#reads].filter(isRead).map(([{ node, address }, state]) => ({ node: node ?? address, state }));
  }

  /** Whether the servers tell the canary when they lead. It knows that earlier than the lab's observers. */
  get hearsOfLeaders(): boolean {
    return this.#connections.all().some(({ role }) => role === 'leader' || role === 'follower');
  }

  /** Connects to all servers. {@link write} starts the writes. */
  open(): void {
    this.options.client.cleanUpIfKilled?.(this.#seriesOf(this.options.drill));
    this.#connections.connect();
    this.#timer = setInterval(() => this.#tick(), this.options.pace ?? canaryPace);
  }

  /** Starts to write. */
  write(): void {
    this.#writing = true;
  }

  /** Writes once immediately, in addition to the regular writes. */
  writeNow(): void {
    if (this.#writing) void this.#attempt();
  }

  /** Stops the writes. The connections stay open to check the rows and to remove them. */
  stop(): void {
    this.#writing = false;
  }

  close(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#connections.close();
  }

  /** The rows of all drills, from a server that accepts writes. @throws LabError of the last server that was tried */
  async rows(): Promise<ReadonlyMap<string, ReadonlySet<number>>> {
    const probe = probeOf(this.options.drill);
    // Reads together with a write, because a server that accepts writes has all rows. Others can be behind.
    const { value } = await this.#send(async (connection) => {
      await connection.mark(probe);
      return connection.list();
    });
    await this.#send((connection) => connection.cleanUp([probe]));
    return new Map([...value].filter(([series]) => series !== probe));
  }

  /** Removes the rows of these drills. @throws LabError of the last server that was tried */
  async remove(drills: readonly string[]): Promise<void> {
    if (drills.length > 0)
      await this.#send((connection) => connection.cleanUp(drills.flatMap((drill) => this.#seriesOf(drill))));
  }

  async mark(): Promise<void> {
    for (const series of [this.options.drill, ...(this.options.others ?? [])])
      await this.#send((connection) => connection.mark(series));
  }

  #seriesOf(drill: string): readonly string[] {
    return [drill, probeOf(drill), ...(drill === this.options.drill ? (this.options.others ?? []) : [])];
  }

  #tick(): void {
    this.#connections.connect();
    if (!this.#writing) return;
    if (!this.#isBacklogged()) void this.#attempt();
    for (const link of this.#connections.all()) void this.#read(link);
  }

  /** On a busy machine, processes that start faster than they end would slow each other down until none ends in time. */
  #isBacklogged(): boolean {
    if (this.options.client.isCostly !== true) return false;
    const waiting = this.#attempts.filter(({ ok }) => ok === null);
    const sinceLast = this.options.now() - (waiting.at(-1)?.sentAt ?? 0);
    const isSlow = sinceLast < this.#roundTrip() || (waiting.length > 0 && !this.#attempts.some(({ ok }) => ok));
    return isSlow || waiting.length >= costly.waiting;
  }

  /** Milliseconds that a write takes at best, of late. */
  #roundTrip(): number {
    const last = this.#attempts.filter(({ ok }) => ok === true).slice(-3);
    return last.length === 0 ? 0 : Math.min(...last.map(({ sentAt, endedAt }) => (endedAt ?? sentAt) - sentAt));
  }

  async #attempt(): Promise<void> {
    const { now, onChange } = this.options;
    const attempt: Writable<Attempt> = {
      n: this.#attempts.length + 1,
      sentAt: now(),
      endedAt: null,
      ok: null,
      why: null,
    };
    this.#attempts.push(attempt);
    const end = (ok: boolean, why: string | null, endedAt: Millis) => {
      Object.assign(attempt, { endedAt, ok, why });
      onChange();
    };
    try {
      const { at } = await this.#send((connection) => this.#write(connection, attempt.n), true);
      end(true, null, Math.max(at, attempt.sentAt));
    } catch (error) {
      end(false, toWireError(error).message, now());
    }
  }

  /**
   * Tries one server after the other until one accepts the request.
   * @throws LabError
   * @param isWrite whether this is one of the measured writes. If a server does not respond to one, no other
   * server is tried, because the first one may have committed it
   */
  async #send<T>(request: (connection: Connection) => Promise<T>, isWrite = false): Promise<Answer<T>> {
    let failure = new LabError('source/silent', this.#noServer());
    const refusing = new Set<Remote>();
    for (const link of this.#connections.targets()) {
      try {
        const answer = await link.ask(request);
        link.refusedAt = null;
        this.#connections.accepted(link);
        if (!link.isClustered) this.options.onServer('wrote', link.remote, answer.at);
        return answer;
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        failure = error;
        if (error.code === 'source/unreadable') {
          link.refusedAt = this.options.now();
          if (!link.isClustered) refusing.add(link.remote);
        } else if (isWrite || error.code !== 'source/silent') throw error;
      }
    }
    throw this.#explained(failure, refusing);
  }

  /** That a standby refuses writes is normal. The cause is the server that did not respond. */
  #explained(failure: LabError, refusing: ReadonlySet<Remote>): LabError {
    const silent = this.options.client.remotes.filter((remote) => !refusing.has(remote));
    if (refusing.size === 0 || silent.length === 0) return failure;
    const names = (remotes: Iterable<Remote>) =>
      listed([...remotes].map(({ node, address }) => node ?? address).toSorted());
    const message = `${names(silent)} ${plural(silent.length, 'does', 'do')} not respond, and ${names(refusing)} ${plural(refusing.size, 'accepts', 'accept')} no writes.`;
    return new LabError('source/silent', message, { cause: failure, detail: failure.message });
  }

  /** Writes the mark again if it is missing, e.g. on a copy that was promoted before it had all rows. */
  async #write(connection: Connection, n: number): Promise<void> {
    const { drill } = this.options;
    if (await connection.write(drill, n)) return;
    if (this.#writing) {
      await connection.mark(drill);
      if (await connection.write(drill, n)) return;
    }
    throw new LabError('source/unreadable', 'The mark of the drill is missing.');
  }

  async #read(link: Link): Promise<void> {
    const { drill, onChange, client, now } = this.options;
    const last = this.#attempts.findLast(({ ok }) => ok === true);
    if (!link.open || link.reading || last === undefined) return;
    const pace = client.isCostly === true ? Math.max(costly.read, 2 * this.#roundTrip()) : null;
    if (pace !== null && (link.role !== 'copy' || now() - link.readAt < pace)) return;
    link.reading = true;
    link.readAt = now();
    const silent = setTimeout(() => this.#setRead(link, 'silent'), pace ?? canaryPace * 3);
    try {
      const { value: isThere } = await link.ask((connection) => connection.read(drill, last.n));
      this.#setRead(link, isThere ? 'current' : 'stale');
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#setRead(link, 'silent');
    } finally {
      clearTimeout(silent);
      link.reading = false;
      onChange();
    }
  }

  #setRead(link: Link, state: ReadState['state']): void {
    if (link.open || state === 'silent') this.#reads.set(link.remote, state);
  }

  /** Why no server can be written to. */
  #noServer(): string {
    const open = this.#connections.all().filter((link) => link.open);
    if (open.length === 0) return 'No server responds.';
    return `No leader among ${open.map(({ remote }) => remote.node ?? remote.address).join(', ')}.`;
  }
}

/** The id of a row that a drill only writes to be sure that it reads from a server that accepts writes. */
const probeOf = (drill: string) => `${drill}.look`;
