import { findDrillEvent, type DrillView, type DrillEvent, type DrillOutcome } from '../../../../shared/model/drill.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { findLongestWriteGap, wasInterrupted } from '../checks/pauses.ts';
import type { WriteHistory } from '../write-history.ts';

/**
 * Returns the events of a drill's timeline. If writes were interrupted, it adds the last good write before the gap and
 * the first one after it.
 */
export function addWriteEvents(
  observedEvents: readonly DrillEvent[],
  history: WriteHistory,
  faultAt: Millis,
): DrillView['laps'] {
  const hasNewLeader = findDrillEvent({ laps: observedEvents }, 'leader') !== undefined;
  // If no write failed and the leader stayed, nothing was unstable, so the event `settled` is left out.
  if (!wasInterrupted(history, faultAt)) return observedEvents.filter(({ id }) => hasNewLeader || id !== 'settled');
  const { lastAckBefore, firstAckAfter } = findLongestWriteGap(history, faultAt);
  const writeEvents = [
    ...(lastAckBefore === null ? [] : [{ id: 'last-write', title: 'Last good write', ms: lastAckBefore - faultAt }]),
    ...(firstAckAfter === null ? [] : [{ id: 'first-write', title: 'First good write', ms: firstAckAfter - faultAt }]),
  ];
  // Without a new leader, the roles may look stable only because the cluster has not noticed the fault yet. Drop such a
  // premature `settled` event.
  const isPrematurelySettled = ({ id, ms }: DrillEvent) =>
    id === 'settled' && !hasNewLeader && (firstAckAfter === null || ms < firstAckAfter - faultAt);
  return [...observedEvents.filter((event) => !isPrematurelySettled(event)), ...writeEvents].toSorted(
    (a, b) => a.ms - b.ms,
  );
}

/**
 * Formats the note that the measuring step shows while it runs.
 * @param instabilityReason why the roles are not stable, or null
 */
export function formatDrillProgress(
  sinceFaultMs: number,
  areWritesWorking: boolean,
  instabilityReason: string | null,
): string {
  const state = areWritesWorking ? 'writes work' : 'writes fail';
  return `${(sinceFaultMs / 1000).toFixed(1)} s: ${state}${instabilityReason === null ? '' : `. ${instabilityReason}`}`;
}

/** Formats the note that the measuring step shows when it has ended. */
export function formatDrillOutcome(
  outcome: DrillOutcome | null,
  history: WriteHistory,
  faultAt: Millis,
  timeoutSeconds: number,
  instabilityReason: string | null,
): string {
  const { durationMs: gapMs } = findLongestWriteGap(history, faultAt);
  const gapText = gapMs === null ? '' : `${(gapMs / 1000).toFixed(2)} s without an acknowledged write`;
  if (outcome === 'uninterrupted') return `No write failed; longest time between two writes: ${(gapMs ?? 0) / 1000} s`;
  if (outcome === 'recovered') return gapText;
  return `Not stable within ${timeoutSeconds} s: ${instabilityReason ?? 'writes fail'}`;
}
