import { LabError, toWireError } from '../../../../shared/errors.ts';
import { toStoredWriting, type WritingView } from '../../../../shared/model/writing.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import type { Runs } from '../../../core/runs/runs.ts';
import { createTrialBusyError } from '../open-trials.ts';
import type { Results } from '../results.ts';
import { readTrialLab, findWrittenDatabase } from '../trial-lab.ts';
import { maxTrackedWrites as defaultMaxTrackedWrites } from './write-ledger.ts';
import { hasLeftoverRows, removeLeftoverRows, removeWritingRows } from './leftover-rows.ts';
import { WritingSession } from './writing-session.ts';
import type { WritingCoordinator } from './writing-coordinator.ts';

/**
 * Intervals and timeouts.
 * - `push`: the interval between two views sent to subscribers.
 * - `cleanup`: the interval between two attempts to remove leftover rows.
 * - `store`: the interval at which the counts are stored.
 * - `lateWrites`: how long a write can still arrive after a session has ended, which is TCP's longest retransmission
 *   timeout.
 */
const durationsMs = { push: 450, cleanup: 10_000, store: 15_000, lateWrites: 120_000 } as const;

type Listener = (view: WritingView | null) => void;

/** The service's state for one lab. */
interface LabEntry {
  readonly listeners: Set<Listener>;
  view: WritingView | null;
  running: { readonly session: WritingSession; readonly ended: Promise<void> } | null;
  /** The last queued operation. Starts, stops and removals run one at a time. */
  queue: Promise<unknown>;
  cancelCleanup: () => void;
}

/**
 * The service behind Keep writing, the switch that makes clients write continuously in a lab and counts failed and lost
 * writes. A *session* begins when the switch is turned on, and continues even without an open window. The service runs
 * at most one session for each lab, and stores its counts.
 *
 * A session removes its own test rows at its end. Two background tasks remove what it misses. The *cleanup* removes
 * rows that a session failed to remove. It finds them through `coordinator.open`, the records of sessions that are
 * running or have left rows. The *late removal* removes writes that are committed after the session has ended.
 */
export class KeepWritingService {
  readonly #labs = new Map<string, LabEntry>();
  readonly #lateRemovalCancellers = new Set<() => void>();
  #isClosed = false;

  constructor(
    private readonly runs: Pick<Runs, 'getLabDeps' | 'isChanging'>,
    private readonly coordinator: WritingCoordinator,
    private readonly results: Pick<Results, 'storeWriting' | 'reportStoreFailure'>,
    private readonly maxTrackedWrites: number = defaultMaxTrackedWrites,
  ) {}

  /**
   * Starts Keep writing in a lab. Does nothing if it is already on.
   * @throws LabError 'input/*' if the lab has no database or test client, 'lab/busy' if another process is writing
   */
  start(name: string): Promise<void> {
    const entry = this.#getEntry(name);
    return this.#enqueue(entry, async () => {
      if (entry.running !== null) return;
      const deps = await this.runs.getLabDeps(name);
      const lab = await readTrialLab(deps, name);
      if (lab.view.state === 'incomplete' || findWrittenDatabase(lab, lab.view) === undefined)
        throw new LabError('input/invalid', `${name} is only partly deployed.`, { fix: `\`quorate finish ${name}\`` });
      const otherSession = await this.coordinator.open.find(name, () => Promise.resolve(lab.found));
      if (otherSession?.isRunning === true) throw createTrialBusyError(name, otherSession);
      let pushedAt = 0;
      const onTick = () => {
        if (Date.now() - pushedAt < durationsMs.push) return;
        pushedAt = Date.now();
        this.#publishView(entry, session.view());
      };
      const isChanging = () => this.runs.isChanging(name, deps.engine);
      const session: WritingSession = new WritingSession({
        deps,
        lab: name,
        coordinator: this.coordinator,
        maxTrackedWrites: this.maxTrackedWrites,
        isChanging,
        onTick,
      });
      entry.running = { session, ended: this.#run(entry, session, name) };
      onTick();
    });
  }

  /** Stops Keep writing. Resolves when the session has ended. If its rows could not be removed, the view says why. */
  stop(name: string): Promise<void> {
    const entry = this.#getEntry(name);
    return this.#enqueue(entry, async () => {
      if (entry.running === null) return;
      const { session, ended } = entry.running;
      session.stop();
      this.#publishView(entry, session.view());
      await ended;
    });
  }

  /**
   * Subscribes to a lab's Keep writing view. While a lab has subscribers, its leftover rows are removed.
   * @returns a function that unsubscribes
   */
  watch(name: string, listener: Listener): () => void {
    const entry = this.#getEntry(name);
    entry.listeners.add(listener);
    listener(entry.view);
    this.#scheduleCleanup(0, name, entry);
    return () => entry.listeners.delete(listener);
  }

  /** Forgets the counts of an earlier lab with this name. */
  discard(name: string): void {
    const entry = this.#labs.get(name);
    if (entry?.running === null) this.#publishView(entry, null);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const { cancelCleanup } of this.#labs.values()) cancelCleanup();
    for (const cancel of this.#lateRemovalCancellers) cancel();
    await Promise.all([...this.#labs.keys()].map((name) => this.stop(name)));
  }

  /**
   * Runs a session to its end, and stores its counts meanwhile and afterwards. Then schedules the removal of remaining
   * rows.
   */
  async #run(entry: LabEntry, session: WritingSession, lab: string): Promise<void> {
    const storeCounts = (view: WritingView) => this.results.storeWriting(toStoredWriting(lab, view, Date.now()));
    let pendingStore = Promise.resolve();
    const storeInterimCounts = () => {
      pendingStore = pendingStore
        .then(() => storeCounts(session.view()))
        .catch((error: unknown) => this.results.reportStoreFailure(error));
    };
    // Store the counts at once too, so that a session whose process is killed early has a result.
    storeInterimCounts();
    const timer = setInterval(storeInterimCounts, durationsMs.store);
    await session.run();
    clearInterval(timer);
    await pendingStore;
    let view = session.view();
    await storeCounts(view).catch((error: unknown) => {
      view = { ...view, problem: view.problem ?? `The result was not stored: ${toWireError(error).message}` };
    });
    entry.running = null;
    this.#publishView(entry, view);
    this.#scheduleCleanup(durationsMs.cleanup, lab, entry);
    if (view.failed > 0 && session.id !== null)
      this.#scheduleLateRemoval(lab, entry, session.id, Date.now() + durationsMs.lateWrites);
  }

  /**
   * Repeats the removal of a session's rows until the deadline, because a write that got no response can wait in a
   * connection between two servers, and be committed after the first removal.
   */
  #scheduleLateRemoval(name: string, entry: LabEntry, id: string, deadlineAt: number): void {
    if (this.#isClosed || Date.now() > deadlineAt) return;
    const remove = async () => {
      const deps = await this.runs.getLabDeps(name);
      // A running session may have taken over the id, and then removes the rows itself.
      if (entry.running !== null || (await this.runs.isChanging(name, deps.engine))) return;
      await removeWritingRows(deps, await readTrialLab(deps, name), id);
    };
    // Ignore failures: the removal is repeated, and the next trial removes whatever remains.
    const retry = () => this.#scheduleLateRemoval(name, entry, id, deadlineAt);
    const cancel = nodeTimers.after(durationsMs.cleanup, () => {
      this.#lateRemovalCancellers.delete(cancel);
      this.#enqueue(entry, remove).then(retry, retry);
    });
    this.#lateRemovalCancellers.add(cancel);
  }

  /** Schedules a cleanup, replacing any pending one. It is repeated while rows remain and the lab has subscribers. */
  #scheduleCleanup(delayMs: number, name: string, entry: LabEntry): void {
    entry.cancelCleanup();
    if (this.#isClosed) return;
    entry.cancelCleanup = nodeTimers.after(delayMs, () => {
      const retry = () => {
        if (entry.listeners.size > 0) this.#scheduleCleanup(durationsMs.cleanup, name, entry);
      };
      // After a failure the session's record stays in `coordinator.open`, so that the next attempt finds it, and
      // `quorate finish` reports the rows.
      this.#enqueue(entry, () => this.#cleanUp(name, entry)).then((isClean) => {
        if (!isClean) retry();
      }, retry);
    });
  }

  /** Removes leftover rows, unless a run is changing the lab. @returns false if rows still remain */
  async #cleanUp(name: string, entry: LabEntry): Promise<boolean> {
    if (entry.running !== null || !(await this.coordinator.open.has(name))) return true;
    const deps = await this.runs.getLabDeps(name);
    if (!(await hasLeftoverRows(deps, this.coordinator.open, name))) return true;
    if (await this.runs.isChanging(name, deps.engine)) return false;
    const problem = await removeLeftoverRows(deps, this.coordinator.open, name);
    if (entry.view !== null) this.#publishView(entry, { ...entry.view, problem });
    return problem === null;
  }

  /** Runs `work` after the lab's earlier operations, whether those have succeeded or failed. */
  #enqueue<T>(entry: LabEntry, work: () => Promise<T>): Promise<T> {
    const result = entry.queue.then(work, work);
    entry.queue = result;
    return result;
  }

  #publishView(entry: LabEntry, view: WritingView | null): void {
    entry.view = view;
    for (const listener of [...entry.listeners]) listener(view);
  }

  #getEntry(name: string): LabEntry {
    const defaults = { view: null, running: null, queue: Promise.resolve(), cancelCleanup: () => undefined };
    const entry = this.#labs.get(name) ?? { ...defaults, listeners: new Set() };
    this.#labs.set(name, entry);
    return entry;
  }
}
