import { lapOf, type Lap } from '../../../../shared/model/drill.ts';
import { type DatabaseView } from '../../../../shared/model/database.ts';
import { holdersOf } from '../../../../shared/model/holders.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { Move } from '../../../core/recipes/workloads.ts';
import { leaderOf } from '../checks/stable.ts';

/**
 * The events after a fault, as seen by the canary's connections and by the lab's observers. Each event is
 * recorded once, when it is first seen.
 */
export class Laps {
  readonly #laps: Lap[] = [];
  readonly #leader: string | null;
  readonly #hasLeaders: boolean;
  /** Whether a kernel has reported that an address moved. */
  #hasArrived = false;
  /** Whether there was a time without a leader. */
  #wasLeaderless = false;
  readonly #addresses: ReadonlyMap<string, string>;

  constructor(
    private readonly faultAt: Millis,
    private readonly database: string,
    /** The broken node, whose view of the roles does not count. Null if it can lead again. */
    private readonly ignored: string | null,
    before: LabView,
    /** `moves`: what has to leave the broken node. `isToldOfLeaders`: the canary reports each new leader. */
    private readonly more: { readonly moves?: readonly Move[]; readonly isToldOfLeaders?: boolean } = {},
  ) {
    const found = before.databases.find(({ id }) => id === database);
    this.#leader = found === undefined ? null : leaderOf(found);
    this.#hasLeaders = found?.traits.leaderless !== true;
    this.#addresses = addressesIn(before);
  }

  get all(): readonly Lap[] {
    return this.#laps.toSorted((a, b) => a.ms - b.ms);
  }

  add(id: string, title: string, at: Millis): void {
    if (lapOf({ laps: this.#laps }, id) === undefined)
      this.#laps.push({ id, title, ms: Math.round(at - this.faultAt) });
  }

  /** Adds an event that cannot have happened before the fault, even if its time is earlier. */
  addAfterFault(id: string, title: string, at: Millis): void {
    const broken = lapOf({ laps: this.#laps }, 'broken');
    if (broken !== undefined) this.add(id, title, Math.max(at, this.faultAt + broken.ms));
  }

  /**
   * A node's kernel has the moving address now. This replaces the time from the cluster manager, which names
   * the node before it sets the address there. Events before the fault are ignored.
   */
  arrived(title: string, at: Millis): void {
    if (at < this.faultAt || this.#hasArrived) return;
    this.#hasArrived = true;
    this.drop('address');
    this.add('address', title, at);
  }

  /** Removes an event that was recorded too early, e.g. if the roles changed again. */
  drop(id: string): void {
    const at = this.#laps.findIndex((lap) => lap.id === id);
    if (at >= 0) this.#laps.splice(at, 1);
  }

  /**
   * A server leads now.
   * @param again whether it can be the old leader, whose server was killed
   */
  leads(node: string, at: Millis, again: boolean): void {
    if (this.#hasLeaders && (node !== this.#leader || again)) this.add('leader', `${node} leads`, at);
  }

  see(view: LabView): void {
    const database = view.databases.find(({ id }) => id === this.database);
    if (database !== undefined) this.#roles(database, view.at);
    for (const [name, holders] of addressesIn(view))
      if (holders !== '' && holders !== this.#addresses.get(name))
        this.add('address', `${name} is on ${holders}`, view.at);
    for (const { kind, name, nodeIn } of this.more.moves ?? []) {
      const node = nodeIn(view) ?? null;
      if (node !== null && node !== this.ignored) this.add(kind, `The ${kind} ${name} is on ${node}`, view.at);
    }
  }

  #roles(database: DatabaseView, at: Millis): void {
    const asking = database.replicas.find(
      ({ node, role, answers }) => node !== this.ignored && answers && role === 'candidate',
    );
    if (asking !== undefined) {
      const term = asking.term === null ? '' : `, term ${asking.term}`;
      this.add('candidate', `${asking.node} asks for votes${term}`, at);
    }
    if (this.more.isToldOfLeaders === true) return;
    const leader = leaderOf(database, this.ignored);
    if (leader === null) this.#wasLeaderless = true;
    else if (leader !== this.ignored) this.leads(leader, at, this.#wasLeaderless);
  }
}

/** The addresses that move between nodes, each with its current nodes, e.g. `VirtualIP` on `node-2`. */
function addressesIn({ entities }: LabView): ReadonlyMap<string, string> {
  if (entities?.answers !== true) return new Map();
  const addresses = entities.entities.filter(({ kind }) => kind === 'address');
  return new Map(addresses.map((address) => [address.name, holdersOf(address).join(', ')]));
}
