import type { LabEvent } from '../model/event.ts';
import type { Millis } from '../model/observed.ts';

/** In ms. On a busy machine, the nodes of one change of links can be this far apart. */
export const settling = 2500;

/** In ms. A node that starts has the faults of its links again within this time. */
const relinking = 10_000;

export const timeOf = (event: LabEvent): Millis => Date.parse(event.timestamp);

/**
 * The events without those of links that are as before: after a node has started, and when the lab is observed again.
 */
export function withoutRelinking(events: readonly LabEvent[]): readonly LabEvent[] {
  const repeated = new Set<LabEvent>();
  let steady: LabEvent | undefined;
  let sinceStart: LabEvent[] = [];
  let startedAt = -Infinity;
  for (const event of events) {
    if (event.type === 'node' && event.action === 'start') startedAt = timeOf(event);
    if (event.type !== 'link') continue;
    const isEarly = timeOf(event) - startedAt < relinking;
    if (!isEarly) [steady, sinceStart] = [sinceStart.at(-1) ?? steady, []];
    if (event.action === 'change' && steady !== undefined && event.attributes['is'] === steady.attributes['is'])
      for (const one of [...sinceStart.splice(0), event]) repeated.add(one);
    else if (isEarly && steady?.action === 'change') sinceStart.push(event);
    else steady = event;
  }
  return events.filter((event) => !repeated.has(event));
}

/** When the state that a view has shown began. Null if it was only found, when the observation began. */
export function beginningOf(event: LabEvent | undefined, events: readonly LabEvent[]): Millis | null {
  if (event === undefined) return null;
  const start = events.slice(0, events.indexOf(event)).findLast(({ type }) => type === 'recorder');
  return start !== undefined && timeOf(event) - timeOf(start) < settling ? null : timeOf(event);
}
