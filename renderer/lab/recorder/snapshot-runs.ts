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
  if (step !== null) return (attributes['kind'] === 'take-snapshot' ? words.stepBegins : words.backToStep)(step);
  if (attributes['kind'] === 'take-snapshot') return (isEnd ? words.snapshot : words.taking)(name);
  return (isEnd ? words.restored : words.restoring)(name);
}

/**
 * Lists the periods in which snapshots were taken or restored, in milliseconds since 1970. `to` is Infinity for a run
 * that has not ended.
 */
export function listSnapshotRuns(
  events: readonly LabEvent[],
): readonly { start: LabEvent; from: number; to: number }[] {
  const runs = events.filter(isSnapshotRunEvent);
  return runs
    .filter(({ action }) => action === 'start')
    .map((start) => {
      const from = time(start);
      const end = runs.find((one) => one.action === 'end' && one.actor_id === start.actor_id && time(one) >= from);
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
