import { getEventTime } from '../../../shared/incident/onset.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { parseSnapshotStep } from '../../../shared/model/snapshot.ts';
import { labWords } from '../words.ts';

const words = labWords.recorder;
const isSnapshotRunEvent = ({ type, attributes }: LabEvent): boolean =>
  type === 'run' && ['take-snapshot', 'restore-snapshot'].includes(attributes['kind'] ?? '');

/**
 * Returns the flight recorder's label for a snapshot or restore, e.g. `Snapshot before-upgrade` or
 * `Restored to before-upgrade`. Null for other runs, and for the end of one that did not succeed.
 */
export function findSnapshotLabel({ action, attributes }: LabEvent): string | null {
  const name = attributes['snapshot'];
  const isEnd = action === 'end';
  const isUnsuccessfulEnd = isEnd && attributes['state'] !== 'done';
  if (name === undefined || isUnsuccessfulEnd) return null;
  // A walkthrough takes a snapshot at the start of each of its steps, and names it after the step.
  const step = parseSnapshotStep(name);
  const isTaking = attributes['kind'] === 'take-snapshot';
  if (step !== null) return (isTaking ? words.stepBegins : words.backToStep)(step);
  if (isTaking) return (isEnd ? words.snapshotTaken : words.takingSnapshot)(name);
  return (isEnd ? words.restored : words.restoring)(name);
}

/**
 * Lists the periods in which snapshots were taken or restored, in milliseconds since 1970. `to` is Infinity for a run
 * that has not ended.
 */
export function listSnapshotRuns(
  events: readonly LabEvent[],
): readonly { startEvent: LabEvent; from: number; to: number }[] {
  const runEvents = events.filter(isSnapshotRunEvent);
  return runEvents
    .filter(({ action }) => action === 'start')
    .map((start) => {
      const from = getEventTime(start);
      const end = runEvents.find(
        (event) => event.action === 'end' && event.actor_id === start.actor_id && getEventTime(event) >= from,
      );
      return { startEvent: start, from, to: end === undefined ? Infinity : getEventTime(end) };
    });
}

/**
 * Collects the events that get no label of their own, because they are part of taking or restoring a snapshot. These
 * are the engine's events during such a run, and the start event of a run that has ended.
 * @param lagMs how late the engine's events may be
 */
export function collectSnapshotEvents(events: readonly LabEvent[], lagMs: number): ReadonlySet<LabEvent> {
  const snapshotEvents = new Set<LabEvent>();
  for (const { startEvent, from, to } of listSnapshotRuns(events)) {
    const hasEnded = to !== Infinity;
    if (hasEnded) snapshotEvents.add(startEvent);
    for (const event of events)
      if (event.type !== 'run' && getEventTime(event) >= from && getEventTime(event) <= to + lagMs)
        snapshotEvents.add(event);
  }
  return snapshotEvents;
}
