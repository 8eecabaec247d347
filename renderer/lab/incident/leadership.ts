import type { IncidentFault } from '../../../shared/incident/incident-fault.ts';
import { getEventTime } from '../../../shared/incident/onset.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';
import { eventBurstMs } from '../recorder/marks.ts';

/** A report of who leads a database. */
export interface LeadershipReport {
  readonly database: DatabaseView;
  readonly at: Millis;
  /** Null if nobody leads, and undefined if it is not known from now on. */
  readonly leader: string | null | undefined;
  /** The last node that led before. Undefined in the first report of a recording, which is therefore no change. */
  readonly previous: string | undefined;
  /** Set if that node leads in the same term as before, which means that there was no election. */
  readonly isSameTerm?: boolean;
}

/** Lists who has led a database, oldest first. */
export function listLeadership(database: DatabaseView, events: readonly LabEvent[]): readonly LeadershipReport[] {
  const reports: LeadershipReport[] = [];
  let previous: string | undefined;
  let previousTerm: string | undefined;
  for (const event of events) {
    const { type, action, actor_id, attributes } = event;
    if (type === 'recorder') {
      previous = undefined;
      reports.push({ database, at: getEventTime(event), leader: undefined, previous });
    } else if (actor_id === database.id && ['leader', 'active', 'no-leader', 'none-active'].includes(action)) {
      const leader = attributes['node'] ?? null;
      const isSameTerm = leader === previous && previousTerm !== undefined && attributes['term'] === previousTerm;
      reports.push({ database, at: getEventTime(event), leader, previous, isSameTerm });
      if (leader !== null) previousTerm = attributes['term'];
      previous = leader ?? previous;
    }
  }
  return reports;
}

/** Returns who led a database at a time: null if nobody did, and undefined if that was not observed. */
export const findLeaderAt = (
  database: DatabaseView,
  events: readonly LabEvent[],
  time: Millis,
): LeadershipReport['leader'] => listLeadership(database, events).findLast(({ at }) => at <= time)?.leader;

/** Returns the last node that was seen to lead a database alone until a time. */
export const findLastLeader = (database: DatabaseView, events: readonly LabEvent[], time: Millis): string | null =>
  listLeadership(database, events).findLast(({ at, leader }) => at <= time && typeof leader === 'string')?.leader ??
  null;

/** Whether the present leader of a database is known to have led when each of these faults began. */
export const hasKeptLeader = (
  database: DatabaseView,
  events: readonly LabEvent[],
  faults: readonly IncidentFault[],
): boolean =>
  faults.every(
    ({ at }) => at !== null && findLeaderAt(database, events, at - eventBurstMs) === getTally(database).leader,
  );

/** Returns the leader of a database if a fault has taken it down, or has cut it off from most nodes. */
export function findHitLeader(
  database: DatabaseView,
  events: readonly LabEvent[],
  fault: IncidentFault,
): string | undefined {
  const leader = fault.at === null ? null : findLeaderAt(database, events, fault.at - eventBurstMs);
  return [...fault.nodes, ...(fault.sides?.[0] ?? [])].find((node) => node === leader);
}
