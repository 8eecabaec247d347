import { LabError, type WireError } from '../../../shared/errors.ts';
import { hasElections } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { createTrialClients, TrialSockets, type TrialClients } from './clients/trial-clients.ts';
import { TrialRows } from './clients/trial-rows.ts';
import { createEngineFaultTarget } from './faults/engine-fault-target.ts';
import { TrialFaults } from './faults/trial-faults.ts';
import { FaultTimeline } from './faults/fault-timeline.ts';
import type { OpenTrials, TrialRecord } from './open-trials.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import { findWrittenDatabase, type TrialLab } from './trial-lab.ts';
import { neverCancelled, catchFailureMessage, type Cancellable } from './condition-waiter.ts';

/** A failure during the rollback that follows a trial. It leaves the lab different from before. */
export interface RollbackFailure {
  /** A summary for users, e.g. `Not all faults were ended`. */
  readonly summary: string;
  readonly error: WireError;
  /** Set if only the removal of the clients' rows failed. */
  readonly isOnlyRowRemoval?: true;
}

/**
 * The state of one trial (a drill, experiment or proof) in a user's lab: its test clients, their rows, its faults, and
 * the record from which the lab can be rolled back. Constructing it does not change the lab. `runTrial` drives it
 * through `begin`, `stopClients`, `removeRows`, `finishRollbackRecord` and `close`.
 */
export class Trial {
  readonly name: string;
  readonly sockets: TrialSockets;
  readonly clients: TrialClients;
  readonly rows: TrialRows;
  readonly timeline = new FaultTimeline();
  readonly faults: TrialFaults;
  /** What the rollback has failed to undo. */
  readonly rollbackFailures: RollbackFailure[] = [];
  /** Whether the lab is rolled back. False while `quorate finish` would have something to clean up. */
  isRolledBack = true;

  constructor(
    readonly deps: RunsDeps,
    readonly lab: TrialLab,
    public record: TrialRecord,
    /** The store of the records of unfinished trials. */
    readonly openTrials: OpenTrials,
  ) {
    this.name = lab.request.name;
    this.sockets = new TrialSockets(deps.engine, lab);
    this.clients = createTrialClients(deps.engine, lab, { id: record.id, nodes: record.clients }, this.sockets);
    this.rows = new TrialRows(this.clients);
    this.faults = new TrialFaults(createEngineFaultTarget(deps, this.name, this.timeline), this);
  }

  /**
   * Stores the trial's record.
   * @throws LabError 'lab/busy'
   */
  async storeRollbackRecord(): Promise<void> {
    await this.openTrials.begin(this.name, this.lab.resources, this.record);
    this.isRolledBack = false;
  }

  /**
   * Stops the clients, and waits for their pending writes.
   * @returns whether the lab still exists
   */
  async stopClients(): Promise<boolean> {
    this.clients.stop();
    if (await this.#isLabGone()) return false;
    await catchFailureMessage(this.clients.stopAndAwaitPendingWrites(neverCancelled));
    return true;
  }

  async removeRows(task: Cancellable): Promise<void> {
    const failure = await this.rows.remove(task);
    if (failure !== null) throw new LabError('source/silent', failure);
  }

  /**
   * Removes the record after a complete rollback. Otherwise marks it as owned by no process, so that `quorate finish`
   * completes the rollback.
   */
  finishRollbackRecord(isRolledBack: boolean): Promise<void> {
    this.isRolledBack = isRolledBack;
    return isRolledBack
      ? this.openTrials.removeRecord(this.name, this.record.id)
      : this.updateRecord({ process: null });
  }

  close(): void {
    this.clients.close();
  }

  /** Updates the stored record. Call it before making the change that it describes. @throws Error of the file system */
  async updateRecord(change: Partial<TrialRecord>): Promise<void> {
    this.record = { ...this.record, ...change };
    await this.openTrials.write(this.name, this.record);
  }

  /**
   * Adds new containers to the record and redirects the sockets to them. Call it after an action that may have
   * recreated nodes.
   */
  async trackReplacedContainers(): Promise<void> {
    const knownIds = this.record.containers ?? [];
    const addedNodes = (await this.deps.labs.requireResources(this.name)).nodes.filter(
      ({ id }) => !knownIds.includes(id),
    );
    for (const { node, id } of addedNodes) this.sockets.replacedContainerIds.set(node, id);
    if (addedNodes.length > 0)
      await this.updateRecord({ containers: [...knownIds, ...addedNodes.map(({ id }) => id)] });
  }

  /**
   * Whether a node has a client that always connects to the server on that node. Other clients discover their server,
   * so they can reach either side of a split brain.
   */
  hasClientOfOwnServer(node: string): boolean {
    const { clients: clientNodes } = this.record;
    if (!clientNodes.includes(node)) return false;
    // An endpoint names the node of its server, unless that server is not fixed.
    const endpoint = this.clients.dependencies.createClient(node).localEndpoint;
    const discoversServer = endpoint?.node === null;
    return !discoversServer;
  }

  /** Returns the nodes that lead: more than one only in a split brain, and none in a leaderless database. */
  listLeaders(view: LabView): readonly string[] {
    const database = findWrittenDatabase(this.lab, view);
    if (database === undefined) return [];
    const { leader, leaders } = getQuorum(database);
    if (!hasElections(database)) return leaders;
    // In a database with elections, only the elected leader counts.
    return leader === null ? [] : [leader];
  }

  /**
   * Returns the leader whose data is authoritative, or null. In a split brain, that is the node that was promoted last.
   */
  findLeader(view: LabView): string | null {
    const leaders = this.listLeaders(view);
    const { leaders: leaderHistory } = this.record;
    const latestLeader = leaderHistory.findLast((node) => leaders.includes(node));
    return (leaders.length === 1 ? leaders[0] : latestLeader) ?? null;
  }

  /** Whether the lab was destroyed or restored from a snapshot during the trial. */
  async #isLabGone(): Promise<boolean> {
    const containerIds = [
      ...this.lab.resources.nodes.map(({ id }) => id),
      ...this.sockets.replacedContainerIds.values(),
    ];
    try {
      const { nodes } = await this.deps.labs.requireResources(this.name);
      return !nodes.some(({ id }) => containerIds.includes(id));
    } catch (error) {
      return error instanceof LabError && error.code === 'input/unknown';
    }
  }
}

/** Describes a rollback failure for users, with its fix if there is one. */
export const describeRollbackFailure = ({ summary, error: { message, fix } }: RollbackFailure): string =>
  `${summary}: ${message}${fix === undefined ? '' : ` ${fix}`}`;
