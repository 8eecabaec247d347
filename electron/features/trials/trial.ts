import { listFenceableNodes } from '../../../shared/model/fencing.ts';
import { LabError, type WireError } from '../../../shared/errors.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { createTrialClients, TrialSockets, type TrialClients } from './clients/trial-clients.ts';
import { TrialRows } from './clients/trial-rows.ts';
import { createEngineFaultTarget } from './faults/engine-fault-target.ts';
import { TrialFaults } from './faults/trial-faults.ts';
import { writeFollowFiles } from './faults/follow-files.ts';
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
 * The state of one trial (a drill, experiment or proof) in a user's lab: its test clients, the rows that they write,
 * and its faults. Constructing it does not change the lab.
 *
 * The trial's *record* is a file that says what it has changed, so that `quorate finish` can roll the lab back if this
 * process is killed. `runTrial` calls `storeRollbackRecord` before the trial, and `stopClients`, `removeRows`,
 * `finishRollbackRecord` and `close` after it.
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
    this.faults = new TrialFaults(
      {
        ...createEngineFaultTarget(deps, this.name, this.timeline),
        prepareReturn: (node) => writeFollowFiles(deps, lab, node),
      },
      this,
      listFenceableNodes(lab.view),
    );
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
   * Whether the test client on `node` always connects to the server on that same node. False if the node has no client,
   * or if its client discovers a server, and so can reach either side of a split brain.
   */
  hasClientOfOwnServer(node: string): boolean {
    if (!this.record.clients.includes(node)) return false;
    // The endpoint's `node` is null if the client has no fixed server.
    const endpoint = this.clients.dependencies.createClient(node).localEndpoint;
    const discoversServer = endpoint?.node === null;
    return !discoversServer;
  }

  /**
   * Returns the nodes that lead the database that the clients write to. With elections, that is at most the one elected
   * leader. Without elections, it is every primary, so there are several in a split brain.
   */
  listLeaders(view: LabView): readonly string[] {
    const database = findWrittenDatabase(this.lab, view);
    if (database === undefined) return [];
    const quorum = getQuorum(database);
    if (!hasElections(database)) return quorum.leaders;
    return quorum.leader === null ? [] : [quorum.leader];
  }

  /**
   * Returns the leader whose data is authoritative, or null. In a split brain, that is the node that was promoted last.
   */
  findLeader(view: LabView): string | null {
    const currentLeaders = this.listLeaders(view);
    if (currentLeaders.length === 1) return currentLeaders[0] ?? null;
    // The record lists the leader at the start, followed by each node that the trial may have promoted.
    return this.record.leaders.findLast((node) => currentLeaders.includes(node)) ?? null;
  }

  /**
   * Whether the lab was destroyed or restored from a snapshot during the trial, so that none of the containers that the
   * trial knows is left.
   */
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
