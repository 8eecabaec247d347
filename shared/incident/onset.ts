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
 * Filters out link events that only restore the previous state. They occur when a node starts, since its link faults
 * are lost and then reapplied. They also occur when observation of the lab resumes.
 */
export function dropRepeatedLinkEvents(events: readonly LabEvent[]): readonly LabEvent[] {
  const repeated = new Set<LabEvent>();
  // `steady` is the last link event that counts, so it describes the steady state of the links. `heldEvents` are the
  // link events that closely followed a node's start. Those are dropped if the links then return to the steady state.
  let steady: LabEvent | undefined;
  let heldEvents: LabEvent[] = [];
  let startedAt = -Infinity;
  for (const event of events) {
    if (event.type === 'node' && event.action === 'start') startedAt = getEventTime(event);
    if (event.type !== 'link') continue;
    const isRightAfterStart = getEventTime(event) - startedAt < reapplyLinksMs;
    if (!isRightAfterStart) {
      // The links did not return to the steady state in time, so the held events count.
      steady = heldEvents.at(-1) ?? steady;
      heldEvents = [];
    }
    // The attribute `is` describes the state of the links after the event.
    const restoresSteadyState =
      event.action === 'change' && steady !== undefined && event.attributes['is'] === steady.attributes['is'];
    if (restoresSteadyState) {
      for (const repeatedEvent of [...heldEvents, event]) repeated.add(repeatedEvent);
      heldEvents = [];
    } else if (isRightAfterStart && steady?.action === 'change') heldEvents.push(event);
    else steady = event;
  }
  return events.filter((event) => !repeated.has(event));
}

/**
 * Returns when the state that an event reports began. Null if the event came right after observation started (an event
 * of type `recorder`), because the state may then be older.
 */
export function findOnsetTime(event: LabEvent | undefined, events: readonly LabEvent[]): Millis | null {
  if (event === undefined) return null;
  const observationStart = events.slice(0, events.indexOf(event)).findLast(({ type }) => type === 'recorder');
  return observationStart !== undefined && getEventTime(event) - getEventTime(observationStart) < changeSettleMs
    ? null
    : getEventTime(event);
}
