import { LabError, toWireError } from '../../../../shared/errors.ts';
import { toStoredWriting, type WritingView } from '../../../../shared/model/writing.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import type { FailingClientStore } from '../../../core/labs/failing-client.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import type { Runs } from '../../../core/runs/runs.ts';
import { createTrialBusyError } from '../open-trials.ts';
import type { Results } from '../results.ts';
import { readTrialLab, findWrittenDatabase } from '../trial-lab.ts';
import { maxTrackedWrites as defaultMaxTrackedWrites } from './write-ledger.ts';
import { hasLeftoverRows, removeLeftoverRows, removeWritingRows } from './leftover-rows.ts';
import { WritingSession } from './writing-session.ts';
import type { WritingCoordinator } from './writing-coordinator.ts';

const durationsMs = {
  /** Between two views sent to subscribers. */
  publishInterval: 450,
  /** Between two attempts to remove leftover rows. */
  removalRetryInterval: 10_000,
  /** Between two saves of the counts. */
  storeInterval: 15_000,
  /** How long a write can still arrive after its session has ended: TCP's longest retransmission timeout. */
  lateWriteWindow: 120_000,
} as const;

type ViewListener = (view: WritingView | null) => void;

/** The service's state for one lab. */
interface LabEntry {
  readonly listeners: Set<ViewListener>;
  view: WritingView | null;
  activeSession: { readonly session: WritingSession; readonly ended: Promise<void> } | null;
  /** The last queued operation. Starts, stops and removals run one at a time. */
  lastOperation: Promise<unknown>;
  cancelCleanup: () => void;
}

/**
 * The service behind Keep writing, the switch that makes clients write continuously in a lab and counts failed and lost
 * writes. A *session* begins when the switch is turned on, and continues even without an open window. The service runs
 * at most one session for each lab, and stores its counts.
 *
 * A session removes its own test rows at its end. Two background tasks remove what it misses:
 * - The *cleanup* removes rows that a session failed to remove. Such a session's record stays in
 *   `coordinator.openSessions`.
 * - The *late removal* removes writes that are committed after the session has ended.
 */
export class KeepWritingService {
  readonly #entriesByLab = new Map<string, LabEntry>();
  readonly #lateRemovalCancellers = new Set<() => void>();
  #isClosed = false;

  constructor(
    private readonly runs: Pick<Runs, 'getLabDeps' | 'isChangedByAnyProcess'>,
    private readonly coordinator: WritingCoordinator,
    private readonly results: Pick<Results, 'storeWriting' | 'reportStoreFailure'>,
    private readonly failingClients: Pick<FailingClientStore, 'set'>,
    private readonly maxTrackedWrites: number = defaultMaxTrackedWrites,
  ) {}

  /**
   * Starts Keep writing in a lab. Does nothing if it is already on.
   * @throws LabError 'input/*' if the lab has no database or test client, 'lab/busy' if another process is writing
   */
  start(labName: string): Promise<void> {
    const entry = this.#getEntry(labName);
    return this.#enqueue(entry, async () => {
      if (entry.activeSession !== null) return;
      const deps = await this.runs.getLabDeps(labName);
      const lab = await readTrialLab(deps, labName);
      // The deploy was interrupted, or the database that the clients would write to does not exist yet.
      const isPartlyDeployed = lab.view.state === 'incomplete' || findWrittenDatabase(lab, lab.view) === undefined;
      if (isPartlyDeployed)
        throw new LabError('input/invalid', `${labName} is only partly deployed.`, {
          fix: `\`quorate finish ${labName}\``,
        });
      // Another Quorate process, such as a second app, may be writing to the same lab.
      const otherSession = await this.coordinator.openSessions.find(labName, () => Promise.resolve(lab.resources));
      if (otherSession?.isRunning === true) throw createTrialBusyError(labName, otherSession);
      let publishedAt = 0;
      const onTick = () => {
        if (Date.now() - publishedAt < durationsMs.publishInterval) return;
        publishedAt = Date.now();
        this.#publishView(entry, session.view());
      };

      const session: WritingSession = new WritingSession({
        runsDeps: deps,
        lab: labName,
        coordinator: this.coordinator,
        maxTrackedWrites: this.maxTrackedWrites,
        isLabChanging: () => this.runs.isChangedByAnyProcess(labName, deps.engine),
        onTick,
        onFailingClient: (client) => void this.failingClients.set(labName, client),
      });
      entry.activeSession = { session, ended: this.#runSession(entry, session, labName, deps) };
      onTick();
    });
  }

  /** Stops Keep writing. Resolves when the session has ended. If its rows could not be removed, the view says why. */
  stop(labName: string): Promise<void> {
    const entry = this.#getEntry(labName);
    return this.#enqueue(entry, async () => {
      if (entry.activeSession === null) return;
      const { session, ended } = entry.activeSession;
      session.stop();
      this.#publishView(entry, session.view());
      await ended;
    });
  }

  /**
   * Subscribes to a lab's Keep writing view. While a lab has subscribers, its leftover rows are removed.
   * @returns a function that unsubscribes
   */
  watch(labName: string, listener: ViewListener): () => void {
    const entry = this.#getEntry(labName);
    entry.listeners.add(listener);
    listener(entry.view);
    this.#scheduleCleanup(0, labName, entry);
    return () => entry.listeners.delete(listener);
  }

  /** Clears the counts of an earlier lab with this name, unless a session is active. */
  clearView(labName: string): void {
    const entry = this.#entriesByLab.get(labName);
    if (entry !== undefined && entry.activeSession === null) this.#publishView(entry, null);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const { cancelCleanup } of this.#entriesByLab.values()) cancelCleanup();
    for (const cancel of this.#lateRemovalCancellers) cancel();
    await Promise.all([...this.#entriesByLab.keys()].map((labName) => this.stop(labName)));
  }

  /**
   * Runs a session to its end, and stores its counts meanwhile and afterwards. Then schedules the removal of remaining
   * rows.
   */
  async #runSession(entry: LabEntry, session: WritingSession, labName: string, deps: RunsDeps): Promise<void> {
    const storeCounts = (view: WritingView) => this.results.storeWriting(toStoredWriting(labName, view, Date.now()));
    let pendingStore = Promise.resolve();
    const storeInterimCounts = () => {
      pendingStore = pendingStore
        .then(() => storeCounts(session.view()))
        .catch((error: unknown) => this.results.reportStoreFailure(error));
    };
    // Store the counts at once too, so that a session whose process is killed early has a result.
    storeInterimCounts();
    const timer = setInterval(storeInterimCounts, durationsMs.storeInterval);
    await session.run();
    clearInterval(timer);
    await pendingStore;
    let view = session.view();
    await storeCounts(view).catch((error: unknown) => {
      view = { ...view, problem: view.problem ?? `The result was not stored: ${toWireError(error).message}` };
    });
    entry.activeSession = null;
    this.#publishView(entry, view);
    this.#scheduleCleanup(durationsMs.removalRetryInterval, labName, entry);
    // A write without a response, whether failed or unobserved, may still be committed. The session's id marks its
    // rows, and is null if it never began to write.
    const mayGetLateWrites = view.failed > 0 || view.unobservedMs !== undefined;
    if (mayGetLateWrites && session.id !== null)
      this.#scheduleLateRemoval({ labName, deps }, entry, session.id, Date.now() + durationsMs.lateWriteWindow);
  }

  /**
   * Repeats the removal of a session's rows until the deadline, because a write that got no response can wait in a
   * connection between two servers, and be committed after the first removal.
   */
  #scheduleLateRemoval(
    lab: { readonly labName: string; readonly deps: RunsDeps },
    entry: LabEntry,
    sessionId: string,
    deadlineAt: number,
  ): void {
    const { labName, deps } = lab;
    if (this.#isClosed || Date.now() > deadlineAt) return;
    const remove = async () => {
      // Leave the rows to an active session: it may have taken over this id, because a session reuses the id of an
      // earlier one that left rows. Also keep out of a lab that a run is changing.
      if (entry.activeSession !== null || (await this.runs.isChangedByAnyProcess(labName, deps.engine))) return;
      await removeWritingRows(deps, await readTrialLab(deps, labName), sessionId);
    };
    // Ignore failures: the removal is repeated, and the next trial removes whatever remains.
    const retry = () => this.#scheduleLateRemoval(lab, entry, sessionId, deadlineAt);
    const cancel = nodeTimers.after(durationsMs.removalRetryInterval, () => {
      this.#lateRemovalCancellers.delete(cancel);
      this.#enqueue(entry, remove).then(retry, retry);
    });
    this.#lateRemovalCancellers.add(cancel);
  }

  /** Schedules a cleanup, replacing any pending one. It is repeated while rows remain and the lab has subscribers. */
  #scheduleCleanup(delayMs: number, labName: string, entry: LabEntry): void {
    entry.cancelCleanup();
    if (this.#isClosed) return;
    entry.cancelCleanup = nodeTimers.after(delayMs, () => {
      const retry = () => {
        if (entry.listeners.size > 0) this.#scheduleCleanup(durationsMs.removalRetryInterval, labName, entry);
      };
      // After a failure, the session's record stays, so that the next attempt finds it, and `quorate finish` reports
      // the rows.
      this.#enqueue(entry, () => this.#cleanUp(labName, entry)).then((isClean) => {
        if (!isClean) retry();
      }, retry);
    });
  }

  /** Removes leftover rows, unless a run is changing the lab. @returns false if rows still remain */
  async #cleanUp(labName: string, entry: LabEntry): Promise<boolean> {
    if (entry.activeSession !== null || !(await this.coordinator.openSessions.hasRecord(labName))) return true;
    const deps = await this.runs.getLabDeps(labName);
    if (!(await hasLeftoverRows(deps, this.coordinator.openSessions, labName))) return true;
    if (await this.runs.isChangedByAnyProcess(labName, deps.engine)) return false;
    const problem = await removeLeftoverRows(deps, this.coordinator.openSessions, labName);
    if (entry.view !== null) this.#publishView(entry, { ...entry.view, problem });
    return problem === null;
  }

  /** Runs `work` after the lab's earlier operations, whether those have succeeded or failed. */
  #enqueue<T>(entry: LabEntry, work: () => Promise<T>): Promise<T> {
    const result = entry.lastOperation.then(work, work);
    entry.lastOperation = result;
    return result;
  }

  #publishView(entry: LabEntry, view: WritingView | null): void {
    entry.view = view;
    for (const listener of [...entry.listeners]) listener(view);
  }

  #getEntry(labName: string): LabEntry {
    const defaults = {
      view: null,
      activeSession: null,
      lastOperation: Promise.resolve(),
      cancelCleanup: () => undefined,
    };
    const entry = this.#entriesByLab.get(labName) ?? { ...defaults, listeners: new Set() };
    this.#entriesByLab.set(labName, entry);
    return entry;
  }
}
