import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import { getFakeReplication } from './traits.ts';

/** Builds a replica on `node-<n>` for tests: a follower in term 3 with the server id `000<n>`, unless overridden. */
export function replica(number: number, overrides: Partial<Replica> = {}): Replica {
  return {
    node: `node-${number}`,
    kind: 'voter',
    role: 'follower',
    status: 'cluster member',
    connected: true,
    leads: false,
    votes: true,
    term: 3,
    index: 20,
    leader: null,
    vote: null,
    serverId: `000${number}`,
    clusterId: 'c1d0',
    address: `tcp:172.28.31.${10 + number}:6643`,
    log: '[2, 21]',
    notCommitted: 0,
    connections: [],
    servers: [],
    source: 'test',
    observedAt: 1000,
    answers: true,
    ...overrides,
  };
}

/** Builds a database view for tests: OVN Northbound with these replicas, unless overridden. */
export function database(replicas: readonly Replica[], overrides: Partial<DatabaseView> = {}): DatabaseView {
  return {
    id: 'nb',
    title: 'OVN Northbound',
    short: 'OVN NB',
    ...getFakeReplication(overrides.protocol ?? 'ovsdb-raft'),
    electionTimer: 1000,
    replicas,
    ...overrides,
  };
}

/** The state of a voter: `up` responds, `silent` is unresponsive, and `cut` responds but reaches no other voter. */
export type VoterCondition = 'up' | 'silent' | 'cut';

/**
 * Builds a Raft database as its nodes report it, with one condition per node. If `hasLeader`, the first voter that is
 * up leads.
 */
export function cluster(
  conditions: readonly VoterCondition[],
  hasLeader = true,
  overrides: Partial<DatabaseView> = {},
): DatabaseView {
  const numbers = conditions.map((_, i) => i + 1);
  const servers = numbers.map((n) => ({ id: `000${n}`, address: `tcp:172.28.31.${10 + n}:6643`, node: `node-${n}` }));
  const leaderNumber = conditions.indexOf('up') + 1;
  const isUp = (n: number) => conditions[n - 1] === 'up';
  return database(
    numbers.map((n) => {
      const connections = numbers
        .filter((other) => other !== n)
        .map((other) => (isUp(n) && isUp(other) ? `->000${other}` : `(->000${other})`));
      const leads = hasLeader && n === leaderNumber;
      return replica(n, {
        answers: conditions[n - 1] !== 'silent',
        leads,
        role: leads ? 'leader' : isUp(n) ? 'follower' : 'candidate',
        kind: leads ? 'leader' : isUp(n) ? 'voter' : 'candidate',
        leader: hasLeader && isUp(n) ? `node-${leaderNumber}` : null,
        connected: isUp(n),
        connections,
        peers: numbers.filter((other) => other !== n && isUp(n) && isUp(other)).map((other) => `000${other}`),
        servers,
      });
    }),
    overrides,
  );
}

/**
 * The state of a dqlite server: `up`, `silent` (its daemon does not respond), `paused`, `gone`, or `cut`
 * (disconnected by the engine).
 */
export type DqliteCondition = 'up' | 'silent' | 'paused' | 'gone' | 'cut';

/**
 * Builds a dqlite database as its nodes report it, with one condition per node. If `hasLeader`, the first voter that is
 * up leads.
 * @param roles the roles that LXD assigned; servers without one are voters
 */
export function dqlite(
  conditions: readonly DqliteCondition[],
  hasLeader = true,
  roles: readonly string[] = [],
): DatabaseView {
  const role = (n: number) => roles[n - 1] ?? 'voter';
  const numbers = conditions.map((_, i) => i + 1);
  const servers = numbers.map((n) => ({
    id: String(n),
    address: `172.28.31.${10 + n}:8443`,
    node: `node-${n}`,
    role: role(n),
  }));
  const leaderNumber = numbers.find((n) => conditions[n - 1] === 'up' && role(n) === 'voter');
  const kinds = { voter: 'voter', 'stand-by': 'standby', spare: 'spare' } as const;
  const unresponsiveKinds = { silent: 'unknown', paused: 'frozen', gone: 'gone' } as const;
  return database(
    numbers.map((n) => {
      const condition = conditions[n - 1] ?? 'up';
      const answers = condition === 'up' || condition === 'cut';
      const leads = hasLeader && condition === 'up' && n === leaderNumber;
      const kind = kinds[role(n) as keyof typeof kinds];
      return replica(n, {
        kind: leads ? 'leader' : condition === 'up' || condition === 'cut' ? kind : unresponsiveKinds[condition],
        role: leads ? 'leader' : role(n),
        status: null,
        connected: null,
        leads: answers && condition !== 'cut' ? leads : null,
        votes: role(n) === 'voter',
        leader: hasLeader && condition === 'up' && role(n) === 'voter' ? `node-${leaderNumber}` : null,
        index: null,
        serverId: String(n),
        clusterId: null,
        address: servers[n - 1]?.address ?? null,
        log: null,
        notCommitted: null,
        servers,
        answers,
        ...(condition === 'cut' ? { cut: true as const } : {}),
      });
    }),
    { id: 'dqlite', title: 'LXD database', short: 'dqlite', protocol: 'dqlite', electionTimer: null },
  );
}

/**
 * The state of an active-backup server. `active` and `backup` respond. `silent` is an unresponsive backup. `dead` (its
 * node is gone) and `stopped` were active and do not respond. `cut` is active but disconnected.
 */
export type SyncCondition = 'active' | 'backup' | 'silent' | 'dead' | 'stopped' | 'cut';

const kinds: Partial<Record<SyncCondition, Replica['kind']>> = { dead: 'gone', silent: 'unknown', stopped: 'stopped' };

/**
 * Builds an active-backup database as its nodes report it, with one condition per node. The backups replicate from the
 * node numbered `source`, and are connected and up to date.
 */
export function activeBackup(
  conditions: readonly SyncCondition[],
  source = 1,
  overrides: Partial<DatabaseView> = {},
): DatabaseView {
  const replicas = conditions.map((condition, i) => {
    const active = ['active', 'dead', 'stopped', 'cut'].includes(condition);
    const answers = !['silent', 'dead', 'stopped'].includes(condition);
    const sync = { from: `tcp:172.28.31.${10 + source}:6641`, node: `node-${source}`, connected: true, behind: 0 };
    return replica(i + 1, {
      kind: kinds[condition] ?? (active ? 'active' : 'standby'),
      role: active ? 'active' : 'backup',
      status: null,
      connected: null,
      leads: active,
      votes: false,
      term: null,
      index: null,
      serverId: null,
      clusterId: null,
      address: `tcp:172.28.31.${11 + i}:6641`,
      log: null,
      notCommitted: null,
      leader: active ? `node-${i + 1}` : `node-${source}`,
      answers,
      ...(active ? {} : { sync: { ...sync, exclude: [], mode: 'async' } }),
      ...(condition === 'cut' ? { cut: true as const } : {}),
    });
  });
  return database(replicas, { protocol: 'ovsdb-sync', electionTimer: null, ...overrides });
}
