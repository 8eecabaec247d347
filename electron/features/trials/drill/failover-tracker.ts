import { LabError } from '../../../../shared/errors.ts';
import type { PathView } from '../../../../shared/model/drill.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WriterOptions } from '../clients/writer.ts';
import { isDataPathInterrupted } from './data-path.ts';
import { LapRecorder } from './lap-recorder.ts';
import { describeInstability } from '../checks/stable.ts';
import type { DrillSubject } from './subject.ts';

/**
 * Tracks a lab's failover during a drill: it records the events after the fault, and reports what has not stabilised
 * yet.
 */
export class FailoverTracker {
  #latestView: LabView | null = null;
  /** The events on the drill's timeline (laps). Null before the fault. */
  laps: LapRecorder | null = null;

  constructor(private readonly subject: DrillSubject) {}

  get isObserved(): boolean {
    return this.#latestView !== null;
  }

  observe(view: LabView): void {
    this.#latestView = view;
  }

  /**
   * Starts recording events. Call it right before the fault.
   * @param isToldOfLeaders whether {@link onServer} is notified of each new leader
   */
  begin(at: Millis, isToldOfLeaders: boolean): LapRecorder {
    if (this.#latestView === null) throw new LabError('internal', 'The lab was not observed before the fault.');
    const { database, failoverResources } = this.subject;
    this.laps = new LapRecorder(at, database.id, this.#ignoredNode(), this.#latestView, {
      failoverResources,
      isToldOfLeaders,
    });
    return this.laps;
  }

  /**
   * Records the server events that the connections of the canary (the drill's writing client) report. `closed`: a
   * connection ended. `wrote`: a standalone server accepted a write. `leads`: a cluster has a new leader.
   */
  readonly onServer: WriterOptions['onServer'] = (event, { node, address }, at) => {
    const { target, parameters } = this.subject;
    if (event === 'closed') {
      if (node === null || node === target) this.laps?.add('closed', `Connection to ${node ?? address} closed`, at);
    } else if (event === 'wrote') {
      // A server that accepts a write is active, even if no observer has seen that yet.
      if (node !== null && node !== target) this.laps?.recordLeader(node, at, /* mayBeOldLeader */ false);
    } else if (node !== null) {
      // A server whose process was killed restarts, and can be elected again.
      const mayBeOldLeader = parameters.fault === 'process';
      this.laps?.recordLeader(node, at, mayBeOldLeader);
    }
  };

  /** Records the events that the latest view shows. */
  record(): void {
    const [laps, view] = [this.laps, this.#latestView];
    if (laps === null || view === null) return;
    const node = view.nodes.find(({ name }) => name === this.subject.target);
    if (node?.state !== 'running' || node.cut) laps.add('broken', this.subject.eventText, view.at);
    laps.observe(view);
  }

  /**
   * Returns why the failover is not complete: the roles are not stable, or traffic has not left the broken node. Null
   * once it is complete.
   */
  describeUnsettled(path: PathView | null): string | null {
    return this.#checkStability(this.#ignoredNode()) ?? this.#describePendingMove(path);
  }

  /** Returns why the roles are not stable, or null. Also records the time since which they have been stable. */
  #checkStability(ignored: string | null): string | null {
    const view = this.#latestView;
    if (view === null) return 'The state of the lab is unknown.';
    const reason = describeInstability(view, this.subject.database.id, ignored);
    if (reason !== null) this.laps?.drop('settled');
    else this.laps?.addAfterFault('settled', 'Cluster stable', view.at);
    return reason;
  }

  /** Returns what has yet to move off the broken node, such as a gateway, or that pings still fail. Null if neither. */
  #describePendingMove(path: PathView | null): string | null {
    const { failoverResources, target } = this.subject;
    const view = this.#latestView;
    const [firstMove] = failoverResources;
    if (firstMove === undefined || view === null) return null;
    const pendingMove = failoverResources.find(({ findHost }) => findHost(view) === null || findHost(view) === target);
    if (pendingMove !== undefined) return `The ${pendingMove.kind} ${pendingMove.name} has not moved yet.`;
    return isDataPathInterrupted(path) ? `Pings through the ${firstMove.kind} fail.` : null;
  }

  /** Returns the broken node, whose view of the roles does not count. Null if a supervisor restarts its server. */
  #ignoredNode(): string | null {
    const { remedy, target } = this.subject;
    return remedy === null ? null : target;
  }
}
