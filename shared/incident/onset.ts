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
 * Filters out link events that only restore the previous state. These occur when a node starts and its faults are
 * reapplied, and when observation of the lab resumes.
 */
export function dropRepeatedLinkEvents(events: readonly LabEvent[]): readonly LabEvent[] {
  const repeated = new Set<LabEvent>();
  // `steady` is the last link event that counts, and `sinceStart` has those that closely followed a node's start.
  let steady: LabEvent | undefined;
  let sinceStart: LabEvent[] = [];
  let startedAt = -Infinity;
  for (const event of events) {
    if (event.type === 'node' && event.action === 'start') startedAt = getEventTime(event);
    if (event.type !== 'link') continue;
    const isRightAfterStart = getEventTime(event) - startedAt < reapplyLinksMs;
    if (!isRightAfterStart) [steady, sinceStart] = [sinceStart.at(-1) ?? steady, []];
    if (event.action === 'change' && steady !== undefined && event.attributes['is'] === steady.attributes['is'])
      for (const one of [...sinceStart.splice(0), event]) repeated.add(one);
    else if (isRightAfterStart && steady?.action === 'change') sinceStart.push(event);
    else steady = event;
  }
  return events.filter((event) => !repeated.has(event));
}

/**
 * Returns when the state that an event reports began. Null if the event came right after observation started, so the
 * state may be older.
 */
export function findOnsetTime(event: LabEvent | undefined, events: readonly LabEvent[]): Millis | null {
  if (event === undefined) return null;
  const start = events.slice(0, events.indexOf(event)).findLast(({ type }) => type === 'recorder');
  return start !== undefined && getEventTime(event) - getEventTime(start) < changeSettleMs ? null : getEventTime(event);
}
