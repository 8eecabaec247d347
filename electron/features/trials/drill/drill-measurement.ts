import { LabError } from '../../../../shared/errors.ts';
import { countAcknowledgedWrites, type DrillView, type DrillOutcome } from '../../../../shared/model/drill.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { isUnobserved, type Millis } from '../../../../shared/model/observed.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { StepTaskContext } from '../../../core/steps/step.ts';
import type { Cancellable } from '../condition-waiter.ts';
import { wasInterrupted } from '../checks/pauses.ts';
import { findUnmeasuredSince } from '../checks/unobserved.ts';
import { steadyWritesMs, areWritesWorking } from '../checks/writes-work.ts';
import { createUnmeasuredError } from '../clients/channel-watch.ts';
import type { TrialClients } from '../clients/trial-clients.ts';
import type { TrialRows } from '../clients/trial-rows.ts';
import type { SeriesWriter } from '../clients/writer.ts';
import type { DataPathMonitor } from './data-path.ts';
import { addWriteEvents, formatDrillOutcome, formatDrillProgress } from './drill-notes.ts';
import { DrillWrites, toWriteSamples } from './drill-writes.ts';
import { FailoverTracker } from './failover-tracker.ts';
import type { DrillSubject } from './subject.ts';

/** How long writes may take to begin working, before the fault. */
const baselineTimeoutMs = 20_000;
/** If no write fails for this long after the fault, the outcome is `uninterrupted`. */
const calmPeriodMs = 5000;

/** The clients and monitors with which a drill measures. The `watch` functions return a function that unsubscribes. */
export interface DrillInstruments {
  readonly clients: TrialClients;
  /** Prepares and reads back the rows that the clients write to the database. */
  readonly rows: TrialRows;
  /** Subscribes to the lab's views, and reports if the lab is destroyed. */
  readonly watchViews: (onView: (view: LabView) => void, onGone: (error: LabError) => void) => () => void;
  /** Reports when a virtual IP address that clients write to arrives on a node. Null if there is no such address. */
  readonly watchAddressArrivals:
    | ((onArrival: (name: string, node: string, arrivedAt: Millis | null) => void) => () => void)
    | null;
  /** Starts pings between two workloads. Null if the lab has no suitable ones. */
  readonly startPings: ((onChange: () => void) => DataPathMonitor) | null;
}

/**
 * Measures a drill: what the test clients and the lab's observers see around one fault. `DrillRun` calls the methods in
 * this order: `establishBaseline`, `injectFault`, `measure`, `readBack`, `close`.
 * Two kinds of client write. The canary follows the leader, and so measures the downtime. Each *node client* only uses
 * the server on its own node, which exposes writes that an isolated server acknowledges and later loses.
 * The outcome is `recovered` if writes failed and work again, `uninterrupted` if none failed, and `limit` if the lab
 * did not settle in time.
 */
export class DrillMeasurement {
  /** The reason why the clients' rows could not be removed, or null. */
  cleanupError: string | null = null;
  /** When the broken node was repaired. */
  repairedAt: Millis | null = null;
  readonly #canary: SeriesWriter;
  readonly #writes: DrillWrites;
  readonly #failover: FailoverTracker;
  readonly #unsubscribers: (() => void)[] = [];
  #faultAt: Millis | null = null;
  #outcome: DrillOutcome | null = null;
  #unsettled: string | null = null;
  #stoppedAt: Millis | null = null;
  #outcomeAt: Millis = Infinity;
  /** When sleep or a silent channel began, if that has cut the measurement short. */
  #unmeasuredSince: Millis | null = null;
  /** The nodes whose replicas are unobserved in the latest view. */
  #unobservedNodes: readonly string[] = [];
  #pings: DataPathMonitor | null = null;

  constructor(
    private readonly subject: DrillSubject,
    private readonly instruments: DrillInstruments,
  ) {
    this.#failover = new FailoverTracker(subject);
    this.#canary = instruments.clients.addWriter(subject.writerNode, this.#failover.onServerEvent);
    this.#writes = new DrillWrites(this.#canary, instruments.clients);
  }

  /** Whether the injection of the fault has begun. */
  get hasInjectedFault(): boolean {
    return this.#faultAt !== null;
  }

  /**
   * Returns the drill as measured so far, in the form that `quorate drill --json` prints. There, `laps` are the events
   * of the timeline, `path` has the results of the pings, and `left` reports rows that could not be removed.
   */
  view(): DrillView {
    const { lab, recipe, database, clientRoute, target, wasLeader, writerNode, parameters, getRepairCommands } =
      this.subject;
    const { readStates } = this.#canary;
    const cutAt = this.#unmeasuredSince;
    const history = cutAt === null ? this.#canary.history : this.#canary.history.copyUntil(cutAt);
    const { eventRecorder } = this.#failover;
    const faultAt = this.#faultAt;

    const timelineOrigin = faultAt ?? history.writes[0]?.sentAt ?? 0;
    const leftoverRowsMessage =
      this.cleanupError && `The canary's rows are still in ${database.title}: ${this.cleanupError}`;
    const pingResults = cutAt === null ? (this.#pings?.view(faultAt) ?? null) : null;
    const cutAfterMs = (cutAt ?? Infinity) - (faultAt ?? 0);
    const events = eventRecorder?.sortedEvents.filter(({ ms }) => ms <= cutAfterMs);
    return {
      lab,
      recipe,
      ...(clientRoute === undefined ? {} : { way: clientRoute }),
      fault: parameters.fault,
      target: { asked: parameters.target, node: target, led: wasLeader },
      database: database.title,
      at: faultAt,
      outcome: this.#outcome,
      ...(this.#outcome === 'limit' && this.#unsettled !== null && { unsettled: this.#unsettled }),
      ...(this.#stoppedAt === null ? {} : { stoppedAt: this.#stoppedAt }),
      laps: events === undefined ? [] : addWriteEvents(events, history, faultAt ?? 0),
      ...this.#writes.getCounts(faultAt, history),
      reads: cutAt === null ? readStates : [],
      canary: { from: writerNode, every: history.pace, ticks: toWriteSamples(history, timelineOrigin) },
      path: pingResults,
      left: leftoverRowsMessage,
      restored: this.repairedAt !== null,
      ...(this.repairedAt === null ? {} : { restoredAt: this.repairedAt }),
      remedy: getRepairCommands?.() ?? [],
      ...(this.subject.timers && { timers: this.subject.timers }),
    };
  }

  /** Starts the clients and monitors, and waits until writes work. @throws LabError 'step/timeout' | 'lab/busy' */
  async establishBaseline(task: StepTaskContext): Promise<void> {
    const { clients, rows, watchViews, watchAddressArrivals, startPings } = this.instruments;
    const { waiter } = clients;
    const { history } = this.#canary;
    const onView = (view: LabView) => {
      this.#failover.setLatestView(view);
      this.#canary.channel.followNode(view.nodes.find(({ name }) => name === this.#canary.node));
      const replicas = view.databases.find(({ id }) => id === this.subject.database.id)?.replicas ?? [];
      this.#unobservedNodes = replicas.filter(isUnobserved).map(({ node }) => node);
      if (this.#outcome === null) this.#failover.recordViewEvents();
      waiter.notify();
    };
    this.#unsubscribers.push(watchViews(onView, (error) => waiter.abortAll(error)));
    if (watchAddressArrivals !== null)
      this.#unsubscribers.push(
        watchAddressArrivals((name, node, arrivedAt) =>
          this.#failover.eventRecorder?.recordAddressArrival(`${name} is on ${node}`, arrivedAt ?? Date.now()),
        ),
      );
    this.#canary.open();
    this.#pings = startPings?.(() => waiter.notify()) ?? null;
    await rows.prepareForWrites(task).catch((error: unknown) => {
      if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
      if (this.#canary.channel.isSilent) throw createUnmeasuredError('the writes', this.#canary.node);
      throw new LabError(error.code, `The canary could not start: ${error.message}`, { cause: error });
    });
    this.#canary.startWriting();
    for (const client of clients.nodeClients) client.start({ withReads: false });
    await this.#waitForWrites(task, () => {
      task.note(`${history.listAcknowledged().length} writes acknowledged`);
      return this.#failover.hasView && areWritesWorking(history, /* since */ 0, Date.now());
    });
    // Another trial may have begun at the same time as this one. Its rows would give it away.
    await rows.assertNoOtherTrial(task);
  }

  /**
   * Injects the fault right after an acknowledged write, so that the interruption is measured from a recent success.
   * @throws LabError
   */
  async injectFault(task: StepTaskContext, inject: () => Promise<unknown>): Promise<void> {
    const requestedAt = Date.now();
    await this.#waitForWrites(task, () => this.#canary.history.listAcknowledged(requestedAt).length > 0);
    const faultAt = Date.now();
    this.#faultAt = faultAt;
    const eventRecorder = this.#failover.startRecording(faultAt, this.#canary.receivesLeaderEvents);
    const injecting = inject();
    task.notifyChange();
    await injecting;
    eventRecorder.add('broken', this.subject.faultEventText, Date.now());
    // Write at once. The next regular write can be 200 ms away, and a fast promotion could be over by then, which would
    // hide the interruption.
    this.#canary.writeNow();
    task.notifyChange();
  }

  /** Records the start of a manual promotion. Call it before the first of its commands. */
  onPromotionStarted(): void {
    this.#failover.eventRecorder?.add('promote', 'The drill starts the promotion', Date.now());
  }

  /**
   * Call it after each command of the promotion. That command may have made writes work again, so the canary writes at
   * once, unless a write has already succeeded since the fault.
   */
  onPromotionCommandEnded(): void {
    const justAfterFaultAt = (this.#faultAt ?? 0) + 1;
    const hasWrittenSinceFault = this.#canary.history.listAcknowledged(justAfterFaultAt).length > 0;
    if (!hasWrittenSinceFault) this.#canary.writeNow();
  }

  /**
   * Waits until the lab has settled, and sets the outcome. A timeout is not an error, but the outcome `limit`. The lab
   * has settled once all of these hold:
   * - Writes work.
   * - The failover is complete: the roles are stable, and traffic has left the broken node.
   * - Writes were interrupted, or `calmPeriodMs` has passed without an interruption.
   * @throws LabError 'step/timeout' if the outcome would rest on what was not observed
   */
  async measure(task: StepTaskContext): Promise<void> {
    const faultAt = this.#faultAt ?? 0;
    const { history } = this.#canary;
    const { limit: timeoutSeconds } = this.subject.parameters;
    const describeUnsettled = () => this.#failover.describeUnsettled(this.#pings?.view(faultAt) ?? null);
    const hasSettledInTime = await this.instruments.clients.waiter.waitAtMost(
      task,
      faultAt + timeoutSeconds * 1000 - Date.now(),
      () => {
        const now = Date.now();
        const doWritesWork = areWritesWorking(history, faultAt, now);
        const incompleteFailoverReason = describeUnsettled();
        const { isSilent } = this.#canary.channel;
        task.note(
          isSilent
            ? `Waiting to hear from ${this.#canary.node}`
            : formatDrillProgress(now - faultAt, doWritesWork, incompleteFailoverReason),
        );
        // A write that hangs can still fail, so it rules out the outcome `uninterrupted` for now.
        const isCalm =
          now - faultAt >= calmPeriodMs && history.pendingWrites.every(({ sentAt }) => now - sentAt < steadyWritesMs);
        return doWritesWork && incompleteFailoverReason === null && (isCalm || wasInterrupted(history, faultAt));
      },
    );
    this.#assertMeasured(faultAt, hasSettledInTime);
    if (hasSettledInTime) this.#outcome = wasInterrupted(history, faultAt) ? 'recovered' : 'uninterrupted';
    else this.#outcome = 'limit';
    this.#outcomeAt = Date.now();
    this.#unsettled = areWritesWorking(history, faultAt, this.#outcomeAt) ? describeUnsettled() : null;
    this.#pings?.close();
    task.note(formatDrillOutcome(this.#outcome, history, faultAt, timeoutSeconds, describeUnsettled()));
  }

  /**
   * Stops the clients, and checks whether each acknowledged write still exists. If no server responds, the writes stay
   * unchecked, which is not an error.
   */
  async readBack(task: StepTaskContext): Promise<void> {
    const readResult = await this.instruments.rows.stopClientsAndRead(task);
    if ('failureReason' in readResult) return task.note(`Writes not checked: ${readResult.failureReason}`);
    this.#writes.recordLostWrites(readResult.rowsBySeries, this.#faultAt ?? Date.now());
    const counts = this.#writes.getCounts(this.#faultAt);
    task.note(`all clients: ${countAcknowledgedWrites(counts)} acknowledged, ${counts.writes.lost?.length} lost`);
  }

  /**
   * Records the end time of a drill that is cancelled or fails after the fault, and therefore has no outcome.
   * @param sleptAt when the computer fell asleep, if it did. Whatever was measured after that is discarded
   */
  stopClock(sleptAt?: Millis): void {
    if (sleptAt !== undefined && sleptAt < this.#outcomeAt) this.#discardSince(sleptAt);
    if (this.#faultAt !== null && this.#outcome === null) this.#stoppedAt ??= Date.now();
  }

  /** Stops all monitors. */
  close(): void {
    for (const stop of this.#unsubscribers.splice(0)) stop();
    this.#pings?.close();
  }

  #assertMeasured(faultAt: Millis, hasSettled: boolean): void {
    const now = Date.now();
    const silentSince = findUnmeasuredSince(this.#canary, { from: faultAt, to: now });
    if (silentSince !== null) {
      this.#discardSince(silentSince);
      throw createUnmeasuredError('the downtime', this.#canary.node);
    }
    // If writes work, only the roles have kept the lab from settling.
    if (!hasSettled && this.#unobservedNodes.length > 0 && areWritesWorking(this.#canary.history, faultAt, now))
      throw createUnmeasuredError('the failover', formatList(this.#unobservedNodes));
  }

  #discardSince(at: Millis): void {
    this.#unmeasuredSince = at;
    this.#outcome = null;
    if (this.#faultAt !== null) this.#stoppedAt = Math.max(at, this.#faultAt);
  }

  #waitForWrites(task: Cancellable, isMet: () => boolean): Promise<void> {
    const { clients } = this.instruments;
    const { channel, history, node } = this.#canary;
    const unmet = () =>
      channel.hasDisturbed({ sentAt: Date.now() - steadyWritesMs, endedAt: null })
        ? createUnmeasuredError('the writes', node).message
        : `The canary's writes do not succeed: ${history.lastError ?? 'no response'}`;
    return clients.waiter.waitUntil(task, clients.scaleTimeout(baselineTimeoutMs), unmet, isMet);
  }
}
