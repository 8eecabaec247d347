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
 * Filters out link events that only re-establish the previous state of the links. They occur when a node starts, since
 * its link faults are lost and then reapplied. They also occur when observation of the lab resumes.
 */
export function dropRepeatedLinkEvents(events: readonly LabEvent[]): readonly LabEvent[] {
  const repeatedEvents = new Set<LabEvent>();
  // The last link event that counts, which describes the steady state of the links.
  let steadyStateEvent: LabEvent | undefined;
  // Link events that closely followed a node's start. They are dropped if the links then return to the steady state.
  let eventsAfterStart: LabEvent[] = [];
  let lastNodeStartAt = -Infinity;
  for (const event of events) {
    if (event.type === 'node' && event.action === 'start') lastNodeStartAt = getEventTime(event);
    if (event.type !== 'link') continue;
    const isRightAfterStart = getEventTime(event) - lastNodeStartAt < reapplyLinksMs;
    if (!isRightAfterStart) {
      // The links did not return to the steady state in time, so the events after the start count.
      steadyStateEvent = eventsAfterStart.at(-1) ?? steadyStateEvent;
      eventsAfterStart = [];
    }
    // The attribute `is` describes the state of the links after the event.
    const restoresSteadyState =
      event.action === 'change' &&
      steadyStateEvent !== undefined &&
      event.attributes['is'] === steadyStateEvent.attributes['is'];
    if (restoresSteadyState) {
      for (const repeatedEvent of [...eventsAfterStart, event]) repeatedEvents.add(repeatedEvent);
      eventsAfterStart = [];
    } else if (isRightAfterStart && steadyStateEvent?.action === 'change') eventsAfterStart.push(event);
    else steadyStateEvent = event;
  }
  return events.filter((event) => !repeatedEvents.has(event));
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
