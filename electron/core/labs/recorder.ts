import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView, PastView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { withBoundPorts } from '../../../shared/network/bound-ports.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import type { EngineEvent, FoundResources } from '../../engines/found-resources.ts';
import { isNodeDisconnected } from './lab-view.ts';
import { PastViews } from './past-views.ts';
import { ViewChanges } from './view-changes.ts';
import { findFullInterruption } from '../../../shared/incident/gaps.ts';
import { splitInterruptionMessage } from '../../../shared/verdict/interruption.ts';
import { describeSuspension, type Suspension } from '../../lib/suspensions.ts';

/** The number of events stored per lab. The oldest are dropped first. */
export const maxRecordedEvents = 5000;

/**
 * The longest plausible delay between an event and the view that shows it. An event that seems older comes from an
 * engine with a different clock.
 */
const maxEventDelayMs = 3000;

/** The total size of a lab's stored networks, in rows (see `countRows`). The oldest networks are dropped first. */
const maxNetworkRows = 40_000;

/**
 * The history of one lab's logical network. It is stored separately from the views, because it is larger and changes
 * less often.
 */
export class PastNetworks {
  readonly #networks: { readonly at: Millis; readonly network: LogicalNetwork | null }[] = [];
  #rowCount = 0;

  constructor(private readonly maxRows = maxNetworkRows) {}

  /** Stores a network if it has changed. @param network null if the lab is not observed from now on */
  store(network: LogicalNetwork | null, at: Millis): void {
    const latestNetwork = this.#networks.at(-1)?.network ?? null;
    if (network === latestNetwork) return;
    this.#networks.push({ at, network });
    this.#rowCount += countRows(network);
    while (this.#rowCount > this.maxRows && this.#networks.length > 1)
      this.#rowCount -= countRows(this.#networks.shift()?.network ?? null);
  }

  /**
   * Returns the network at a given time. Null if the lab was not observed then, or that network was already dropped.
   */
  getNetworkAt(moment: Millis): LogicalNetwork | null {
    return this.#networks.findLast(({ at }) => at <= moment)?.network ?? null;
  }
}

interface LabHistory {
  events: LabEvent[];
  readonly listeners: Set<(events: readonly LabEvent[]) => void>;
  unsentEvents: LabEvent[];
  /** Turns successive views into events. Null while the lab is not observed. */
  changeDetector: ViewChanges | null;
  /** The code of the interruption, such as sleep, for which the recording has stopped. Null if there is none. */
  interruption: string | null;
  readonly pastViews: PastViews;
  readonly pastNetworks: PastNetworks;
  /** Whether each node was cut when the engine last listed the lab's resources. */
  isCutByNodeId: ReadonlyMap<string, boolean>;
  /**
   * Has an entry for each node that was running in the last view: when the node has since exited or been paused, or
   * null if it still runs.
   */
  haltTimeByNode: Map<string, Millis | null>;
}

/**
 * The flight recorder: the events of each lab since this backend started. Node events are always recorded; those of
 * databases and members only while the lab is observed. The events `recorder start` and `recorder stop` mark each
 * period of observation, so that a gap is not mistaken for a quiet period. An interruption, such as sleep, is a gap.
 */
export class FlightRecorder {
  readonly #historyByLab = new Map<string, LabHistory>();

  /** @param storesPastViews if false, only events are stored, and no past views or networks */
  constructor(
    private readonly now: () => Millis,
    private readonly storesPastViews = true,
    /** Returns a view as users see it, which is how it is stored and turned into events. */
    private readonly toShownView = (view: LabView) => view,
  ) {}

  /** Sends all events so far, then new ones in batches. */
  subscribe(lab: string, onEvents: (events: readonly LabEvent[]) => void): () => void {
    const history = this.#getOrCreateHistory(lab);
    this.#flush(history);
    history.listeners.add(onEvents);
    onEvents([...history.events]);
    return () => history.listeners.delete(onEvents);
  }

  /** Records an event. Listeners get all events of one turn of the event loop in one batch. */
  add(lab: string, draft: Omit<LabEvent, 'timestamp'>, at = this.now()): void {
    const history = this.#getOrCreateHistory(lab);
    const event = { timestamp: new Date(at).toISOString(), ...draft };
    history.events.push(event);
    if (history.events.length > maxRecordedEvents) history.events.shift();
    history.unsentEvents.push(event);
    const startsNewBatch = history.unsentEvents.length === 1;
    if (startsNewBatch) setImmediate(() => this.#flush(history));
  }

  /** Records that the observation of a lab starts or ends. */
  setObserving(lab: string, isObserving: boolean): void {
    const history = this.#getOrCreateHistory(lab);
    const wasObserving = history.changeDetector !== null;
    history.interruption = null;
    if (isObserving === wasObserving) return;
    if (!isObserving) return this.#stopRecording(lab, this.now(), {});
    history.changeDetector = new ViewChanges();
    this.add(lab, { type: 'recorder', action: 'start', actor_id: lab, actor_name: lab, attributes: {} });
  }

  /**
   * Records that nothing was observed since the computer fell asleep. The next view without an interruption ends that.
   */
  recordSleep(lab: string, sleep: Suspension): void {
    this.#interrupt(lab, 'computer/waking', describeSuspension(sleep), sleep.from);
  }

  #interrupt(lab: string, cause: string, reason: string, since: Millis): void {
    const history = this.#getOrCreateHistory(lab);
    history.interruption = cause;
    // Events stay in the order of their times.
    const lastEventAt = Date.parse(history.events.at(-1)?.timestamp ?? '') || since;
    this.#stopRecording(lab, Math.max(since, lastEventAt), { cause, reason });
  }

  #stopRecording(lab: string, at: Millis, attributes: LabEvent['attributes']): void {
    const history = this.#getOrCreateHistory(lab);
    history.changeDetector = null;
    history.haltTimeByNode.clear();
    history.pastViews.markUnobserved(at);
    history.pastNetworks.store(null, at);
    this.add(lab, { type: 'recorder', action: 'stop', actor_id: lab, actor_name: lab, attributes }, at);
  }

  /** Stores a view of an observed lab, and records what has changed since the last one as events. */
  recordView(view: LabView, network: LogicalNetwork | null = null): void {
    const history = this.#getOrCreateHistory(view.name);
    if (history.changeDetector === null && history.interruption === null) return;
    const interruption = findFullInterruption(view);
    // The start of a lab is observed, and its elections are worth recording.
    if (interruption === null || interruption.code === 'lab/starting') this.setObserving(view.name, true);
    else if (interruption.code !== history.interruption)
      this.#interrupt(view.name, interruption.code, splitInterruptionMessage(interruption).title, view.at);
    if (history.changeDetector === null) return;
    const validFrom = getValidFrom(view, history.haltTimeByNode);
    const runningNodes = view.nodes.filter(({ state }) => state === 'running');
    history.haltTimeByNode = new Map(runningNodes.map(({ name }) => [name, history.haltTimeByNode.get(name) ?? null]));
    const shownView = this.toShownView(view);
    if (this.storesPastViews) {
      history.pastViews.store(withBoundPorts(shownView), validFrom);
      history.pastNetworks.store(network, validFrom);
    }
    for (const draft of history.changeDetector.deriveEvents(shownView)) this.add(view.name, draft);
  }

  /** Returns the lab as it was at a given time. */
  getPastView(lab: string, at: Millis): PastView {
    const now = this.now();
    return this.#historyByLab.get(lab)?.pastViews.getViewAt(at, now) ?? { view: null, from: null, until: now };
  }

  getPastNetwork(lab: string, at: Millis): LogicalNetwork | null {
    return this.#historyByLab.get(lab)?.pastNetworks.getNetworkAt(at) ?? null;
  }

  /** Records an engine's event about a node, and notes when a running node exited or was paused. */
  recordEngineEvent(event: EngineEvent): void {
    // Cuts and reconnects are recorded by `recordListing` instead.
    if (event.kind !== 'node' || event.action === 'connect' || event.action === 'disconnect') return;
    const attributes: Record<string, string> = event.exitCode === null ? {} : { exitCode: String(event.exitCode) };
    const { action, id, name } = event;
    this.add(event.lab, { type: 'node', action, actor_id: id, actor_name: name, attributes }, event.at);
    const { haltTimeByNode } = this.#getOrCreateHistory(event.lab);
    const hasHalted = action === 'die' || action === 'pause';
    if (hasHalted && haltTimeByNode.has(name)) haltTimeByNode.set(name, event.at);
  }

  /**
   * Takes the engine's latest listing of a lab's resources, and records which nodes were cut or reconnected since the
   * previous one.
   */
  recordListing(lab: string, listing: FoundResources): void {
    const history = this.#getOrCreateHistory(lab);
    // Ignore nodes that were never started: their networks are connected one after the other, which would look like a
    // reconnect.
    const startedNodes = listing.nodes.filter((node) => node.state !== 'created');
    const isCutById = new Map(startedNodes.map((node) => [node.id, isNodeDisconnected(node)]));
    for (const node of startedNodes) {
      const wasCut = history.isCutByNodeId.get(node.id);
      const isCutNow = isCutById.get(node.id) ?? false;
      if (wasCut === undefined || wasCut === isCutNow || node.state === 'unreachable') continue;
      const action = isCutNow ? 'cut' : 'restore';
      this.add(lab, { type: 'node', action, actor_id: node.id, actor_name: node.node, attributes: {} });
    }
    history.isCutByNodeId = isCutById;
  }

  /** Deletes the history of a destroyed lab. If it still has listeners, only stops turning views into events. */
  forget(lab: string): void {
    const history = this.#historyByLab.get(lab);
    if (history === undefined) return;
    this.#flush(history);
    if (history.listeners.size === 0) this.#historyByLab.delete(lab);
    else history.changeDetector = history.interruption = null;
  }

  #getOrCreateHistory(lab: string): LabHistory {
    const existingHistory = this.#historyByLab.get(lab);
    if (existingHistory !== undefined) return existingHistory;
    const history: LabHistory = {
      events: [],
      listeners: new Set(),
      unsentEvents: [],
      changeDetector: null,
      interruption: null,
      pastViews: new PastViews(),
      pastNetworks: new PastNetworks(),
      isCutByNodeId: new Map(),
      haltTimeByNode: new Map(),
    };
    this.#historyByLab.set(lab, history);
    return history;
  }

  #flush(history: LabHistory): void {
    const { unsentEvents } = history;
    if (unsentEvents.length === 0) return;
    history.unsentEvents = [];
    for (const listener of history.listeners) listener(unsentEvents);
  }
}

/**
 * Returns the time from which a view is valid. A view shows that a node has exited or was paused a little after the
 * engine's event. The view is backdated to that event, so that the past does not show the node as running in between.
 */
function getValidFrom({ at, nodes }: LabView, haltTimeByNode: LabHistory['haltTimeByNode']): Millis {
  const haltedNodes = nodes.filter(({ state }) => state !== 'running');
  const haltTimes = haltedNodes.flatMap(({ name }) => haltTimeByNode.get(name) ?? []);
  return Math.min(at, ...haltTimes.filter((time) => at - time <= maxEventDelayMs));
}

/** Estimates the size of a network: one row for the network itself, and one for each switch, router, port and ACL. */
function countRows(network: LogicalNetwork | null): number {
  if (network === null) return 1;
  const { switches, routers, acls } = network;
  return [...switches, ...routers].reduce((sum, { ports }) => sum + 1 + ports.length, 1 + acls.length);
}
