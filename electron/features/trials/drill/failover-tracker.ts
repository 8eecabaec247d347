import { LabError } from '../../../../shared/errors.ts';
import type { PathView } from '../../../../shared/model/drill.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WriterOptions } from '../clients/writer.ts';
import { isDataPathInterrupted } from './data-path.ts';
import { DrillEventRecorder } from './event-recorder.ts';
import { describeInstability } from '../checks/stable.ts';
import type { DrillSubject } from './subject.ts';

/**
 * Tracks a lab's failover during a drill: it records the events after the fault, and reports what has not stabilised
 * yet. The events come from the lab's views, and from the canary's connections.
 * The `subject` holds the fixed facts of the drill. Its `target` is the node that is broken, and its
 * `failoverResources` are what has to move off that node before traffic flows again, such as a gateway.
 */
export class FailoverTracker {
  #latestView: LabView | null = null;
  /** Records the events on the drill's timeline. Null before the fault. */
  eventRecorder: DrillEventRecorder | null = null;

  constructor(private readonly subject: DrillSubject) {}

  get hasView(): boolean {
    return this.#latestView !== null;
  }

  setLatestView(view: LabView): void {
    this.#latestView = view;
  }

  /**
   * Starts recording events. Call it right before the fault.
   * @param receivesLeaderEvents whether {@link onServerEvent} is notified of each new leader
   */
  startRecording(at: Millis, receivesLeaderEvents: boolean): DrillEventRecorder {
    if (this.#latestView === null) throw new LabError('internal', 'The lab was not observed before the fault.');
    const { database, failoverResources } = this.subject;
    this.eventRecorder = new DrillEventRecorder(at, database.id, this.#getIgnoredNode(), this.#latestView, {
      failoverResources,
      clientReportsLeaders: receivesLeaderEvents,
    });
    return this.eventRecorder;
  }

  /**
   * Records what the canary's connections report about a server: `closed` (the connection ended), `wrote` (a standalone
   * server accepted a write) or `leads` (it is a cluster's new leader).
   */
  readonly onServerEvent: WriterOptions['onServerEvent'] = (event, { node, address }, at) => {
    const { target, parameters } = this.subject;
    if (event === 'closed') {
      // An address without a node moves between nodes, so it may have been on the broken one.
      const mayBeBrokenNode = node === null || node === target;
      if (mayBeBrokenNode) this.eventRecorder?.add('closed', `Connection to ${node ?? address} closed`, at);
    } else if (event === 'wrote') {
      // A server that accepts a write is active, even if no observer has seen that yet.
      if (node !== null && node !== target) this.eventRecorder?.recordLeader(node, at, /* mayBeOldLeader */ false);
    } else if (node !== null) {
      // A server whose process was killed restarts, and can be elected again.
      const mayBeOldLeader = parameters.fault === 'process';
      this.eventRecorder?.recordLeader(node, at, mayBeOldLeader);
    }
  };

  /** Records the events that the latest view shows. */
  recordViewEvents(): void {
    const [eventRecorder, view] = [this.eventRecorder, this.#latestView];
    if (eventRecorder === null || view === null) return;
    const node = view.nodes.find(({ name }) => name === this.subject.target);
    const isFaultVisible = node?.state !== 'running' || node.cut;
    if (isFaultVisible) eventRecorder.add('broken', this.subject.faultEventText, view.at);
    eventRecorder.recordViewChanges(view);
    eventRecorder.recordOtherChanges(view, this.subject.target);
  }

  /**
   * Returns why the failover is not complete: the roles are not stable, or traffic has not left the broken node. Null
   * once it is complete.
   */
  describeUnsettled(pingResults: PathView | null): string | null {
    return this.#checkStability(this.#getIgnoredNode()) ?? this.#describePendingMove(pingResults);
  }

  /**
   * Returns why the roles are not stable, or null. Also adds the event `settled` to the timeline once they are, and
   * drops it if they change again.
   */
  #checkStability(ignoredNode: string | null): string | null {
    const view = this.#latestView;
    if (view === null) return 'The state of the lab is unknown.';
    const reason = describeInstability(view, this.subject.database.id, ignoredNode);
    if (reason !== null) this.eventRecorder?.remove('settled');
    else this.eventRecorder?.addAfterFault('settled', 'Cluster stable', view.at);
    return reason;
  }

  /** Returns what has yet to move off the broken node, such as a gateway, or that pings still fail. Null if neither. */
  #describePendingMove(pingResults: PathView | null): string | null {
    const { failoverResources, target } = this.subject;
    const view = this.#latestView;
    const [firstResource] = failoverResources;
    if (firstResource === undefined || view === null) return null;
    const unmovedResource = failoverResources.find(
      ({ findOwnerNode }) => findOwnerNode(view) === null || findOwnerNode(view) === target,
    );
    if (unmovedResource !== undefined) return `The ${unmovedResource.kind} ${unmovedResource.name} has not moved yet.`;
    return isDataPathInterrupted(pingResults) ? `Pings through the ${firstResource.kind} fail.` : null;
  }

  /**
   * Returns the node whose idea of the roles does not count: the broken one, since it stays down until it is repaired.
   * Null if there are no repair commands, because a supervisor restarts its server, which then takes part again.
   */
  #getIgnoredNode(): string | null {
    const { getRepairCommands, target } = this.subject;
    const needsRepair = getRepairCommands !== null;
    return needsRepair ? target : null;
  }
}
