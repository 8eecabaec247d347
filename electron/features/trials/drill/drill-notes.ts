import { lapOf, type DrillView, type Lap, type Outcome } from '../../../../shared/model/drill.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { longestGap, wasInterrupted } from '../checks/pauses.ts';
import type { History } from '../history.ts';

/** Adds the last and the first good write to the events, if writes were interrupted. */
export function lapsWithWrites(seen: readonly Lap[], history: History, at: Millis): DrillView['laps'] {
  const moved = lapOf({ laps: seen }, 'leader') !== undefined;
  if (!wasInterrupted(history, at)) return seen.filter(({ id }) => moved || id !== 'settled');
  const { last, first } = longestGap(history, at);
  const written = [
    ...(last === null ? [] : [{ id: 'last-write', title: 'Last good write', ms: last - at }]),
    ...(first === null ? [] : [{ id: 'first-write', title: 'First good write', ms: first - at }]),
  ];
  // Without a new leader, the roles can look stable only because the cluster has not noticed the fault yet.
  const isEarly = ({ id, ms }: Lap) => id === 'settled' && !moved && (first === null || ms < first - at);
  return [...seen.filter((lap) => !isEarly(lap)), ...written].toSorted((a, b) => a.ms - b.ms);
}

/**
 * The current state during the measurement.
 * @param ms since the fault
 * @param roles why the roles are not stable, or null
 */
export function progressNote(ms: number, working: boolean, roles: string | null): string {
  const state = working ? 'writes work' : 'writes fail';
  return `${(ms / 1000).toFixed(1)} s: ${state}${roles === null ? '' : `. ${roles}`}`;
}

/** The result of the measurement. @param limit seconds */
export function outcomeNote(
  outcome: Outcome | null,
  history: History,
  at: Millis,
  limit: number,
  roles: string | null,
): string {
  const { length } = longestGap(history, at);
  const gap = length === null ? '' : `${(length / 1000).toFixed(2)} s without an acknowledged write`;
  if (outcome === 'uninterrupted') return `No write failed; longest time between two writes: ${(length ?? 0) / 1000} s`;
  if (outcome === 'recovered') return gap;
  return `Not stable within ${limit} s: ${roles ?? 'writes fail'}`;
}
