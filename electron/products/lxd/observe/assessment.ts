import type { DatabaseView, Outage } from '../../../../shared/model/database.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { ClusterConfig } from './cluster-config.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { ClusterMember } from './cluster-members.ts';
import { databaseView, nodeAt, leaderServerList, type Server } from './database-view.ts';
import type { Evidence } from './evidence.ts';
import type { MemberFault } from './member-faults.ts';
import { impairmentsOf, withImpairments } from './impairments.ts';
import type { Lasting, Lasts } from '../../../core/observers/lasting.ts';
import { rollingUpgrade, type RollingUpgrade } from './rolling-upgrade.ts';
import type { Row } from './sql-results.ts';

export interface AssessmentFacts {
  /** Name of the lab. */
  readonly lab: string;
  readonly config: ClusterConfig;
  /** E.g. `LXD`. */
  readonly product: string;
  readonly about: Omit<DatabaseView, 'replicas'>;
  readonly servers: readonly Server[];
  /** Rows of the table `nodes`; null while unknown. */
  readonly rows: readonly Row[] | null;
  /** The product's own list; null while unknown. */
  readonly members: readonly ClusterMember[] | null;
  /** Addresses of members that the leader cannot reach. */
  readonly unreachable: ReadonlySet<string>;
  readonly evidence: Evidence;
  /** Path of dqlite's folder. */
  readonly folder: string;
  /** The same object in each call for a lab. */
  readonly lasting: Lasting;
  readonly now: Millis;
}

export interface Assessment {
  /** The database as its servers, the leader and the table of members report it. */
  readonly reported: DatabaseView;
  /** Why servers that respond cannot vote, by node. */
  readonly impairments: ReadonlyMap<string, MemberFault>;
  /** Null if nobody waits for an upgrade. */
  readonly upgrade: RollingUpgrade | null;
  /** The database without the votes that do not count. */
  readonly database: DatabaseView;
}

/** Compares what the servers report with what the leader and the product know. */
export function assess(facts: AssessmentFacts): Assessment {
  const isComplete = facts.rows !== null && leaderServerList(facts.servers) !== null;
  return facts.lasting.round(facts.now, (lasts) => compare(facts, lasts), { isComplete });
}

function compare(facts: AssessmentFacts, lasts: Lasts): Assessment {
  const { lab, config, product, about, servers, rows, members, unreachable, evidence, folder } = facts;
  const reported = databaseView({ servers, rows, lasts, about });
  const nodeWith = (address: string) => nodeAt(servers, address);
  const upgrade = rollingUpgrade({
    notServing: servers
      .filter(({ api, daemon }) => daemon?.answers === true && !api.answers)
      .map(({ node }) => node.node),
    rows,
    nodeAt: nodeWith,
  });
  const impairments = impairmentsOf({
    lab,
    offlineThreshold: Number(config['cluster.offline_threshold']),
    database: reported,
    nodeAt: nodeWith,
    product,
    members,
    unreachable,
    unclustered: servers
      .filter(({ daemon }) => daemon?.answers === true && daemon.raft?.length === 0)
      .map(({ node }) => node.node),
    upgrade,
    evidence,
    folder,
    lasts,
  });
  const serves = servers.some(({ api, daemon }) => api.answers && daemon?.self !== null);
  const database = withImpairments(reported, impairments, serves);
  const outage = serves || upgrade !== null ? null : startOutage(product, servers, database);
  return { reported, impairments, upgrade, database: outage === null ? database : { ...database, outage } };
}

/** After a restart, the databases of the members have a leader some seconds before any member serves requests. */
function startOutage(product: string, servers: readonly Server[], database: DatabaseView): Outage | null {
  if (quorumOf(database).state !== 'quorum' || servers.some(({ api }) => api.asking === true)) return null;
  return { why: `${product} is still starting on all members` };
}
