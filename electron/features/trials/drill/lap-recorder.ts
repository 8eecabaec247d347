import { findDrillEvent, type DrillEvent } from '../../../../shared/model/drill.ts';
import { type DatabaseView } from '../../../../shared/model/database.ts';
import { listEntityHolders } from '../../../../shared/model/holders.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { FailoverResource } from '../../../core/recipes/workloads.ts';
import { findDatabaseLeader } from '../checks/stable.ts';

/**
 * Records the laps of a drill: the events after the fault (a connection closes, an election starts, a new leader
 * appears, an address moves), each with its time since the fault. They come from the test client's connections and from
 * the lab's observers. Each event is recorded once, when it is first seen.
 */
export class LapRecorder {
  readonly #laps: DrillEvent[] = [];
  readonly #initialLeader: string | null;
  readonly #hasLeaders: boolean;
  /** Whether a kernel has reported that an address moved. */
  #hasAddressArrived = false;
  /** Whether there was a time without a leader. */
  #wasLeaderless = false;
  readonly #initialAddressHolders: ReadonlyMap<string, string>;

  constructor(
    private readonly faultAt: Millis,
    private readonly database: string,
    /** The broken node, whose view of the roles does not count. Null if it can lead again. */
    private readonly ignored: string | null,
    initialView: LabView,
    /**
     * `failoverResources`: what has to move off the broken node, such as a gateway. `isToldOfLeaders`: the test client
     * reports each new leader, so the views are not used for that.
     */
    private readonly options: {
      readonly failoverResources?: readonly FailoverResource[];
      readonly isToldOfLeaders?: boolean;
    } = {},
  ) {
    const databaseView = initialView.databases.find(({ id }) => id === database);
    this.#initialLeader = databaseView === undefined ? null : findDatabaseLeader(databaseView);
    this.#hasLeaders = databaseView?.traits.leaderless !== true;
    this.#initialAddressHolders = mapVirtualAddresses(initialView);
  }

  get all(): readonly DrillEvent[] {
    return this.#laps.toSorted((a, b) => a.ms - b.ms);
  }

  /** Adds an event, unless one with this id was already recorded. */
  add(id: string, title: string, at: Millis): void {
    if (findDrillEvent({ laps: this.#laps }, id) === undefined)
      this.#laps.push({ id, title, ms: Math.round(at - this.faultAt) });
  }

  /**
   * Adds an event that cannot precede the `broken` event, and moves an earlier time up to it. Does nothing until that
   * event exists.
   */
  addAfterFault(id: string, title: string, at: Millis): void {
    const broken = findDrillEvent({ laps: this.#laps }, 'broken');
    if (broken !== undefined) this.add(id, title, Math.max(at, this.faultAt + broken.ms));
  }

  /**
   * Records that a node's kernel has received the virtual IP address. This replaces the time from the cluster manager,
   * which names the node before it configures the address there. Events before the fault are ignored.
   */
  recordAddressArrival(title: string, at: Millis): void {
    if (at < this.faultAt || this.#hasAddressArrived) return;
    this.#hasAddressArrived = true;
    this.drop('address');
    this.add('address', title, at);
  }

  /** Removes an event that was recorded too early, e.g. if the roles changed again. */
  drop(id: string): void {
    const index = this.#laps.findIndex((lap) => lap.id === id);
    if (index >= 0) this.#laps.splice(index, 1);
  }

  /**
   * Records that a node has become leader.
   * @param mayBeOldLeader whether the initial leader counts too, because it can be re-elected after its server was
   *   killed
   */
  recordLeader(node: string, at: Millis, mayBeOldLeader: boolean): void {
    if (this.#hasLeaders && (node !== this.#initialLeader || mayBeOldLeader)) this.add('leader', `${node} leads`, at);
  }

  /**
   * Records what a view shows: role changes, virtual addresses on other nodes, and resources that left the broken node.
   */
  observe(view: LabView): void {
    const database = view.databases.find(({ id }) => id === this.database);
    if (database !== undefined) this.#recordRoleChanges(database, view.at);
    for (const [name, holders] of mapVirtualAddresses(view))
      if (holders !== '' && holders !== this.#initialAddressHolders.get(name))
        this.add('address', `${name} is on ${holders}`, view.at);
    for (const { kind, name, findHost } of this.options.failoverResources ?? []) {
      const node = findHost(view) ?? null;
      if (node !== null && node !== this.ignored) this.add(kind, `The ${kind} ${name} is on ${node}`, view.at);
    }
  }

  /**
   * Records the start of an election, and a new leader. After a time without a leader, the initial one counts as new.
   */
  #recordRoleChanges(database: DatabaseView, at: Millis): void {
    const candidate = database.replicas.find(
      ({ node, role, answers }) => node !== this.ignored && answers && role === 'candidate',
    );
    if (candidate !== undefined) {
      const term = candidate.term === null ? '' : `, term ${candidate.term}`;
      this.add('candidate', `${candidate.node} asks for votes${term}`, at);
    }
    if (this.options.isToldOfLeaders === true) return;
    const leader = findDatabaseLeader(database, this.ignored);
    if (leader === null) this.#wasLeaderless = true;
    else if (leader !== this.ignored) this.recordLeader(leader, at, this.#wasLeaderless);
  }
}

/** Maps each virtual IP address to the nodes that currently hold it, e.g. `VirtualIP` to `node-2`. */
function mapVirtualAddresses({ entities }: LabView): ReadonlyMap<string, string> {
  if (entities?.answers !== true) return new Map();
  const addresses = entities.entities.filter(({ kind }) => kind === 'address');
  return new Map(addresses.map((address) => [address.name, listEntityHolders(address).join(', ')]));
}
