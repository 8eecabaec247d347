import type { Replication } from '../../../shared/model/replication.ts';

/**
 * The traits of PostgreSQL's streaming replication from a primary to its standbys, with the terms that Quorate shows
 * for it.
 */
export const streamingReplication: Replication = {
  protocol: 'postgres-stream',
  traits: {
    decides: 'promotion',
    label: 'streaming',
    words: {
      leader: 'primary',
      leaders: 'primaries',
      follower: 'standby',
      term: 'timeline',
      inTerm: 'on timeline',
      id: 'Server ID',
    },
    lagSource: 'as reported by the primary',
    forecast: { afterWipe: 'replace' },
  },
};
