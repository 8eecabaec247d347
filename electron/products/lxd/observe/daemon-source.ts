import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { NodeAccess } from '../../../engines/node-access.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { readFile } from '../../../engines/nodes/read-file.ts';
import type { SourceOptions } from '../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../core/observers/polled-source.ts';
import { lastLines } from '../../../core/recipes/causes.ts';
import { askDaemon } from './ask-daemon.ts';
import { DqliteSource, type DqliteStatus } from './dqlite-source.ts';
import { LifecycleEvents } from './lifecycle-events.ts';
import { localCommand, localQuestion, readLocalFacts, readLocalLines, type LocalFacts } from './local-database.ts';
import { waitsForUpgrade } from './log-errors.ts';
import type { RaftNode } from './raft-node.ts';
import { readRaftMetadata, type RaftMetadata } from './raft-metadata.ts';
import type { LxdSources } from './sources.ts';
import { ifReadable } from '../../../core/recipes/losses.ts';

/**
 * Milliseconds.
 * - `ask`: between two questions.
 * - `askSteady`: the same while it serves requests and its dqlite server follows a leader. That server is asked far
 *   more often.
 * - `askAlone`: the same without a dqlite server, which would notice earlier that the daemon hangs. With `answerAlone`
 *   this is less than 2 s.
 * - `node`: until the node itself responds. A busy engine must not look like a daemon that hangs.
 * - `first`: for the daemon's first response after that. A single look at the lab has to outlast it.
 * - `answer`, `answerAlone`: for every other response.
 */
const pace = {
  ask: 1000,
  askSteady: 2500,
  askAlone: 500,
  node: 10_000,
  first: 4000,
  answer: 2000,
  answerAlone: 1400,
  file: 1000,
  command: 5000,
};
/** Milliseconds after the start of a node in which its daemon may not listen yet. */
const starting = 5000;

/**
 * While a daemon does not tell its version, every so many questions include that one, which then takes its whole time
 * limit.
 */
const versionPace = 20;
const withVersion = v.object({ environment: v.object({ server_version: v.string() }) });

export interface DaemonOptions extends SourceOptions {
  readonly engine: NodeAccess;
  readonly sources: LxdSources;
  /** Engine id of the node. */
  readonly nodeId: string;
  /** When the node started; null if the engine does not say. */
  readonly since: Millis | null;
  /** Addresses of the node, to find its own row in the list of servers. */
  readonly addresses: readonly string[];
  /** A lifecycle event, or null if some may have been missed. */
  readonly onEvent: (action: string | null) => void;
}

/**
 * The daemon of one node, and what it reports without quorum: whether it responds, the servers in its local copy, and
 * the status, term and vote of its dqlite server. It is asked at intervals, and immediately when a connection ends. If
 * it does not respond, its file is read once.
 */
export class DaemonSource extends PolledSource {
  /** As the daemon reports it once it serves requests. A node only gets another one with another container. */
  version: string | null = null;
  readonly #dqlite: DqliteSource;
  readonly #events: LifecycleEvents;
  #absent = false;
  #versionAsks = 0;
  /** The file of a daemon that does not respond was read. */
  #hasRead = false;
  /** Stays true until the daemon ends. */
  #isReady = false;
  #servedAt: Millis | null = null;
  /** Its log says so. Stays true until the daemon ends. */
  #waitsForUpgrade = false;
  /** Null until read. */
  #local: LocalFacts | null = null;
  #metadata: RaftMetadata | null = null;
  /** The status of its dqlite server, once the matching metadata was read. */
  #dqliteStatus: DqliteStatus | null = null;

  constructor(private readonly options: DaemonOptions) {
    const { sockets, sources, now, onEvent } = options;
    super(now);
    const onTrouble = () => void this.poll();
    this.#dqlite = new DqliteSource({ sockets, sources, now, onChange: () => void this.#dqliteChanged(), onTrouble });
    const onPushed = (action: string | null) => {
      // A server that just became a member sends an event. Until the next poll it would look like none.
      if (this.self === null) void this.poll();
      onEvent(action);
    };
    this.#events = new LifecycleEvents({ sockets, socket: sources.socket, onEvent: onPushed, onEnd: onTrouble });
    void this.poll();
  }

  /** Nobody listens on its socket. */
  get absent(): boolean {
    return this.#absent;
  }

  /** Its API responds. While the daemon starts, or waits for the upgrade of other members, only its databases do. */
  get serves(): boolean {
    return this.answers && this.#isReady;
  }

  /**
   * It can be asked for the global database, also while it waits for an upgrade. A daemon that has not opened that yet
   * logs a stack trace for each query (`internalSQLPost` of Incus 6.0).
   */
  get hasGlobalDatabase(): boolean {
    return this.dqlite?.steady === true && (this.serves || this.#waitsForUpgrade);
  }

  /** When its API last responded; null if it never did. */
  get servedAt(): Millis | null {
    return this.#servedAt;
  }

  /** Its dqlite server responds. It is asked more often than the API, so this notices a daemon that hangs first. */
  get databaseAnswers(): boolean {
    return this.answers && !this.#dqlite.isLate;
  }

  /**
   * The address at which other members reach it, as the node itself reports it, e.g. `172.28.31.12:8443`; null while
   * unknown.
   */
  get address(): string | null {
    return this.#local?.address ?? null;
  }

  /** See {@link LocalFacts}. */
  get clientAddress(): string | null {
    return this.#local?.clientAddress ?? null;
  }

  /** Fingerprints of the members' certificates that it trusts; null while unknown. */
  get trusts(): readonly string[] | null {
    return this.answers ? (this.#local?.trusts ?? null) : null;
  }

  /**
   * Servers of the database according to the node: those of its dqlite server, or else of its local copy. Empty if the
   * node is not clustered, null while unknown. The dqlite server of a spare gets no log and does not know itself, but
   * LXD's heartbeats update the local copy.
   */
  get raft(): readonly RaftNode[] | null {
    const servers = this.#dqlite.status?.servers;
    return servers?.some(({ address }) => this.#isOwn(address)) === true ? servers : (this.#local?.raft ?? null);
  }

  /** What its dqlite server reports now; null while it does not respond. */
  get dqlite(): DqliteStatus | null {
    return this.answers ? this.#dqliteStatus : null;
  }

  get metadata(): RaftMetadata | null {
    return this.#metadata;
  }

  /** Its own row in the list of servers; null if there is none. */
  get self(): RaftNode | null {
    return this.raft?.find(({ address }) => this.#isOwn(address)) ?? null;
  }

  get sockets(): NodeSockets {
    return this.options.sockets;
  }

  get node(): string {
    return this.options.node;
  }

  override get settled(): boolean {
    const hasStatus = this.#dqlite.settled && (this.#dqlite.status === null || this.#dqliteStatus !== null);
    return !this.asking && (!this.answers || hasStatus);
  }

  override close(): void {
    super.close();
    this.#dqlite.follow(null);
    this.#events.follow(false);
  }

  protected async ask(): Promise<void> {
    const { sockets, sources, now } = this.options;
    if (this.asking) await this.#readMetadata(pace.node);
    try {
      const timeout = this.asking ? pace.first : this.self === null ? pace.answerAlone : pace.answer;
      const answer = await askDaemon(sockets, sources.socket, { path: '/internal/sql', body: localQuestion, timeout });
      this.#local = readLocalFacts(answer);
      const isReady = this.#isReady || (await this.#asksReady());
      if (isReady) this.version ??= await this.#askVersion();
      // Only now, so that no view has a daemon that serves and has never served.
      this.#isReady ||= isReady;
      if (!this.#isReady && this.self !== null)
        this.#waitsForUpgrade ||= waitsForUpgrade((await lastLines(sockets, this.node, sources.log)) ?? [], now());
      this.#present();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // A refusal is a response, too, e.g. while the daemon starts.
      if (error.code === 'source/unreadable') this.#present();
      else await this.#missing(error);
    }
    await this.#readMetadata();
  }

  protected asked(): void {
    this.#follow();
    this.#report();
  }

  protected pause(): number {
    if (this.self === null) return pace.askAlone;
    return this.serves && this.dqlite?.steady === true ? pace.askSteady : pace.ask;
  }

  #present(): void {
    this.heard();
    if (this.#isReady) this.#servedAt = this.lastAnswerAt;
    this.#absent = false;
    this.#hasRead = false;
  }

  /** The daemon refuses this until it serves requests. */
  async #asksReady(): Promise<boolean> {
    const { sockets, sources } = this.options;
    try {
      await askDaemon(sockets, sources.socket, { path: '/internal/ready', timeout: pace.answer });
      return true;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return false;
    }
  }

  /** Null if it does not say, e.g. because it has no quorum. */
  async #askVersion(): Promise<string | null> {
    const { sockets, sources } = this.options;
    if (this.#versionAsks++ % versionPace !== 0) return null;
    const server = await ifReadable(askDaemon(sockets, sources.socket, { path: '/1.0', timeout: pace.file }));
    return v.is(withVersion, server) ? server.environment.server_version : null;
  }

  async #missing(error: LabError): Promise<void> {
    this.silent();
    const absent = error.reason === 'no-listener';
    // The file may have been edited before a start in which the daemon hangs.
    this.#hasRead &&= absent === this.#absent;
    this.#absent = absent;
    this.#isReady = false;
    this.#waitsForUpgrade &&= !absent;
    this.#report();
    const { engine, nodeId, sources, since, now } = this.options;
    if (this.#hasRead || !this.open || now() - (since ?? 0) < starting) return;
    this.#hasRead = true;
    // The file of its database contains the servers that it knew. It is binary, so this takes a command.
    try {
      const { exitCode, stdout } = await engine.exec(nodeId, localCommand(sources.localDatabase), {
        timeout: pace.command,
      });
      if (exitCode === 0) this.#local = readLocalLines(stdout);
    } catch (failed) {
      if (!(failed instanceof LabError)) throw failed;
    }
  }

  async #readMetadata(timeout: number = pace.file): Promise<void> {
    const { sockets, sources } = this.options;
    // Without the files, the last known values stay.
    const read = (name: string) =>
      readFile(sockets, `file:${sources.globalDatabase}/${name}`, timeout).catch(() => null);
    const metadata = readRaftMetadata(await Promise.all(['metadata1', 'metadata2'].map(read)));
    if (metadata !== null) this.#metadata = metadata;
  }

  #follow(): void {
    const own = this.answers ? (this.#local?.raft.find(({ address }) => this.#isOwn(address)) ?? null) : null;
    if (own === null) this.#dqliteStatus = null;
    this.#dqlite.follow(own === null ? null : this.#reachable(own.address));
    this.#events.follow(this.serves);
  }

  /** The node itself knows its address, which may have changed since the node was created (`cluster edit`). */
  #isOwn(address: string): boolean {
    const own = this.address === null ? this.options.addresses : [withoutPort(this.address)];
    return own.includes(withoutPort(address));
  }

  /** Members may use host names as addresses, but a connection to the own dqlite server needs an IP address. */
  #reachable(address: string): string {
    const [own] = this.options.addresses;
    const isNumeric = /^[0-9.]+:\d+$/.test(address);
    return isNumeric || own === undefined ? address : `${own}${address.slice(address.lastIndexOf(':'))}`;
  }

  /** A new leader often has a new term, so both are reported together. The loss of a status is reported immediately. */
  async #dqliteChanged(): Promise<void> {
    if (this.#dqlite.status === null) this.#dqliteStatus = null;
    else if (this.open) await this.#readMetadata();
    this.#dqliteStatus = this.#dqlite.status;
    this.#report();
  }

  #report(): void {
    if (this.closed) return;
    const { answers, databaseAnswers, absent, serves, hasGlobalDatabase, settled, raft, dqlite, metadata } = this;
    const state = [answers, databaseAnswers, absent, serves, hasGlobalDatabase, settled];
    if (this.isNews(state, this.#local, raft, dqlite, metadata)) this.options.onChange();
  }
}

const withoutPort = (address: string) => address.replace(/:\d+$/, '');
