import { isDeepStrictEqual } from 'node:util';
import { listLabLinks } from '../../../../shared/links/reach.ts';
import { findDrillEvent, type DrillEvent } from '../../../../shared/model/drill.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { listEntityHolders } from '../../../../shared/model/holders.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { isUnobserved, type Millis } from '../../../../shared/model/observed.ts';
import type { FailoverResource } from '../../../core/recipes/workloads.ts';
import { findDatabaseLeader } from '../checks/stable.ts';

/**
 * Records the events of a drill (a connection closes, an election starts, a new leader appears, an address moves), each
 * with its time since the fault. They come from the test client's connections and from views of the lab. An event's id
 * is its kind, such as `leader`, and only the first event of each kind is kept.
 */
export class DrillEventRecorder {
  readonly #events: DrillEvent[] = [];
  readonly #initialLeader: string | null;
  /** False for a kind of database in which all voters accept writes, and none ever leads. */
  readonly #hasLeaderRole: boolean;
  /** Whether a node's kernel has reported that it received the virtual IP address. */
  #hasAddressArrived = false;
  /** Whether a view has shown the database without a leader. */
  #wasLeaderless = false;
  readonly #initialAddressHolders: ReadonlyMap<string, string>;
  #previousView: LabView;
  #otherChangeCount = 0;

  constructor(
    private readonly faultAt: Millis,
    private readonly databaseId: string,
    /**
     * The node that got the fault. Its claims do not count, e.g. a cut primary still says that it leads. Null if its
     * server restarts by itself, and so can really lead again.
     */
    private readonly ignoredNode: string | null,
    initialView: LabView,
    private readonly options: {
      /** What has to move off the faulted node, such as a gateway. */
      readonly failoverResources?: readonly FailoverResource[];
      /** Whether the test client reports each new leader, so that the views are not used for that. */
      readonly clientReportsLeaders?: boolean;
    } = {},
  ) {
    const databaseView = initialView.databases.find(({ id }) => id === databaseId);
    this.#initialLeader = databaseView === undefined ? null : findDatabaseLeader(databaseView);
    this.#hasLeaderRole = databaseView?.traits.leaderless !== true;
    this.#initialAddressHolders = mapVirtualAddresses(initialView);
    this.#previousView = initialView;
  }

  get sortedEvents(): readonly DrillEvent[] {
    return this.#events.toSorted((a, b) => a.ms - b.ms);
  }

  /** Adds an event, unless one with this id was already recorded. */
  add(id: string, title: string, at: Millis): void {
    if (this.#findEvent(id) === undefined) this.#events.push({ id, title, ms: Math.round(at - this.faultAt) });
  }

  /**
   * Adds an event that is a result of the fault. Injecting the fault takes a moment from `faultAt` on, and the event
   * `broken` marks its completion. An earlier time is raised to that of `broken`. Does nothing until `broken` is
   * recorded.
   */
  addAfterFault(id: string, title: string, at: Millis): void {
    const injection = this.#findEvent('broken');
    if (injection !== undefined) this.add(id, title, Math.max(at, this.faultAt + injection.ms));
  }

  /**
   * Records that a node's kernel has received the virtual IP address, unless that was before the fault. This replaces
   * an `address` event from a view, which is too early: the failover manager names the node before it configures the
   * address there.
   */
  recordAddressArrival(title: string, at: Millis): void {
    if (at < this.faultAt || this.#hasAddressArrived) return;
    this.#hasAddressArrived = true;
    this.remove('address');
    this.add('address', title, at);
  }

  /** Removes an event that was recorded too early, e.g. if the roles changed again. */
  remove(id: string): void {
    const index = this.#events.findIndex((event) => event.id === id);
    if (index >= 0) this.#events.splice(index, 1);
  }

  /**
   * Records that a node has become leader. The initial leader is normally ignored, since it is no news that it leads.
   * @param mayBeOldLeader set if the initial leader may have lost its role and been re-elected, so that it counts too
   */
  recordLeader(node: string, at: Millis, mayBeOldLeader: boolean): void {
    if (this.#hasLeaderRole && (node !== this.#initialLeader || mayBeOldLeader))
      this.add('leader', `${node} leads`, at);
  }

  /**
   * Records what a view shows: role changes, virtual addresses on other nodes, and resources that left the faulted
   * node.
   */
  recordViewChanges(view: LabView): void {
    const database = view.databases.find(({ id }) => id === this.databaseId);
    if (database !== undefined) this.#recordRoleChanges(database, view.at);
    for (const [name, holders] of mapVirtualAddresses(view))
      if (holders !== '' && holders !== this.#initialAddressHolders.get(name))
        this.add('address', `${name} is on ${holders}`, view.at);
    for (const { kind, name, findOwnerNode } of this.options.failoverResources ?? []) {
      const node = findOwnerNode(view) ?? null;
      if (node !== null && node !== this.ignoredNode) this.add(kind, `The ${kind} ${name} is on ${node}`, view.at);
    }
  }

  /**
   * Records the changes of nodes and links that the drill has not made, such as a second fault or an early repair. The
   * measured downtime is then not that of the drill's fault alone.
   * @param target the node that the drill breaks
   */
  recordOtherChanges(view: LabView, target: string): void {
    const previousView = this.#previousView;
    this.#previousView = view;
    const add = (change: string) => this.add(`other-${++this.#otherChangeCount}`, `Meanwhile, ${change}`, view.at);
    for (const node of view.nodes) {
      const before = previousView.nodes.find(({ name }) => name === node.name);
      const isOwnFault = node.name === target && (node.state !== 'running' || node.cut);
      if (before !== undefined && describeState(before) !== describeState(node) && !isOwnFault)
        add(`${node.name} is ${describeState(node)}`);
    }
    if (!isDeepStrictEqual(listLabLinks(previousView), listLabLinks(view))) add('the link faults have changed');
  }

  /** Records the start of an election, and a new leader. */
  #recordRoleChanges(database: DatabaseView, at: Millis): void {
    const candidate = database.replicas.find(
      ({ node, role, answers }) => node !== this.ignoredNode && answers && role === 'candidate',
    );
    if (candidate !== undefined) {
      const term = candidate.term === null ? '' : `, term ${candidate.term}`;
      this.add('candidate', `${candidate.node} asks for votes${term}`, at);
    }
    if (this.options.clientReportsLeaders === true) return;
    const leader = findDatabaseLeader(database, this.ignoredNode);
    if (leader === null)
      this.#wasLeaderless ||= !database.replicas.some((one) => isUnobserved(one) && one.leads === true);
    // The ignored node is still returned while no other node disputes its role.
    else if (leader !== this.ignoredNode) this.recordLeader(leader, at, /* mayBeOldLeader */ this.#wasLeaderless);
  }

  #findEvent(id: string): DrillEvent | undefined {
    // A drill's result calls its events `laps`.
    return findDrillEvent({ laps: this.#events }, id);
  }
}

const describeState = ({ state, cut }: LabView['nodes'][number]): string =>
  state === 'running' && cut ? 'disconnected' : state;

/** Maps each virtual IP address to the nodes that currently hold it, e.g. `VirtualIP` to `node-2`. */
function mapVirtualAddresses({ entities }: LabView): ReadonlyMap<string, string> {
  if (entities?.answers !== true) return new Map();
  const addresses = entities.entities.filter(({ kind }) => kind === 'address');
  return new Map(addresses.map((address) => [address.name, listEntityHolders(address).join(', ')]));
}
