import { getEventTime } from '../../../shared/incident/onset.ts';
import type { LabEvent } from '../../../shared/model/event.ts';

/** A gap in the recording up to this long, such as a reload of the page, does not begin a new period. */
const briefGapMs = 30_000;

/** The time that is shown before an incident, as a share of its duration. It has room for the former leaders' names. */
const leadInShare = 0.2;

/**
 * Returns the time from which the flight recorder shows everything: shortly before the present incident, but not before
 * the lab was opened. Null if there are no events.
 */
export function findFrameStart(events: readonly LabEvent[], incidentAt: number | null, present: number): number | null {
  const switches = events.filter(({ type }) => type === 'recorder');
  const opening =
    switches.findLast((event, index) => {
      const stop = switches[index - 1];
      if (event.action !== 'start') return false;
      // A gap with a cause, such as sleep, has a mark that must stay in view.
      return (
        stop === undefined || (!('cause' in stop.attributes) && getEventTime(event) - getEventTime(stop) > briefGapMs)
      );
    }) ?? events[0];
  if (opening === undefined) return null;
  const openedAt = getEventTime(opening);
  return incidentAt === null ? openedAt : Math.max(openedAt, incidentAt - leadInShare * (present - incidentAt));
}

/**
 * Returns the label of a bar if it fits, or else its first part, e.g. `node-1` for `node-1 · term 3`. Empty if neither
 * fits. The width of a character allows for wide fonts.
 */
export function fitBarLabel(label: string, widthPx: number): string {
  return [label, ...label.split(' · ', 1)].find((text) => text.length * 6.6 + 12 <= widthPx) ?? '';
}
