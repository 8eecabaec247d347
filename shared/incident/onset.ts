import type { LabEvent } from '../model/event.ts';
import type { Millis } from '../model/observed.ts';

/**
 * Events this close together belong to one change. On a busy machine, a change of links can take this long to reach all
 * nodes.
 */
export const changeSettleMs = 2500;

/** A node that starts gets its link faults reapplied within this time. */
const reapplyLinksMs = 10_000;

/** Returns an event's time in milliseconds since the epoch. */
export const getEventTime = (event: LabEvent): Millis => Date.parse(event.timestamp);

/**
 * Filters out link events that only bring back the faults that the links already had.
 *
 * A link event has the action `change` if there are faults after it, and `heal` if there are none. Its attribute `is`
 * lists those faults. Repeats arise in two ways:
 * - When observation of the lab resumes, the current faults are reported again. That event is dropped.
 * - A node that starts loses its link faults, and soon gets them back. In the sequence "partition, node starts, heal,
 *   same partition", the last two events are dropped.
 *
 * So the link events right after a start are *provisional*: they are dropped if the earlier faults return within
 * `reapplyLinksMs`, and are kept otherwise.
 */
export function dropRepeatedLinkEvents(events: readonly LabEvent[]): readonly LabEvent[] {
  const repeatedEvents = new Set<LabEvent>();
  // The last link event that is certain to be kept.
  let lastKeptEvent: LabEvent | undefined;
  let provisionalEvents: LabEvent[] = [];
  let lastNodeStartAt = -Infinity;
  for (const event of events) {
    if (event.type === 'node' && event.action === 'start') lastNodeStartAt = getEventTime(event);
    if (event.type !== 'link') continue;
    const isRightAfterStart = getEventTime(event) - lastNodeStartAt < reapplyLinksMs;
    if (!isRightAfterStart) {
      // The earlier faults did not return in time, so any provisional events are kept.
      lastKeptEvent = provisionalEvents.at(-1) ?? lastKeptEvent;
      provisionalEvents = [];
    }
    const hadFaults = lastKeptEvent?.action === 'change';
    if (reportsSameFaults(event, lastKeptEvent)) {
      for (const repeatedEvent of [...provisionalEvents, event]) repeatedEvents.add(repeatedEvent);
      provisionalEvents = [];
    } else if (isRightAfterStart && hadFaults) {
      provisionalEvents.push(event);
    } else {
      lastKeptEvent = event;
    }
  }
  return events.filter((event) => !repeatedEvents.has(event));
}

/** Whether a link event reports faults, and the same ones as an earlier event. */
function reportsSameFaults(event: LabEvent, earlierEvent: LabEvent | undefined): boolean {
  return (
    event.action === 'change' && earlierEvent !== undefined && event.attributes['is'] === earlierEvent.attributes['is']
  );
}

/**
 * Finds the event with which a present state began, among the events that begin or end such a state. A view can show a
 * state before its event has arrived, and the event of an earlier state must not date it then.
 */
export function findOnsetEvent(
  events: readonly LabEvent[],
  onsetAction: string,
  endActions: readonly string[],
): LabEvent | undefined {
  const event = events.findLast(({ action }) => action === onsetAction || endActions.includes(action));
  return event?.action === onsetAction ? event : undefined;
}

/**
 * Returns when the state that an event reports began. Null if the event came right after observation started, because
 * the state may then be older.
 */
export function findOnsetTime(event: LabEvent | undefined, events: readonly LabEvent[]): Millis | null {
  if (event === undefined) return null;
  // An event of the type `recorder` marks the start of observation.
  const observationStart = events.slice(0, events.indexOf(event)).findLast(({ type }) => type === 'recorder');
  const isRightAfterObservationStart =
    observationStart !== undefined && getEventTime(event) - getEventTime(observationStart) < changeSettleMs;
  return isRightAfterObservationStart ? null : getEventTime(event);
}
