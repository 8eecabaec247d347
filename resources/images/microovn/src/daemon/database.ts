import type { Json } from '../../../../../shared/ovsdb/session.ts';
import { DatabaseSession, type DatabaseSource } from './database-session.ts';
import { DaemonApiError, describeThrownValue } from './refusal.ts';
import type { ClusterContents } from './cluster-contents.ts';
import { nodeTimers } from './streams.ts';
import {
  checkTransactionResults,
  checkAndBumpGeneration,
  TransactionError,
  type OvsdbOperation,
} from './transaction.ts';
import { SerialQueue } from './until.ts';
import { writeDaemonLog } from './log.ts';
import { stretchTimeout } from '../load.ts';

const CALL_TIMEOUT_MS = 10_000;
/**
 * ovsdb-server sends an `echo` to idle clients every 5 s. After three missing ones, the server is considered
 * dead or frozen.
 */
const IDLE_TIMEOUT_MS = 15_000;

/**
 * This member's connection to MicroOVN's cluster database: a session with one server that is connected to a majority.
 * While there is no session, a *search* tries the servers in order of preference until one accepts.
 *
 * A session is closed if its server becomes unresponsive or loses the majority, or in order to switch to this node's
 * own server. Closing it starts a new search.
 */
export class ClusterDatabase {
  #session: DatabaseSession | null = null;
  #contents: ClusterContents | null = null;
  /**
   * The highest generation seen so far. The generation is a counter in the database that each call of
   * `transactOnContents` increases.
   */
  #highestGeneration = 0;
  #isStopped = false;
  #isSearching = false;
  /** The number of transactions that await a response. */
  #pendingTransactionCount = 0;
  #isSwitchToLocalPending = false;
  /** Ends the search's delay between two rounds early. Null while there is no such delay. */
  #skipSearchDelay: (() => void) | null = null;
  readonly #listeners = new Set<() => void>();
  readonly #changeQueue = new SerialQueue();
  readonly #idleWatchdog: NodeJS.Timeout;

  /** @param listServers returns the servers to try, in order of preference. It is called for each round of a search */
  constructor(private readonly listServers: () => readonly DatabaseSource[]) {
    this.#idleWatchdog = setInterval(() => {
      if (this.#session !== null && this.#session.idleMs > stretchTimeout(IDLE_TIMEOUT_MS)) this.#session.close();
    }, 5000);
    this.#idleWatchdog.unref();
    void this.#search();
  }

  /** The contents. `null` while no server is connected to a majority. */
  get contents(): ClusterContents | null {
    return this.#session === null ? null : this.#contents;
  }

  /** Whether this node's own server leads the database. */
  get isLeader(): boolean {
    return this.#session?.isLeader === true;
  }

  get usesLocalServer(): boolean {
    return this.#session?.source.isLocal === true;
  }

  /**
   * Calls the listener when the contents, the leader or the connection change. Returns a function that unsubscribes.
   */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Starts a new search, in order to switch to this node's own server. Call this when that server may have started.
   * Pending transactions finish first, because closing the session would leave their outcome unknown.
   */
  reselectServer(): void {
    if (this.usesLocalServer) return;
    if (this.#session === null) this.#skipSearchDelay?.();
    else if (this.#pendingTransactionCount > 0) this.#isSwitchToLocalPending = true;
    else this.#session.close();
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#idleWatchdog);
    this.#listeners.clear();
    this.#session?.close();
    this.#skipSearchDelay?.();
  }

  /**
   * Waits until the contents are available.
   * @throws DaemonApiError 500 `context deadline exceeded` at the timeout
   */
  waitForContents(timeoutMs = CALL_TIMEOUT_MS): Promise<ClusterContents> {
    return this.waitFor((contents) => contents, timeoutMs, 'context deadline exceeded');
  }

  /**
   * Waits until the contents fulfil a condition, and returns what `select` picks from them.
   * @param select returns `null` while the condition is not fulfilled
   * @throws DaemonApiError 500 with `timeoutMessage` at the timeout
   */
  waitFor<T>(select: (contents: ClusterContents) => T | null, timeoutMs: number, timeoutMessage: string): Promise<T> {
    return new Promise((resolve, reject) => {
      const resolveIfFulfilled = (): boolean => {
        const value = this.contents === null ? null : select(this.contents);
        if (value === null) return false;
        clearTimeout(timer);
        unsubscribe();
        resolve(value);
        return true;
      };
      const unsubscribe = this.onChange(resolveIfFulfilled);
      const timer = setTimeout(() => {
        unsubscribe();
        reject(new DaemonApiError(500, timeoutMessage));
      }, stretchTimeout(timeoutMs));
      resolveIfFulfilled();
    });
  }

  /**
   * Runs a transaction.
   * @param timeoutMs how long to wait for a server, and then again for its response
   * @throws TransactionError if the database refuses, DaemonApiError 500 `context deadline exceeded` if it does not
   *   respond
   */
  async transact(operations: readonly OvsdbOperation[], timeoutMs = CALL_TIMEOUT_MS): Promise<void> {
    await this.waitForContents(timeoutMs);
    const session = this.#session;
    if (session === null) throw new DaemonApiError(500, 'context deadline exceeded');
    let results: Json;
    this.#pendingTransactionCount++;
    try {
      results = await session.transact(operations, timeoutMs);
    } catch {
      // This server did not respond, so close the session and let the search find another.
      session.close();
      throw new DaemonApiError(500, 'context deadline exceeded');
    } finally {
      this.#pendingTransactionCount--;
      if (this.#pendingTransactionCount === 0 && this.#isSwitchToLocalPending) {
        this.#isSwitchToLocalPending = false;
        this.reselectServer();
      }
    }
    checkTransactionResults(results);
  }

  /**
   * Changes members or their services with optimistic concurrency. The transaction requires that the generation is
   * still the one that `buildOperations` saw. If another member has changed the contents in the meantime, this waits
   * for the new contents and calls `buildOperations` again.
   * @param buildOperations returns the operations for the current contents, or throws to refuse the change
   */
  transactOnContents(
    buildOperations: (contents: ClusterContents) => readonly OvsdbOperation[],
    timeoutMs = CALL_TIMEOUT_MS,
  ): Promise<void> {
    return this.#changeQueue.run(async () => {
      const deadlineAt = Date.now() + timeoutMs;
      let contents = await this.waitForContents(timeoutMs);
      for (;;) {
        const operations = buildOperations(contents);
        try {
          await this.transact([...checkAndBumpGeneration(contents.generation), ...operations], timeoutMs);
          return;
        } catch (error) {
          // The generation is checked by an OVSDB `wait` operation, so a failed `wait` means that it has changed.
          const isConflict = error instanceof TransactionError && error.kind === 'wait';
          if (!isConflict || Date.now() > deadlineAt) throw error;
        }
        const seenGeneration = contents.generation;
        contents = await this.waitFor(
          (latestContents) => (latestContents.generation > seenGeneration ? latestContents : null),
          Math.max(1, deadlineAt - Date.now()),
          'context deadline exceeded',
        );
      }
    });
  }

  /** Tries the servers in order of preference until one accepts a session, with a growing delay between rounds. */
  async #search(): Promise<void> {
    if (this.#isSearching) return;
    this.#isSearching = true;
    for (let delayMs = 20; !this.#isStopped; delayMs = Math.min(delayMs * 2, 1000)) {
      for (const source of this.listServers()) {
        // A new session can close immediately, which resets `#session`. In that case the search continues.
        if ((await this.#tryConnect(source)) && this.#session !== null) {
          this.#isSearching = false;
          return;
        }
        if (this.#isStopped) return;
      }
      await new Promise<void>((resolve) => {
        const cancelTimer = nodeTimers.after(delayMs, resolve);
        this.#skipSearchDelay = () => {
          cancelTimer();
          resolve();
        };
      });
      this.#skipSearchDelay = null;
    }
  }

  /**
   * Opens a session, and uses it if the server is connected to a majority and has at least the highest generation seen
   * so far.
   */
  async #tryConnect(source: DatabaseSource): Promise<boolean> {
    let session: DatabaseSession;
    try {
      session = await DatabaseSession.open(source, this.#highestGeneration);
    } catch (error) {
      if (!this.#isStopped && process.env['MICROOVN_DEBUG'] !== undefined)
        writeDaemonLog(`database: ${source.name}: ${describeThrownValue(error)}`);
      return false;
    }
    if (this.#isStopped) {
      session.close();
      return false;
    }
    this.#session = session;
    session.onChange(() => this.#onSessionChange(session));
    session.onClose((reason) => this.#onSessionClose(session, reason));
    writeDaemonLog(`database: connected to ${source.name}`);
    this.#onSessionChange(session);
    return true;
  }

  /**
   * Stores the session's new contents, or closes the session if its server has lost the majority. Events of earlier
   * sessions are ignored.
   */
  #onSessionChange(session: DatabaseSession): void {
    if (this.#session !== session) return;
    if (!session.hasMajority) {
      session.close();
      return;
    }
    this.#contents = session.readContents();
    this.#highestGeneration = Math.max(this.#highestGeneration, this.#contents.generation);
    this.#notify();
  }

  #onSessionClose(session: DatabaseSession, reason: string): void {
    if (this.#session !== session) return;
    writeDaemonLog(`database: ${session.source.name} ended: ${reason}`);
    this.#session = null;
    this.#notify();
    void this.#search();
  }

  #notify(): void {
    for (const listener of [...this.#listeners]) listener();
  }
}
