import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import { replicationOf } from './traits.ts';

/** A replica of `node-<n>` for tests: a follower in term 3 with server id `000<n>`, changed by `facts`. */
export function replica(number: number, facts: Partial<Replica> = {}): Replica {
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
    ...facts,
  };
}

/** A database for tests, changed by `facts`. */
export function database(replicas: readonly Replica[], facts: Partial<DatabaseView> = {}): DatabaseView {
  return {
    id: 'nb',
    title: 'OVN Northbound',
    short: 'OVN NB',
    ...replicationOf(facts.protocol ?? 'ovsdb-raft'),
    electionTimer: 1000,
    replicas,
    ...facts,
  };
}

/** The state of a voter: `up` responds, `silent` does not, `cut` responds but reaches no other voter. */
export type VoterCondition = 'up' | 'silent' | 'cut';

/** A Raft database for tests, as its nodes report it. If `led`, the first voter that is up leads. */
export function cluster(
  conditions: readonly VoterCondition[],
  led = true,
  facts: Partial<DatabaseView> = {},
): DatabaseView {
  const numbers = conditions.map((_, i) => i + 1);
  const servers = numbers.map((n) => ({ id: `000${n}`, address: `tcp:172.28.31.${10 + n}:6643`, node: `node-${n}` }));
  const first = conditions.indexOf('up') + 1;
  const up = (n: number) => conditions[n - 1] === 'up';
  return database(
    numbers.map((n) => {
      const connections = numbers
        .filter((other) => other !== n)
        .map((other) => (up(n) && up(other) ? `->000${other}` : `(->000${other})`));
      const leads = led && n === first;
      return replica(n, {
        answers: conditions[n - 1] !== 'silent',
        leads,
        role: leads ? 'leader' : up(n) ? 'follower' : 'candidate',
        kind: leads ? 'leader' : up(n) ? 'voter' : 'candidate',
        leader: led && up(n) ? `node-${first}` : null,
        connected: up(n),
        connections,
        peers: numbers.filter((other) => other !== n && up(n) && up(other)).map((other) => `000${other}`),
        servers,
      });
    }),
    facts,
  );
}

/**
 * The state of a dqlite server: `up`, `silent` (its daemon does not respond), `paused`, `gone`, or `cut`
 * (disconnected by the engine).
 */
export type DqliteCondition = 'up' | 'silent' | 'paused' | 'gone' | 'cut';

/**
 * A dqlite database for tests, as its nodes report it. If `led`, the first voter that is up leads.
 * @param roles the roles that LXD assigned; servers without one are voters
 */
export function dqlite(
  conditions: readonly DqliteCondition[],
  led = true,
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
  const first = numbers.find((n) => conditions[n - 1] === 'up' && role(n) === 'voter');
  const kinds = { voter: 'voter', 'stand-by': 'standby', spare: 'spare' } as const;
  const silent = { silent: 'unknown', paused: 'frozen', gone: 'gone' } as const;
  return database(
    numbers.map((n) => {
      const condition = conditions[n - 1] ?? 'up';
      const answers = condition === 'up' || condition === 'cut';
      const leads = led && condition === 'up' && n === first;
      const kind = kinds[role(n) as keyof typeof kinds];
      return replica(n, {
        kind: leads ? 'leader' : condition === 'up' || condition === 'cut' ? kind : silent[condition],
        role: leads ? 'leader' : role(n),
        status: null,
        connected: null,
        leads: answers && condition !== 'cut' ? leads : null,
        votes: role(n) === 'voter',
        leader: led && condition === 'up' && role(n) === 'voter' ? `node-${first}` : null,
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
 * The state of an active-backup server. `active` and `backup` respond. `silent` was a backup; `dead` and
 * `stopped` were active. `cut` is active but disconnected.
 */
export type SyncCondition = 'active' | 'backup' | 'silent' | 'dead' | 'stopped' | 'cut';

const kinds: Partial<Record<SyncCondition, Replica['kind']>> = { dead: 'gone', silent: 'unknown', stopped: 'stopped' };

/**
 * An active-backup database for tests, as its nodes report it. The backups copy from `source`, and are
 * connected and up to date.
 */
export function activeBackup(
  conditions: readonly SyncCondition[],
  source = 1,
  facts: Partial<DatabaseView> = {},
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
  return database(replicas, { protocol: 'ovsdb-sync', electionTimer: null, ...facts });
}
