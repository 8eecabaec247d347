import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { WritingState, WritingView, WritingWait } from '../../../../shared/model/writing.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { ConditionWaiter, neverCancelled, catchFailureMessage } from '../condition-waiter.ts';
import { createTrialClients } from '../clients/trial-clients.ts';
import { createTrialRecord } from '../open-trials.ts';
import { subscribeToLabViews, readTrialLab, findWrittenDatabase, type TrialLab } from '../trial-lab.ts';
import { Trial } from '../trial.ts';
import { WriteLedger } from './write-ledger.ts';
import { runBackgroundTrial } from './leftover-rows.ts';
import type { WritingCoordinator } from './writing-coordinator.ts';
import { WritingClientPool } from './writing-client-pool.ts';

/**
 * `tick`: the interval between two polls of the lab. `settle`: the timeout for the last writes before a pause, and also
 * the timeout for checking those writes.
 */
const durationsMs = { tick: 250, settle: 4000 } as const;

/**
 * The kinds of run for which the trial has to end, each with the reason shown meanwhile. A new trial begins afterwards,
 * and continues the counts.
 */
const runsThatEndTrial: Readonly<Record<string, WritingWait>> = {
  drill: 'trial',
  experiment: 'trial',
  prove: 'trial',
  'restore-snapshot': 'snapshot',
  'load-data': 'change',
  destroy: 'change',
};

export interface WritingSessionDependencies {
  readonly deps: RunsDeps;
  readonly lab: string;
  readonly coordinator: WritingCoordinator;
  /** Whether a run of any process holds the lab's lock. */
  readonly isChanging: () => Promise<boolean>;
  /** The maximum number of writes that the ledger tracks. */
  readonly maxTrackedWrites: number;
  /** Called several times a second, so that the view can be published. */
  readonly onTick: () => void;
}

/**
 * One session of Keep writing in a lab, from switching it on until it ends. Clients write continuously while the user
 * breaks the lab. The write ledger counts their writes, and a background check finds those that are lost or at risk (a
 * failover could lose them).
 *
 * Before a run changes the lab, it announces itself through the coordinator, and the session acknowledges that once it
 * is ready. Depending on the kind of run, the session continues, pauses or ends its current trial. The session
 * therefore consists of one or more trials, which share the counts.
 */
export class WritingSession {
  readonly #startedAt = Date.now();
  readonly #ledger: WriteLedger;
  readonly #changes = new ConditionWaiter(durationsMs.tick);
  #writers: WritingClientPool | null = null;
  #id: string | null = null;
  /**
   * Why the writes are paused, or null. `copies` means that the ledger is full, so the writes wait until the replicas
   * have caught up.
   */
  #waitsFor: WritingWait | null = null;
  /**
   * Whether a run is changing the lab. No rows are removed then, because that could disturb the run's comparison of
   * replicas.
   */
  #isRunInProgress = false;
  #isStopped = false;
  #checking: Promise<void> = Promise.resolve();
  /** The at-risk counts at the end of the last trial, which the view shows once the session has ended. */
  #lastRisks: Pick<WritingView, 'atRisk' | 'risks'> = { atRisk: null, risks: [] };
  #end: { readonly at: number; readonly problem: string | null } | null = null;

  constructor(private readonly parts: WritingSessionDependencies) {
    this.#ledger = new WriteLedger(parts.maxTrackedWrites);
  }

  /** The session's id, which is part of each of its rows. Null until it has begun to write. */
  get id(): string | null {
    return this.#id;
  }

  view(): WritingView {
    const { total, pauses, unchecked, spans, risks, tracked } = this.#ledger;
    // `tracked` holds the writes that can still be lost, and `unchecked` counts those that were dropped without a
    // check. `isCountFresh` says, for the counts of lost and at-risk writes, whether a recent check backs that count.
    const isAllChecked = tracked.length === 0 && total.acknowledged > unchecked;
    const isCountFresh = this.#writers?.freshCounts ?? { lost: false, atRisk: false };
    const atRisk = risks.reduce((sum, { count }) => sum + count, 0);
    const state = this.#state();
    // While the session waits, nothing is written, so the last check is still valid. `isListed` means that this check
    // found the write's row.
    const wasChecked = state === 'waiting' && tracked.length > 0 && tracked.every(({ isListed }) => isListed);
    return {
      state,
      waitsFor: state === 'waiting' ? this.#waitsFor : null,
      startedAt: this.#startedAt,
      endedAt: this.#end?.at ?? null,
      ...total,
      // A count of 0 is only shown if a check backs it.
      lost: total.lost > 0 || isCountFresh.lost || isAllChecked || wasChecked ? total.lost : null,
      ...(state === 'ended' ? this.#lastRisks : { atRisk: isCountFresh.atRisk || atRisk > 0 ? atRisk : null, risks }),
      unchecked,
      clients: this.#writers?.clients(isCountFresh) ?? [],
      pause: pauses.last,
      longestPause: pauses.longest,
      spans,
      problem: this.#end?.problem ?? null,
    };
  }

  /** Runs the session until it is stopped or fails. A failure is not thrown, but reported in the view. */
  async run(): Promise<void> {
    const { deps, lab, isChanging } = this.parts;
    let problem: string | null = null;
    try {
      while (!this.#isStopped) {
        if (!(await isChanging())) problem = await this.#runTrial(await readTrialLab(deps, lab));
        else {
          this.#waitsFor ??= 'change';
          await this.#tick();
        }
      }
    } catch (error) {
      const { code, message } = toWireError(error);
      problem = code === 'input/unknown' ? `${lab} was destroyed.` : message;
    }
    this.#end = { at: Date.now(), problem };
  }

  stop(): void {
    this.#isStopped = true;
    this.#changes.notify();
  }

  #state(): WritingState {
    const { acknowledged, failed } = this.#ledger.total;
    if (this.#end !== null) return 'ended';
    if (this.#isStopped) return 'stopping';
    if (this.#waitsFor !== null) return 'waiting';
    const hasNoResultYet = acknowledged + failed === 0 && this.#ledger.pauses.last === null;
    return hasNoResultYet ? 'starting' : 'writing';
  }

  /**
   * Runs one trial, until the session stops or a run needs the lab.
   * @returns why test rows remain in the database afterwards, or null
   */
  async #runTrial(lab: TrialLab): Promise<string | null> {
    const { deps, coordinator, isChanging, lab: name } = this.parts;
    const record = createTrialRecord('writing', lab.found);
    // Reuse the id of an earlier session that left rows, so that they are removed along with this session's.
    // `coordinator.open` holds the records of sessions that are running or have left rows.
    const earlierSession = await coordinator.open.find(name, () => Promise.resolve(lab.found));
    this.#id ??= earlierSession?.isRunning === false ? earlierSession.record.id : record.id;
    const trial = new Trial(deps, lab, { ...record, id: this.#id }, coordinator.open);
    let interruptingRun: string | null = null;
    return runBackgroundTrial(trial, {
      schedule: async () => {
        await coordinator.acknowledge(name);
        // Check the lock again, because a run that began before the record was stored has not announced itself.
        if (!(await isChanging())) interruptingRun = await this.#write(trial);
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
  async #write(trial: Trial): Promise<string | null> {
    const { deps, lab, name, record } = trial;
    const latest: { view: LabView | null } = { view: lab.view };
    const stopViews = subscribeToLabViews(
      deps,
      name,
      (view) => (latest.view = view),
      () => (latest.view = null),
    );
    const createClients = async (view: LabView) => {
      const found = await deps.labs.find(name);
      // `nodes` is empty, because the pool decides later on which nodes the clients run.
      return createTrialClients(deps.engine, { ...lab, found, view }, { id: record.id, nodes: [] });
    };
    const writers = new WritingClientPool(this.#ledger, createClients, lab.canary.linkWeight);
    this.#writers = writers;
    const isOriginalContainer = ({ id }: { readonly id: string }) => record.containers?.includes(id) === true;
    // The checks run in the background, one at a time. `dueAt` is infinite while one is running. `failures` collects
    // their unexpected errors, which the loop then throws.
    const checks = { dueAt: 0, failures: [] as unknown[] };
    this.#waitsFor = null;
    this.#isRunInProgress = false;
    // If none of the trial's original containers is left, the lab was destroyed or replaced.
    const isSameLab = () => latest.view?.nodes.some(isOriginalContainer) === true;
    try {
      for (; !this.#isStopped && isSameLab(); await this.#tick()) {
        if (checks.failures.length > 0) throw checks.failures[0];
        const runKind = await this.#yieldToRuns(writers);
        if (runKind !== null) return runKind;
        const { view } = latest;
        const database = view === null ? undefined : findWrittenDatabase(lab, view);
        // Pause the clients, without moving them, while the database is not in the view or a snapshot has paused the
        // nodes. Otherwise `follow` moves them to the nodes that the view calls for; its last argument says whether
        // they write.
        if (view === null || database === undefined || view.saving !== undefined) writers.setWriting(false);
        else await catchFailureMessage(writers.follow(view, database, this.#waitsFor === null));
        const isWaitingForRun = this.#waitsFor !== null && this.#waitsFor !== 'copies';
        if (Date.now() < checks.dueAt || isWaitingForRun) continue;
        checks.dueAt = Infinity;
        // The argument says whether the check may also remove old rows.
        this.#checking = writers.check(!this.#isRunInProgress).then(
          () => {
            checks.dueAt = Date.now() + writers.checkIntervalMs;
          },
          (error: unknown) => {
            // A `LabError` only means that the lab is broken, so check again at once.
            if (error instanceof LabError) checks.dueAt = 0;
            else checks.failures.push(error);
          },
        );
      }
      if (this.#isStopped) await this.#settle(writers);
      return null;
    } finally {
      stopViews();
      const { atRisk, risks } = this.view();
      this.#lastRisks = { atRisk, risks };
      const writersClosed = writers.close();
      this.#ledger.close();
      this.#writers = null;
      if (!this.#isStopped) this.#ledger.pauses.interrupt();
      await writersClosed;
    }
  }

  /**
   * Pauses the writes if a run that has announced itself needs that, and resumes them after its end.
   * @returns the run's kind if the trial has to end for it
   */
  async #yieldToRuns(writers: WritingClientPool): Promise<string | null> {
    const { coordinator, lab, isChanging } = this.parts;
    const kind = await coordinator.readAnnouncement(lab);
    if (kind === null) {
      // No new run. Once the previous run has ended, resume the writes, unless the ledger is full.
      if (this.#isRunInProgress) this.#isRunInProgress = await isChanging();
      if (!this.#isRunInProgress || this.#waitsFor === 'copies') this.#waitsFor = this.#ledger.isFull ? 'copies' : null;
      return null;
    }
    // In a split brain, pause for any run: a replica that keeps accepting writes can never be compared with the other
    // primary.
    const splitWaitReason = writers.isSplit ? 'change' : null;
    const waitReasonWithinTrial = kind === 'take-snapshot' ? 'snapshot' : splitWaitReason;
    this.#waitsFor = runsThatEndTrial[kind] ?? waitReasonWithinTrial;
    this.#isRunInProgress = true;
    if (this.#waitsFor !== null) await this.#settle(writers);
    if (kind in runsThatEndTrial) return kind;
    // `pauses` measures the periods in which no write succeeds. Discard an ongoing one, since its end would not be
    // seen.
    if (this.#waitsFor !== null) this.#ledger.pauses.interrupt();
    // Remove the rows of the safe writes, so that the snapshot does not contain them.
    if (kind === 'take-snapshot') await this.#awaitBriefly(writers.clear());
    await coordinator.acknowledge(lab);
    return null;
  }

  /** Stops the writes, and checks the last ones. */
  async #settle(writers: WritingClientPool): Promise<void> {
    writers.setWriting(false);
    this.parts.onTick();
    await this.#changes.waitAtMost(neverCancelled, durationsMs.settle, () => !writers.hasPendingWrites);
    // `setWriting` also passes the clients' results to the ledger, so call it again for those last writes.
    writers.setWriting(false);
    const removesOldRows = false;
    this.#checking = this.#checking.then(() => writers.check(removesOldRows));
    await this.#awaitBriefly(this.#checking);
  }

  /** Waits for `work`, but at most for the `settle` time. @throws what `work` throws in that time */
  async #awaitBriefly(work: Promise<void>): Promise<void> {
    let hasEnded = false;
    const end = () => {
      hasEnded = true;
      this.#changes.notify();
    };
    work.then(end, end);
    if (await this.#changes.waitAtMost(neverCancelled, durationsMs.settle, () => hasEnded)) await work;
  }

  /** Lets the view be published, and waits for one tick or until the session is stopped. */
  async #tick(): Promise<void> {
    this.parts.onTick();
    await this.#changes.waitAtMost(neverCancelled, durationsMs.tick, () => this.#isStopped);
  }
}
