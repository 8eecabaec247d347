import { raftRoleNames, type Replication } from '../../../shared/model/replication.ts';

// These constants duplicate the products' replication traits, because tests of shared/ and renderer/ cannot import
// electron/. products/traits.test.ts checks that they match the originals.

export const ovsdbRaft: Replication = {
  protocol: 'ovsdb-raft',
  traits: {
    decides: 'majority',
    label: 'ovsdb raft',
    words: raftRoleNames,
    listsVoters: true,
    electionSpread: 1000,
    forecast: { timeoutName: 'election timer', handsOverOnStop: true, afterWipe: 'replace' },
  },
};

export const ovsdbSync: Replication = {
  protocol: 'ovsdb-sync',
  traits: {
    decides: 'promotion',
    label: 'active-backup',
    words: { leader: 'active', follower: 'backup', term: 'term', inTerm: 'in term', id: 'Server ID' },
    lagSource: 'compared row by row',
  },
};

export const corosync: Replication = {
  protocol: 'corosync',
  traits: {
    decides: 'majority',
    label: 'corosync',
    words: { ...raftRoleNames, id: 'Node ID' },
    startsWithAllVoters: true,
    needsAllLinks: true,
    manager: 'Pacemaker',
  },
};

export const dqlite: Replication = {
  protocol: 'dqlite',
  traits: {
    decides: 'majority',
    label: 'dqlite',
    words: { ...raftRoleNames, id: 'Raft ID' },
    assignsVotes: true,
    forwardsWrites: true,
    forecast: { handsOverOnStop: true, afterWipe: 'replace' },
  },
};

export const streaming: Replication = {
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

/** Returns the replication traits of this protocol. Throws if the protocol is unknown. */
export function getFakeReplication(protocol: string): Replication {
  const replication = [ovsdbRaft, ovsdbSync, corosync, dqlite, streaming].find((one) => one.protocol === protocol);
  if (replication === undefined) throw new Error(`No fake has the protocol ${protocol}.`);
  return replication;
}
