import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { WritingState, WritingView, WritingWait } from '../../../../shared/model/writing.ts';
import type { FailingClient } from '../../../core/labs/failing-client.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { ConditionWaiter, neverCancelled, catchFailureMessage } from '../condition-waiter.ts';
import { createTrialClients } from '../clients/trial-clients.ts';
import { createTrialRecord } from '../open-trials.ts';
import { subscribeToLabViews, readTrialLab, findWrittenDatabase, type TrialLab } from '../trial-lab.ts';
import { Trial } from '../trial.ts';
import { FailureWatch } from './failure-watch.ts';
import { WriteLedger } from './write-ledger.ts';
import { runBackgroundTrial } from './leftover-rows.ts';
import type { WritingCoordinator } from './writing-coordinator.ts';
import { WritingClientPool } from './writing-client-pool.ts';
import { findFullInterruption, isGapInterruption } from '../../../../shared/incident/gaps.ts';

/** The interval between two passes of the session's loop. */
const tickIntervalMs = 250;

/** When the writes stop: the timeout for the pending writes, and again for checking them. */
const drainTimeoutMs = 4000;

/**
 * The kinds of run for which the session has to end its own trial, each with the wait reason that is shown meanwhile.
 * For example, a drill is a trial with clients of its own. The session begins a new trial afterwards, and continues the
 * counts.
 */
const runsThatEndTrial: Readonly<Record<string, WritingWait>> = {
  drill: 'trial',
  experiment: 'trial',
  prove: 'trial',
  'restore-snapshot': 'snapshot',
  'load-data': 'change',
  destroy: 'change',
};

/** Returns why the writes must be suspended during a run of this kind, or null if they can go on. */
function getWaitReasonForRun(kind: string, isSplitBrain: boolean): WritingWait | null {
  const trialEndReason = runsThatEndTrial[kind];
  if (trialEndReason !== undefined) return trialEndReason;
  if (kind === 'take-snapshot') return 'snapshot';
  // In a split brain, any run suspends the writes: a primary that keeps accepting writes can never be compared with the
  // other one.
  return isSplitBrain ? 'change' : null;
}

/** The state of a trial's checks, which run in the background, one at a time. */
interface CheckSchedule {
  /** When the next check is due. Infinity while one is running. */
  dueAt: number;
  /** The unexpected errors of checks. The trial's loop throws the first. */
  readonly failures: unknown[];
}

export interface WritingSessionDependencies {
  readonly runsDeps: RunsDeps;
  readonly lab: string;
  readonly coordinator: WritingCoordinator;
  /** Whether a run of any process holds the lab's lock. */
  readonly isLabChanging: () => Promise<boolean>;
  /** The maximum number of writes that the write ledger tracks. */
  readonly maxTrackedWrites: number;
  /** Called several times a second, so that the view can be published. */
  readonly onTick: () => void;
  /** Called when a client has begun to keep failing, and with null when that has ended. */
  readonly onFailingClient: (client: FailingClient | null) => void;
}

/**
 * One session of Keep writing in a lab, from switching it on until it ends. Clients write continuously while the user
 * breaks the lab, and each write adds a *row* to the database. The write ledger counts the writes, and *tracks* each
 * one for as long as it could still be lost. A background *check* reads the rows back, finds the writes that are lost
 * or at risk (a failover could lose them), and removes old rows.
 * Before a run changes the lab, it announces itself through the coordinator, and the session acknowledges that once it
 * is ready. Depending on the kind of run, the session continues to write, suspends its writes, or ends its current
 * trial. A session therefore consists of one or more trials, which share the counts.
 */
export class WritingSession {
  readonly #startedAt = Date.now();
  readonly #ledger: WriteLedger;
  readonly #waiter = new ConditionWaiter(tickIntervalMs);
  #clientPool: WritingClientPool | null = null;
  #id: string | null = null;
  /**
   * Why the writes are suspended, or null. The reasons `trial`, `snapshot` and `change` wait for a run. `copies` waits
   * for the replicas to copy the writes, because the write ledger is full and can track no more.
   */
  #waitReason: WritingWait | null = null;
  /**
   * Whether a run is changing the lab. No rows are removed then, because that could disturb the run's comparison of
   * replicas.
   */
  #isRunInProgress = false;
  /** Whether the writes are suspended for an interruption, such as waking up, in which they would measure nothing. */
  #isInterrupted = false;
  #isStopped = false;
  #failingClient: FailingClient | null = null;
  #currentCheck: Promise<void> = Promise.resolve();
  /** The at-risk counts at the end of the last trial, which the view shows once the session has ended. */
  #lastRisks: Pick<WritingView, 'atRisk' | 'atRiskGroups'> = { atRisk: null, atRiskGroups: [] };
  #ending: { readonly at: number; readonly problem: string | null } | null = null;

  constructor(private readonly dependencies: WritingSessionDependencies) {
    this.#ledger = new WriteLedger(dependencies.maxTrackedWrites);
  }

  /** The session's id, which is part of each of its rows. Null until it has begun to write. */
  get id(): string | null {
    return this.#id;
  }

  view(): WritingView {
    if (this.#ending === null) this.#ledger.checkForSleep();
    const { total, pauses, uncheckedCount, spans, atRiskGroups, asleepMs } = this.#ledger;
    // For each of the two counts, whether a recent check backs it.
    const isCountFresh = this.#clientPool?.freshCounts ?? { lost: false, atRisk: false };
    const atRisk = atRiskGroups.reduce((sum, { count }) => sum + count, 0);
    const state = this.#getState();
    const now = this.#ending?.at ?? Date.now();
    const unobservedMs = pauses.unobservedMs + now - (pauses.unobservedSince ?? now);
    const isLostCountKnown = total.lost > 0 || isCountFresh.lost || this.#isEarlierCheckStillValid(state);
    const isAtRiskCountKnown = isCountFresh.atRisk || atRisk > 0;
    return {
      state,
      waitsFor: state === 'waiting' ? (this.#waitReason ?? 'interruption') : null,
      startedAt: this.#startedAt,
      endedAt: this.#ending?.at ?? null,
      ...(asleepMs > 0 ? { asleepMs } : {}),
      ...(unobservedMs > 0 ? { unobservedMs } : {}),
      ...total,
      // A count of 0 is only shown if a check backs it. Otherwise it is null, for unknown.
      lost: isLostCountKnown ? total.lost : null,
      ...(state === 'ended' ? this.#lastRisks : { atRisk: isAtRiskCountKnown ? atRisk : null, atRiskGroups }),
      unchecked: uncheckedCount,
      clients: this.#clientPool?.listClientStatuses(isCountFresh) ?? [],
      lastPause: pauses.shownPause,
      ...(pauses.earlierPauses.length > 0 && { earlierPauses: pauses.earlierPauses }),
      longestPause: pauses.longestPauseMs,
      spans,
      problem: this.#ending?.problem ?? null,
    };
  }

  /** Runs the session until it is stopped or fails. A failure is not thrown, but reported in the view. */
  async run(): Promise<void> {
    const { runsDeps, lab, isLabChanging } = this.dependencies;
    let problem: string | null = null;
    try {
      while (!this.#isStopped) {
        if (!(await isLabChanging())) problem = await this.#runTrial(await readTrialLab(runsDeps, lab));
        else {
          this.#waitReason ??= 'change';
          await this.#tick();
        }
      }
    } catch (error) {
      const { code, message } = toWireError(error);
      problem = code === 'input/unknown' ? `${lab} was destroyed.` : message;
    }
    this.#ledger.checkForSleep();
    this.#ending = { at: Date.now(), problem };
  }

  stop(): void {
    this.#isStopped = true;
    this.#waiter.notify();
  }

  /** Whether the count of lost writes holds without a recent check. */
  #isEarlierCheckStillValid(state: WritingState): boolean {
    const { total, uncheckedCount, trackedWrites } = this.#ledger;
    // No write can be lost any more. But the ledger may also drop writes unchecked, so at least one must have been
    // checked.
    if (trackedWrites.length === 0) return total.acknowledged > uncheckedCount;
    // While the writes are suspended, a check that found all of them stays valid.
    return state === 'waiting' && trackedWrites.every(({ wasFoundInLastCheck }) => wasFoundInLastCheck);
  }

  #getState(): WritingState {
    const { acknowledged, failed } = this.#ledger.total;
    if (this.#ending !== null) return 'ended';
    if (this.#isStopped) return 'stopping';
    if (this.#waitReason !== null || this.#isInterrupted || this.#ledger.pauses.unobservedSince !== null)
      return 'waiting';
    const hasNoResultYet = acknowledged + failed === 0 && this.#ledger.pauses.latestPause === null;
    return hasNoResultYet ? 'starting' : 'writing';
  }

  /**
   * Runs one trial, until the session stops or a run needs the lab.
   * @returns why test rows remain in the database afterwards, or null
   */
  async #runTrial(lab: TrialLab): Promise<string | null> {
    const { runsDeps, coordinator, isLabChanging, lab: labName } = this.dependencies;
    const record = createTrialRecord('writing', lab.resources);
    // Reuse the id of an earlier session that left rows, so that they are removed along with this session's.
    const earlierSession = await coordinator.openSessions.find(labName, () => Promise.resolve(lab.resources));
    this.#id ??= earlierSession?.isRunning === false ? earlierSession.record.id : record.id;
    const trial = new Trial(runsDeps, lab, { ...record, id: this.#id }, coordinator.openSessions);
    let interruptingRun: string | null = null;
    return runBackgroundTrial(trial, {
      runSchedule: async () => {
        await coordinator.acknowledge(labName);
        // Check the lock again, because a run that began before the record was stored has not announced itself.
        if (!(await isLabChanging())) interruptingRun = await this.#writeUntilInterrupted(trial);
      },
      // These two runs discard the lab's data, and the rows with it.
      shouldRemoveRows: () => interruptingRun !== 'destroy' && interruptingRun !== 'restore-snapshot',
    });
  }

  /**
   * Writes and checks until the trial has to end: the session is stopped, the lab is gone or replaced, or a run needs
   * the lab. Each tick responds to announced runs, moves the clients according to the latest view, and starts a check
   * if one is due.
   * @returns the kind of the run that ends the trial, or null
   */
  async #writeUntilInterrupted(trial: Trial): Promise<string | null> {
    const { deps, lab, name: labName, record } = trial;
    const latest: { view: LabView | null } = { view: lab.view };
    const unsubscribeFromViews = subscribeToLabViews(
      deps,
      labName,
      (view) => (latest.view = view),
      () => (latest.view = null),
    );
    const createClients = async (view: LabView) => {
      const found = await deps.labs.requireResources(labName);
      // `nodes` is empty, because the pool decides later on which nodes the clients run.
      return createTrialClients(deps.engine, { ...lab, resources: found, view }, { id: record.id, nodes: [] });
    };
    const clientPool = new WritingClientPool(this.#ledger, createClients, lab.canary.linkDelayFactor);
    this.#clientPool = clientPool;
    const isOriginalContainer = ({ id }: { readonly id: string }) => record.containers?.includes(id) === true;
    const checkSchedule: CheckSchedule = { dueAt: 0, failures: [] };
    const failureWatch = new FailureWatch();
    this.#waitReason = null;
    this.#isRunInProgress = false;
    // If none of the trial's original containers is left, the lab was destroyed or replaced.
    const isSameLab = () => latest.view?.nodes.some(isOriginalContainer) === true;
    try {
      for (; !this.#isStopped && isSameLab(); await this.#tick()) {
        if (checkSchedule.failures.length > 0) throw checkSchedule.failures[0];
        const runKind = await this.#yieldToRuns(clientPool);
        if (runKind !== null) return runKind;
        const { view } = latest;
        const database = view === null ? undefined : findWrittenDatabase(lab, view);
        const isPausedForSnapshot = view?.saving !== undefined;
        const interruption = view && findFullInterruption(view);
        this.#isInterrupted = interruption !== null;
        if (interruption !== null) this.#ledger.recordInterruption(Date.now(), isGapInterruption(interruption));
        const shouldWrite = this.#waitReason === null;
        if (!shouldWrite) this.#ledger.pauses.recordUnobserved(Date.now());
        if (view === null || database === undefined || isPausedForSnapshot || this.#isInterrupted)
          clientPool.setWriting(false);
        // A failure to move the clients is ignored, because the next tick tries again.
        else await catchFailureMessage(clientPool.updatePlacements(view, database, shouldWrite));
        this.#startCheckIfDue(clientPool, checkSchedule);
        this.#setFailingClient(view && failureWatch.update(view, lab.canary.database, this.view(), Date.now()));
      }
      if (this.#isStopped) await this.#drainWrites(clientPool);
      return null;
    } finally {
      unsubscribeFromViews();
      this.#setFailingClient(null);
      this.#isInterrupted = false;
      const { atRisk, atRiskGroups } = this.view();
      this.#lastRisks = { atRisk, atRiskGroups };
      const writersClosed = clientPool.close();
      this.#ledger.forgetAllWrites();
      this.#clientPool = null;
      if (!this.#isStopped) this.#ledger.pauses.discardOngoingPause();
      await writersClosed;
    }
  }

  #setFailingClient(client: FailingClient | null): void {
    if (client !== this.#failingClient) this.dependencies.onFailingClient(client);
    this.#failingClient = client;
  }

  /** Starts a check in the background, unless it is too early or the writes are suspended for a run. */
  #startCheckIfDue(clientPool: WritingClientPool, schedule: CheckSchedule): void {
    // The checks go on while the ledger is full (`copies`), because they find the writes that it can stop tracking.
    const isWaitingForRun = this.#waitReason !== null && this.#waitReason !== 'copies';
    if (Date.now() < schedule.dueAt || isWaitingForRun) return;
    schedule.dueAt = Infinity;
    const removesOldRows = !this.#isRunInProgress;
    this.#currentCheck = clientPool.check(removesOldRows).then(
      () => {
        schedule.dueAt = Date.now() + clientPool.checkIntervalMs;
      },
      (error: unknown) => {
        // A `LabError` only means that the lab is broken, so check again at once.
        if (error instanceof LabError) schedule.dueAt = 0;
        else schedule.failures.push(error);
      },
    );
  }

  /**
   * Suspends the writes if a run that has announced itself needs that, and resumes them after its end.
   * @returns the run's kind if the trial has to end for it
   */
  async #yieldToRuns(clientPool: WritingClientPool): Promise<string | null> {
    const { coordinator, lab, isLabChanging } = this.dependencies;
    const kind = await coordinator.readNotice(lab);
    if (kind === null) {
      // No new run. Once the previous run has ended, resume the writes, unless the write ledger is full.
      if (this.#isRunInProgress) this.#isRunInProgress = await isLabChanging();
      if (!this.#isRunInProgress || this.#waitReason === 'copies')
        this.#waitReason = this.#ledger.isFull ? 'copies' : null;
      return null;
    }
    this.#waitReason = getWaitReasonForRun(kind, clientPool.isSplit);
    this.#isRunInProgress = true;
    if (this.#waitReason !== null) await this.#drainWrites(clientPool);
    if (kind in runsThatEndTrial) return kind;
    // Remove the rows of the safe writes, so that the snapshot does not contain them.
    if (kind === 'take-snapshot') await this.#awaitBriefly(clientPool.removeSafeWrites());
    await coordinator.acknowledge(lab);
    return null;
  }

  /** Stops the writes, and checks the last ones. */
  async #drainWrites(clientPool: WritingClientPool): Promise<void> {
    clientPool.setWriting(false);
    this.dependencies.onTick();
    await this.#waiter.waitAtMost(neverCancelled, drainTimeoutMs, () => !clientPool.hasPendingWrites);
    // `setWriting` also passes the clients' results to the ledger, so call it again for those last writes.
    clientPool.setWriting(false);
    const removesOldRows = false;
    this.#currentCheck = this.#currentCheck.then(() => clientPool.check(removesOldRows));
    await this.#awaitBriefly(this.#currentCheck);
  }

  /** Waits for `work`, but for `drainTimeoutMs` at most. @throws what `work` throws in that time */
  async #awaitBriefly(work: Promise<void>): Promise<void> {
    let hasEnded = false;
    const end = () => {
      hasEnded = true;
      this.#waiter.notify();
    };
    work.then(end, end);
    const hasEndedInTime = await this.#waiter.waitAtMost(neverCancelled, drainTimeoutMs, () => hasEnded);
    if (hasEndedInTime) await work;
  }

  /** Lets the view be published, and waits for one tick or until the session is stopped. */
  async #tick(): Promise<void> {
    this.dependencies.onTick();
    await this.#waiter.waitAtMost(neverCancelled, tickIntervalMs, () => this.#isStopped);
  }
}
