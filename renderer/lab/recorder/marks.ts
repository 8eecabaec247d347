import { changeSettleMs, getEventTime } from '../../../shared/incident/onset.ts';
import { isDuringAct, isTrialKind, type AttributedFault } from '../../../shared/incident/acts.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { getRolePhrases } from '../../../shared/verdict/role-phrases.ts';
import { labWords } from '../words.ts';
import type { RecorderMark } from './axis.ts';
import { collectSnapshotEvents, findSnapshotLabel } from './snapshot-runs.ts';

const words = labWords.recorder;

/** A node's fault that has a mark. */
interface MarkedFault {
  readonly at: number;
  readonly markIndex: number;
  /** The node is only known to be unresponsive, without a cause such as a kill. */
  readonly isOnlyUnresponsive: boolean;
}

/** If an unresponsive node responds again within this time, both events share one label. */
const briefUnresponsiveMs = 10_000;
/** Fault events of one node within this time report the same fault. */
const sameFaultMs = 1000;
/** On a busy machine, a node can be reported as unresponsive this long after the cause, such as a kill. */
const lateUnresponsiveMs = 10_000;
/** A node that gets a new container within this time after losing its old one was never meant to be removed. */
const recreationMs = 10_000;

/** The actions of events that are bad news, and so get a red label. */
const dangerActions = new Set([
  'die',
  'stop',
  'kill',
  'pause',
  'cut',
  'destroy',
  'silent',
  'no-leader',
  'none-active',
  'split',
]);

/**
 * Returns the label of an event on the flight recorder's axis, or null for events that the rows below the axis already
 * show.
 */
function findEventLabel(event: LabEvent): string | null {
  const { type, action, actor_name: name, attributes } = event;
  if (type === 'node') return words.subjectWithAction(name, words.nodeActions[action] ?? action);
  if (type === 'member') {
    if (action === 'added') return words.memberJoined(name);
    if (action === 'removed') return words.memberLeft(name);
    return words.subjectWithAction(name, attributes['is'] ?? action);
  }
  if (type === 'recorder') return attributes['reason'] ?? null;
  if (type === 'link') return action === 'heal' ? labWords.links.healed : name;
  if (type === 'terminal') return words.commandEntered(name, truncateCommand(attributes['command'] ?? ''));
  if (type === 'run' && action === 'step') return null;
  const snapshotLabel = type === 'run' ? findSnapshotLabel(event) : null;
  if (snapshotLabel !== null) return snapshotLabel;
  if (type === 'run' && 'refused' in attributes) return words.runWithStatus(name, words.refused);
  if (type === 'run') return action === 'end' ? words.runWithStatus(name, attributes['state'] ?? words.ended) : name;
  return null;
}

/** Truncates a command for a label. The list of events at the cursor shows all of it. */
const truncateCommand = (command: string): string => (command.length > 24 ? `${command.slice(0, 23)}…` : command);

/**
 * Describes an event in a sentence, for the list at the flight recorder's cursor.
 * @param databases the lab's databases, for their products' terminology
 */
export function describeLabEvent(
  event: LabEvent,
  databases: readonly Pick<DatabaseView, 'id' | 'traits'>[] = [],
): string {
  const { type, action, actor_name: name, attributes } = event;
  const attribute = (key: string): string => attributes[key] ?? '';
  const termSuffix = attribute('term') === '' ? '' : words.termSuffix(attribute('term'));
  if (type === 'recorder') return attributes['reason'] ?? words.recorderActions[action] ?? action;
  if (type === 'terminal') return words.commandEntered(name, attribute('command'));
  if (type === 'database' && action === 'leader') return words.leaderElected(name, attribute('node'), termSuffix);
  if (type === 'database' && action === 'split') return words.databaseSplit(name, attribute('nodes'));
  // `active` and `none-active` are about the primary. Use the product's own term for that role if the database is
  // known.
  const database = type === 'database' ? databases.find(({ id }) => id === event.actor_id) : undefined;
  if (database !== undefined && action === 'active')
    return `${name}: ${getRolePhrases(database).formatActiveNodes([attribute('node')])}`;
  if (database !== undefined && action === 'none-active')
    return words.databaseWithState(name, getRolePhrases(database).noActiveServer, termSuffix);
  if (type === 'database' && action === 'active') return words.nodeIsActive(name, attribute('node'));
  const state = action === 'quorum' ? words.hasQuorum : words.unavailableStates[action];
  if (type === 'database' && state !== undefined) return words.databaseWithState(name, state, termSuffix);
  // Any other database event reports that one field of a replica has changed, from `was` to `is`.
  if (type === 'database')
    return words.replicaFieldChanged(
      name,
      attribute('node'),
      action,
      attribute('was'),
      attributes['is'] ?? attribute('term'),
    );
  if (type === 'entity' && action === 'on') return words.entityOnNodes(attributes['title'] ?? name, attribute('is'));
  if (type === 'run' && action === 'step') return words.runWithStatus(name, attributes['title'] ?? attribute('step'));
  return findEventLabel(event) ?? words.subjectWithAction(name, action);
}

/**
 * Builds the marks: the labels of events on the flight recorder's axis. Related events share one mark:
 * - A snapshot or a restore gets one mark, at its end. Its effects on the nodes get none.
 * - A restart of the engine gets one mark, and the exits of nodes that it has caused get none.
 * - A normal stop is reported as `kill` followed by `stop`, and is marked as a stop.
 * - {@link MarkCollector} merges the events of one node fault, and those of one link change.
 */
export function buildRecorderMarks(events: readonly LabEvent[]): readonly RecorderMark[] {
  const collector = new MarkCollector();
  const snapshotEvents = collectSnapshotEvents(events, eventBurstMs);
  const shutdownEvents = collectEngineShutdownEvents(events);
  for (const [index, event] of events.entries()) {
    if (snapshotEvents.has(event) || shutdownEvents.has(event)) continue;
    const label = isKillOfNormalStop(events, index)
      ? words.subjectWithAction(event.actor_name, words.stopped)
      : findEventLabel(event);
    if (label === null) continue;
    const mark = {
      at: getEventTime(event),
      label,
      isDanger: event.type !== 'recorder' && dangerActions.has(event.action),
    };
    if (event.type === 'node') collector.addNodeMark(event, mark);
    else if (event.type === 'link') collector.addLinkMark(event, mark);
    else collector.marks.push(mark);
  }
  return collector.marks;
}

/** Collects the events of nodes from just before the engine stopped responding until it was found restarted. */
function collectEngineShutdownEvents(events: readonly LabEvent[]): ReadonlySet<LabEvent> {
  const gaps = events.filter(({ type }) => type === 'recorder');
  const shutdowns = gaps.flatMap((gap, index) => {
    const next = gaps[index + 1];
    const isShutdown = gap.attributes['cause'] === 'engine/away' && next?.attributes['cause'] === 'engine/restarted';
    return isShutdown ? [{ from: getEventTime(gap) - changeSettleMs, to: getEventTime(next) }] : [];
  });
  const isInShutdown = (event: LabEvent) =>
    shutdowns.some(({ from, to }) => getEventTime(event) >= from && getEventTime(event) <= to);
  return new Set(events.filter((event) => event.type === 'node' && isInShutdown(event)));
}

/**
 * Collects marks in the order of their events, and merges a mark into an earlier one if both belong to the same fault.
 * The action `silent` means that a node became unresponsive, and `answers` that it responds again.
 */
class MarkCollector {
  readonly marks: RecorderMark[] = [];
  readonly #lastFaultByNode = new Map<string, MarkedFault>();
  readonly #lastExitByNode = new Map<string, MarkedFault | undefined>();
  readonly #lastRemovalByNode = new Map<string, Pick<MarkedFault, 'at' | 'markIndex'>>();
  #lastLinkEvent: { readonly at: number; readonly markIndex: number } | null = null;

  addNodeMark({ actor_name: node, action }: LabEvent, mark: RecorderMark): void {
    if (action === 'fenced') return this.#relabelExit(node, mark);
    // A busy engine can report a kill after the exit that it has caused.
    const exitAt = this.#lastExitByNode.get(node)?.at ?? -Infinity;
    const isLatestFault = this.#lastFaultByNode.get(node)?.at === exitAt;
    if (action === 'kill' && isLatestFault && mark.at - exitAt < sameFaultMs) return this.#relabelExit(node, mark);
    if (action === 'destroy') this.#lastRemovalByNode.set(node, { at: mark.at, markIndex: this.marks.length });
    const removal = this.#lastRemovalByNode.get(node);
    if (action === 'create' && removal !== undefined && mark.at - removal.at < recreationMs) {
      this.marks[removal.markIndex] = { ...mark, label: words.subjectWithAction(node, words.recreated) };
      return;
    }
    if (action === 'answers') return this.#addRespondsAgainMark(node, mark);
    if (['kill', 'die', 'stop', 'pause', 'cut', 'silent'].includes(action)) {
      this.#addFaultMark(node, mark, /* isOnlyUnresponsive */ action === 'silent');
      if (action === 'die') this.#lastExitByNode.set(node, this.#lastFaultByNode.get(node));
      return;
    }
    if (['start', 'unpause', 'restore'].includes(action)) this.#lastFaultByNode.delete(node);
    this.marks.push(mark);
  }

  /** A fencing is reported some time after the exit that it has caused. */
  #relabelExit(node: string, { label }: RecorderMark): void {
    const exit = this.#lastExitByNode.get(node);
    if (exit !== undefined) this.marks[exit.markIndex] = { at: exit.at, label, isDanger: true };
  }

  /**
   * A link change reaches the nodes one after the other, so it causes a burst of events. They share one mark, with the
   * label of the last event. A fault is marked at the start of its burst, and a heal at the end.
   */
  addLinkMark({ action }: LabEvent, { at, label }: RecorderMark): void {
    const lastEvent = this.#lastLinkEvent;
    const continuesBurst = lastEvent !== null && at - lastEvent.at < changeSettleMs;
    const markIndex = continuesBurst ? lastEvent.markIndex : this.marks.length;
    const isFault = action !== 'heal';
    const burstStartAt = this.marks[markIndex]?.at ?? at;
    this.marks[markIndex] = { at: isFault ? burstStartAt : at, label, isDanger: isFault };
    this.#lastLinkEvent = { at, markIndex };
  }

  /**
   * One fault is reported as several events, e.g. `kill`, `die` and `silent`. Only the first gets a mark. If that was
   * `silent` and its cause follows, the mark takes the label of the cause.
   */
  #addFaultMark(node: string, mark: RecorderMark, isOnlyUnresponsive: boolean): void {
    const lastFault = this.#lastFaultByNode.get(node);
    const followsItsCause = isOnlyUnresponsive && lastFault?.isOnlyUnresponsive === false;
    const mergeWindowMs = followsItsCause ? lateUnresponsiveMs : sameFaultMs;
    const isSameFault = lastFault !== undefined && mark.at - lastFault.at < mergeWindowMs;
    if (!isSameFault) {
      this.#lastFaultByNode.set(node, { at: mark.at, markIndex: this.marks.length, isOnlyUnresponsive });
      this.marks.push(mark);
    } else if (lastFault.isOnlyUnresponsive && !isOnlyUnresponsive) {
      this.marks[lastFault.markIndex] = { at: lastFault.at, label: mark.label, isDanger: true };
      this.#lastFaultByNode.set(node, { ...lastFault, isOnlyUnresponsive });
    }
  }

  /**
   * A brief unresponsive period gets one neutral mark for both its start and its end. Two labels would overlap, and
   * only the red one would be shown.
   */
  #addRespondsAgainMark(node: string, mark: RecorderMark): void {
    const fault = this.#lastFaultByNode.get(node);
    if (fault?.isOnlyUnresponsive === true && mark.at - fault.at < briefUnresponsiveMs) {
      const label = words.wasUnresponsive(node, mark.at - fault.at);
      this.marks[fault.markIndex] = { at: fault.at, label, isDanger: false };
      this.#lastFaultByNode.delete(node);
    } else this.marks.push(mark);
  }
}

/**
 * Numbers the marks of faults as the incident card numbers the faults. A fault's mark is the last red mark that is near
 * the fault's time, and whose text starts with one of the fault's nodes. For a link fault, the time alone decides.
 */
export function addFaultNumbers(
  marks: readonly RecorderMark[],
  faults: readonly (Pick<AttributedFault, 'kind' | 'at' | 'nodes'> & Partial<AttributedFault>)[],
): readonly RecorderMark[] {
  const faultMarks = faults.map(({ kind, at, nodes, act }) =>
    marks.findLast(
      (mark) =>
        mark.isDanger &&
        at !== null &&
        (Math.abs(mark.at - at) < changeSettleMs ||
          (act !== undefined && !isTrialKind(act.verb) && isDuringAct(act, mark.at))) &&
        (kind === 'links' || nodes.some((node) => mark.label.startsWith(`${node} `))),
    ),
  );
  return marks.map((mark) => {
    const index = faultMarks.indexOf(mark);
    const fault = faults[index];
    if (fault === undefined) return mark;
    // The engine's event names only one node of a zone, and knows a wipe only as an exit.
    const groupLabel = fault.nodes.length > 1 ? fault.eventText : undefined;
    const label = fault.act?.verb === 'wipe' ? fault.act.title : groupLabel;
    return { ...mark, label: label ?? mark.label, faultNumber: index + 1 };
  });
}

/** Whether the event at `index` is a `kill` that belongs to a normal stop, because a `stop` follows it. */
function isKillOfNormalStop(events: readonly LabEvent[], index: number): boolean {
  const event = events[index];
  if (event?.type !== 'node' || event.action !== 'kill') return false;
  const nextLifecycleEvent = events
    .slice(index + 1)
    .find((later) => later.actor_name === event.actor_name && ['stop', 'start', 'kill'].includes(later.action));
  return nextLifecycleEvent?.action === 'stop';
}

/**
 * The time within which events count as one burst, e.g. `kill`, `die` and `silent` of one node. It is also long enough
 * for the recorder to store the view that shows the effect of an engine event.
 */
export const eventBurstMs = 400;

/**
 * Finds the time of the previous or next burst of events, for moving the recorder's cursor. A cursor time of null means
 * live, both as the argument and as the result. After the last burst the cursor goes live, and before the first it
 * stays where it is.
 */
export function findAdjacentEventTime(
  events: readonly LabEvent[],
  cursorTime: number | null,
  direction: -1 | 1,
): number | null {
  const burstTimes: number[] = [];
  for (const event of events) {
    const lastBurstTime = burstTimes.at(-1);
    if (
      event.type === 'recorder' ||
      (lastBurstTime !== undefined && getEventTime(event) - lastBurstTime < eventBurstMs)
    )
      continue;
    burstTimes.push(getEventTime(event));
  }
  if (direction === -1) return burstTimes.filter((at) => cursorTime === null || at < cursorTime).at(-1) ?? cursorTime;
  return cursorTime === null ? null : (burstTimes.find((at) => at > cursorTime) ?? null);
}

/** Lists the events within `maxDistanceMs` of a time or, if there are none, the last event before it. */
export function listEventsNear(events: readonly LabEvent[], at: number, maxDistanceMs: number): readonly LabEvent[] {
  const nearby = events.filter((event) => Math.abs(getEventTime(event) - at) <= maxDistanceMs);
  if (nearby.length > 0) return nearby;
  const lastEarlierEvent = events.filter((event) => getEventTime(event) <= at).at(-1);
  return lastEarlierEvent === undefined ? [] : [lastEarlierEvent];
}
