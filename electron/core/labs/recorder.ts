import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView, PastView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { withBoundPorts } from '../../../shared/network/bound-ports.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import type { EngineEvent, FoundResources } from '../../engines/found-resources.ts';
import { isNodeDisconnected } from './lab-view.ts';
import { PastViews } from './past-views.ts';
import { ViewChanges } from './view-changes.ts';

/** The number of events stored per lab. The oldest are dropped first. */
export const maxRecordedEvents = 5000;

/**
 * The longest plausible delay between an event and the view that shows it. An event that seems older comes from an
 * engine with a different clock.
 */
const maxEventDelayMs = 3000;

/**
 * The number of ports and rules stored per lab, in all its past networks together. The oldest networks are dropped
 * first.
 */
const maxNetworkRows = 40_000;

/**
 * The history of one lab's logical network. It is stored separately from the views, because it is larger and changes
 * less often.
 */
export class PastNetworks {
  readonly #networks: { readonly at: Millis; readonly network: LogicalNetwork | null }[] = [];
  #rows = 0;

  constructor(private readonly limit = maxNetworkRows) {}

  /** Stores a network if it has changed. @param network null if the lab is not observed from now on */
  store(network: LogicalNetwork | null, at: Millis): void {
    if (network === (this.#networks.at(-1)?.network ?? null)) return;
    this.#networks.push({ at, network });
    this.#rows += countRows(network);
    while (this.#rows > this.limit && this.#networks.length > 1)
      this.#rows -= countRows(this.#networks.shift()?.network ?? null);
  }

  /**
   * Returns the network at a given time. Null if the lab was not observed then, or that network was already dropped.
   */
  at(moment: Millis): LogicalNetwork | null {
    return this.#networks.findLast(({ at }) => at <= moment)?.network ?? null;
  }
}

interface LabRecord {
  events: LabEvent[];
  readonly listeners: Set<(events: readonly LabEvent[]) => void>;
  /** The events that have not been sent to the listeners yet. */
  unsent: LabEvent[];
  /** Turns successive views into events. Null while the lab is not observed. */
  changes: ViewChanges | null;
  readonly past: PastViews;
  readonly networks: PastNetworks;
  /** By node id: whether the node was disconnected in the last listing. */
  cut: ReadonlyMap<string, boolean>;
  /**
   * The nodes that were running in the last view, by name. The value is the time at which the node has since exited or
   * was paused, or null if it still runs.
   */
  running: Map<string, Millis | null>;
}

/**
 * The flight recorder: the events of each lab since this backend started. Node events are always recorded; those of
 * databases and members only while the lab is observed. The events `recorder start` and `recorder stop` mark each
 * period of observation, so that a gap is not mistaken for a quiet period.
 */
export class FlightRecorder {
  readonly #records = new Map<string, LabRecord>();

  /** @param keepsPast if false, only events are stored, and no past views or networks */
  constructor(
    private readonly now: () => Millis,
    private readonly keepsPast = true,
  ) {}

  /** Sends all events so far, then new ones in batches. */
  subscribe(lab: string, onEvents: (events: readonly LabEvent[]) => void): () => void {
    const record = this.#getOrCreateRecord(lab);
    this.#flush(record);
    record.listeners.add(onEvents);
    onEvents([...record.events]);
    return () => record.listeners.delete(onEvents);
  }

  /** Records an event. Listeners get all events of one turn of the event loop in one batch. */
  add(lab: string, draft: Omit<LabEvent, 'timestamp'>, at = this.now()): void {
    const record = this.#getOrCreateRecord(lab);
    const event = { timestamp: new Date(at).toISOString(), ...draft };
    record.events.push(event);
    if (record.events.length > maxRecordedEvents) record.events.shift();
    record.unsent.push(event);
    const startsNewBatch = record.unsent.length === 1;
    if (startsNewBatch) setImmediate(() => this.#flush(record));
  }

  /** Records that the observation of a lab starts or ends. */
  setObserving(lab: string, isObserving: boolean): void {
    const record = this.#getOrCreateRecord(lab);
    const wasObserving = record.changes !== null;
    if (isObserving === wasObserving) return;
    record.changes = isObserving ? new ViewChanges() : null;
    if (!isObserving) {
      record.running.clear();
      record.past.pause(this.now());
      record.networks.store(null, this.now());
    }
    this.add(lab, {
      type: 'recorder',
      action: isObserving ? 'start' : 'stop',
      actor_id: lab,
      actor_name: lab,
      attributes: {},
    });
  }

  /** Stores a view of an observed lab, and records what has changed since the last one as events. */
  view(view: LabView, network: LogicalNetwork | null = null): void {
    const record = this.#getOrCreateRecord(view.name);
    if (record.changes === null) return;
    const validFrom = getValidFrom(view, record.running);
    const running = view.nodes.filter(({ state }) => state === 'running');
    record.running = new Map(running.map(({ name }) => [name, record.running.get(name) ?? null]));
    if (this.keepsPast) {
      record.past.store(withBoundPorts(view), validFrom);
      record.networks.store(network, validFrom);
    }
    for (const draft of record.changes.next(view)) this.add(view.name, draft);
  }

  /** Returns the lab as it was at a given time. */
  getPastView(lab: string, at: Millis): PastView {
    const now = this.now();
    return this.#records.get(lab)?.past.getViewAt(at, now) ?? { view: null, from: null, until: now };
  }

  pastNetwork(lab: string, at: Millis): LogicalNetwork | null {
    return this.#records.get(lab)?.networks.at(at) ?? null;
  }

  /** Records an engine's event about a node, and notes when a running node exited or was paused. */
  engineEvent(event: EngineEvent): void {
    // `recordListing` records connects and disconnects instead, as the actions `restore` and `cut`.
    if (event.kind !== 'node' || event.action === 'connect' || event.action === 'disconnect') return;
    const attributes: Record<string, string> = event.exitCode === null ? {} : { exitCode: String(event.exitCode) };
    const { action, id, name } = event;
    this.add(event.lab, { type: 'node', action, actor_id: id, actor_name: name, attributes }, event.at);
    const { running } = this.#getOrCreateRecord(event.lab);
    if ((action === 'die' || action === 'pause') && running.has(name)) running.set(name, event.at);
  }

  /** Records which nodes were disconnected or reconnected since the engine's last listing. */
  recordListing(lab: string, found: FoundResources): void {
    const record = this.#getOrCreateRecord(lab);
    // Ignore nodes that were never started: their networks are connected one after the other, which would look like a
    // reconnect.
    const startedNodes = found.nodes.filter((node) => node.state !== 'created');
    const isCutById = new Map(startedNodes.map((node) => [node.id, isNodeDisconnected(node)]));
    for (const node of startedNodes) {
      const wasCut = record.cut.get(node.id);
      const isCutNow = isCutById.get(node.id) ?? false;
      if (wasCut === undefined || wasCut === isCutNow || node.state === 'unreachable') continue;
      const action = isCutNow ? 'cut' : 'restore';
      this.add(lab, { type: 'node', action, actor_id: node.id, actor_name: node.node, attributes: {} });
    }
    record.cut = isCutById;
  }

  /** Deletes the events of a destroyed lab, unless they are still being watched. */
  forget(lab: string): void {
    const record = this.#records.get(lab);
    if (record === undefined) return;
    this.#flush(record);
    if (record.listeners.size === 0) this.#records.delete(lab);
    else record.changes = null;
  }

  #getOrCreateRecord(lab: string): LabRecord {
    const existingRecord = this.#records.get(lab);
    if (existingRecord !== undefined) return existingRecord;
    const record: LabRecord = {
      events: [],
      listeners: new Set(),
      unsent: [],
      changes: null,
      past: new PastViews(),
      networks: new PastNetworks(),
      cut: new Map(),
      running: new Map(),
    };
    this.#records.set(lab, record);
    return record;
  }

  #flush(record: LabRecord): void {
    const { unsent } = record;
    if (unsent.length === 0) return;
    record.unsent = [];
    for (const listener of record.listeners) listener(unsent);
  }
}

/**
 * Returns the time from which a view is valid. A view shows a node's exit a little after the engine's event, so it is
 * backdated to that event: the past must not show the node as running in between.
 */
function getValidFrom({ at, nodes }: LabView, running: LabRecord['running']): Millis {
  const haltTimes = nodes.flatMap(({ name, state }) => (state === 'running' ? [] : (running.get(name) ?? [])));
  return Math.min(at, ...haltTimes.filter((time) => at - time <= maxEventDelayMs));
}

/** Estimates the size of a network: one row for the network itself, and one for each switch, router, port and ACL. */
function countRows(network: LogicalNetwork | null): number {
  if (network === null) return 1;
  const { switches, routers, acls } = network;
  return [...switches, ...routers].reduce((sum, { ports }) => sum + 1 + ports.length, 1 + acls.length);
}
