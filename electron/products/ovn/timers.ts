import type { ProductTimer } from '../../core/recipes/timers.ts';
import { northbound, southbound } from './info.ts';

/**
 * Returns the Raft election timers of both databases. They have no restore command, because
 * `cluster/change-election-timer` only works on the leader, and at most doubles the value.
 */
export const listElectionTimers = (defaultMs: number): readonly ProductTimer[] =>
  [northbound, southbound].map(({ id, short }) => ({
    name: `election-timer of ${short}`,
    defaultMs,
    setting: 'electionTimer',
    read: ({ view }) => Promise.resolve(view.databases.find((database) => database.id === id)?.electionTimer ?? null),
  }));
