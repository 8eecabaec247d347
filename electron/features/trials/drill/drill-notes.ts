import { findDrillEvent, type DrillView, type DrillEvent, type DrillOutcome } from '../../../../shared/model/drill.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { findLongestWriteGap, wasInterrupted } from '../checks/pauses.ts';
import type { WriteHistory } from '../write-history.ts';

/**
 * Returns the events (laps) of a drill's timeline. If writes were interrupted, it adds the last good write before the
 * gap and the first one after it.
 */
export function addWriteEvents(
  observed: readonly DrillEvent[],
  history: WriteHistory,
  faultAt: Millis,
): DrillView['laps'] {
  const hasNewLeader = findDrillEvent({ laps: observed }, 'leader') !== undefined;
  // If no write failed and the leader stayed, nothing was unstable, so the event `settled` is left out.
  if (!wasInterrupted(history, faultAt)) return observed.filter(({ id }) => hasNewLeader || id !== 'settled');
  const { lastAckBefore, firstAckAfter } = findLongestWriteGap(history, faultAt);
  const writeEvents = [
    ...(lastAckBefore === null ? [] : [{ id: 'last-write', title: 'Last good write', ms: lastAckBefore - faultAt }]),
    ...(firstAckAfter === null ? [] : [{ id: 'first-write', title: 'First good write', ms: firstAckAfter - faultAt }]),
  ];
  // Without a new leader, the roles may look stable only because the cluster has not noticed the fault yet. Drop such a
  // premature `settled` event.
  const isEarly = ({ id, ms }: DrillEvent) =>
    id === 'settled' && !hasNewLeader && (firstAckAfter === null || ms < firstAckAfter - faultAt);
  return [...observed.filter((lap) => !isEarly(lap)), ...writeEvents].toSorted((a, b) => a.ms - b.ms);
}

/**
 * Formats the note that the measuring step shows while it runs.
 * @param instabilityReason why the roles are not stable, or null
 */
export function formatDrillProgress(sinceFaultMs: number, working: boolean, instabilityReason: string | null): string {
  const state = working ? 'writes work' : 'writes fail';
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
  const { length } = findLongestWriteGap(history, faultAt);
  const gap = length === null ? '' : `${(length / 1000).toFixed(2)} s without an acknowledged write`;
  if (outcome === 'uninterrupted') return `No write failed; longest time between two writes: ${(length ?? 0) / 1000} s`;
  if (outcome === 'recovered') return gap;
  return `Not stable within ${timeoutSeconds} s: ${instabilityReason ?? 'writes fail'}`;
}
