import { getEventTime as time } from '../../../shared/incident/onset.ts';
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
  if (name === undefined || (action === 'end' && attributes['state'] !== 'done')) return null;
  const isEnd = action === 'end';
  // A walkthrough takes a snapshot at the start of each of its steps, and names it after the step.
  const step = parseSnapshotStep(name);
  const isTaking = attributes['kind'] === 'take-snapshot';
  if (step !== null) return (isTaking ? words.stepBegins : words.backToStep)(step);
  if (isTaking) return (isEnd ? words.snapshot : words.taking)(name);
  return (isEnd ? words.restored : words.restoring)(name);
}

/**
 * Lists the periods in which snapshots were taken or restored, in milliseconds since 1970. `to` is Infinity for a run
 * that has not ended.
 */
export function listSnapshotRuns(
  events: readonly LabEvent[],
): readonly { start: LabEvent; from: number; to: number }[] {
  const runEvents = events.filter(isSnapshotRunEvent);
  return runEvents
    .filter(({ action }) => action === 'start')
    .map((start) => {
      const from = time(start);
      const end = runEvents.find(
        (event) => event.action === 'end' && event.actor_id === start.actor_id && time(event) >= from,
      );
      return { start, from, to: end === undefined ? Infinity : time(end) };
    });
}

/**
 * Collects the events that get no label because they are part of taking or restoring a snapshot: what happened to the
 * nodes meanwhile, and the start of a finished run.
 * @param lagMs how late the engine's events may be
 */
export function collectSnapshotEvents(events: readonly LabEvent[], lagMs: number): ReadonlySet<LabEvent> {
  const snapshotEvents = new Set<LabEvent>();
  for (const { start, from, to } of listSnapshotRuns(events)) {
    if (to !== Infinity) snapshotEvents.add(start);
    for (const event of events)
      if (event.type !== 'run' && time(event) >= from && time(event) <= to + lagMs) snapshotEvents.add(event);
  }
  return snapshotEvents;
}
