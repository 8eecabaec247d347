import type { DatabaseInfo, DatabaseView } from '../../../shared/model/database.ts';
import type { Replica, ReplicaSync } from '../../../shared/model/replica.ts';
import type { ReplicationTraits } from '../../../shared/model/replication.ts';
import type { Observed } from '../../../shared/model/observed.ts';
import type * as Json from '../../../shared/public/index.ts';
import { adviceKeys } from './advice.ts';
import type { JsonKeys } from './keys.ts';

/**
 * The public JSON keys that give the source and the age of an observed value.
 * Like each table in this file, it lists the fields of a model that `--json` publishes, with their types. A `flag` is
 * either true or absent.
 */
export const observedKeys: JsonKeys<Observed, Json.Observed> = {
  source: 'text',
  observedAt: 'number',
  answers: 'boolean',
  asking: 'flag',
};

const syncKeys: JsonKeys<ReplicaSync, Json.Sync> = {
  from: 'text',
  unset: 'flag',
  node: 'text',
  connected: 'boolean',
  behind: 'number',
  exclude: ['text'],
  cascades: 'flag',
  paused: 'flag',
  lag: { bytes: 'number', seconds: 'number', stages: [{ name: 'text', position: 'text', bytes: 'number' }] },
  mode: 'text',
  synchronous: 'flag',
  lacks: 'number',
};

const replicaKeys: JsonKeys<Replica, Json.Replica> = {
  node: 'text',
  kind: 'text',
  role: 'text',
  status: 'text',
  connected: 'boolean',
  leads: 'boolean',
  startsLeading: 'boolean',
  votes: 'boolean',
  term: 'number',
  index: 'number',
  leader: 'text',
  vote: 'text',
  serverId: 'text',
  clusterId: 'text',
  cut: 'flag',
  cutFrom: ['text'],
  farFrom: ['text'],
  reachedBy: ['text'],
  commitsWait: 'flag',
  impaired: { cause: 'text', message: 'text', waitsFor: 'text', ...adviceKeys },
  refusesClients: 'text',
  passedOver: 'text',
  address: 'text',
  log: 'text',
  notCommitted: 'number',
  connections: ['text'],
  peers: ['text'],
  servers: [{ id: 'text', address: 'text', node: 'text', role: 'text' }],
  facts: [{ label: 'text', value: 'text' }],
  sync: syncKeys,
  ...observedKeys,
};

const traitsKeys: JsonKeys<ReplicationTraits, Json.Traits> = {
  decides: 'text',
  label: 'text',
  words: { leader: 'text', leaders: 'text', follower: 'text', term: 'text', inTerm: 'text', id: 'text' },
  listsVoters: 'flag',
  leaderless: 'flag',
  startsWithAllVoters: 'flag',
  forwardsWrites: 'flag',
  assignsVotes: 'flag',
  needsAllLinks: 'flag',
  electionSpread: 'number',
  manager: 'text',
  lagSource: 'text',
};

/** The public JSON keys of a database's static description, which is known before it runs. */
export const databaseInfoKeys: JsonKeys<DatabaseInfo, Json.DatabaseInfo> = {
  protocol: 'text',
  traits: traitsKeys,
  id: 'text',
  title: 'text',
  short: 'text',
  ports: { peers: 'number', clients: 'number', clientNetwork: 'text' },
};

/** The public JSON keys of an observed database with its replicas. */
export const databaseKeys: JsonKeys<DatabaseView, Json.Database> = {
  ...databaseInfoKeys,
  electionTimer: 'number',
  needed: 'number',
  withoutQuorum: 'text',
  promotedBy: 'text',
  promotionNeeds: ['text'],
  promotesInSync: 'flag',
  predictions: [{ without: ['text'], fails: 'text', active: 'text' }],
  parts: [{ name: 'text', nodes: ['text'], why: 'text', asking: 'flag', initial: 'flag' }],
  needsFollowers: { count: 'number', among: ['text'] },
  clientCheck: { from: 'text', address: 'text', works: 'boolean' },
  outage: { why: 'text', partly: 'flag', initial: 'flag' },
  commitsNeed: ['text'],
  linkCommands: { source: 'text', standby: 'text' },
  leaderlessSince: 'number',
  replicas: [replicaKeys],
};
