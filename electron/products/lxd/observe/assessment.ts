import type { DatabaseView, DatabaseOutage } from '../../../../shared/model/database.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { ClusterConfig } from './cluster-config.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { ClusterMember } from './cluster-members.ts';
import {
  buildDqliteDatabaseView,
  findLxdNodeByAddress,
  findLeaderServerList,
  type LxdServer,
} from './database-view.ts';
import type { ClusterEvidence } from './evidence.ts';
import type { MemberFault } from './member-faults.ts';
import { findMemberFaults, applyMemberFaults } from './impairments.ts';
import type { ProblemDebouncer, HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import { detectRollingUpgrade, type RollingUpgrade } from './rolling-upgrade.ts';
import type { SqlResultRow } from './sql-results.ts';

/** Everything that was observed about an LXD or Incus cluster, as the input of {@link assessCluster}. */
export interface AssessmentFacts {
  /** Name of the lab. */
  readonly labName: string;
  readonly config: ClusterConfig;
  /** The product's name, e.g. `LXD`. */
  readonly product: string;
  /** The fixed description of the database, such as its id and title. */
  readonly databaseInfo: Omit<DatabaseView, 'replicas'>;
  readonly servers: readonly LxdServer[];
  /** The rows of the product's table of members (`nodes`), or null while they are unknown. */
  readonly memberRows: readonly SqlResultRow[] | null;
  /** The member list from the product's API, or null while it is unknown. */
  readonly members: readonly ClusterMember[] | null;
  /** Addresses of members that the leader cannot reach. */
  readonly unreachableAddresses: ReadonlySet<string>;
  /** The certificates, logs and other details of the members that can explain a fault. */
  readonly evidence: ClusterEvidence;
  /** The path of dqlite's data directory. */
  readonly dataFolder: string;
  /**
   * Debounces conditions that must persist before they are reported. It must be the same object in each call for a lab.
   */
  readonly debouncer: ProblemDebouncer;
  readonly now: Millis;
}

/** The state of the dqlite database after the reports of all sources have been cross-checked. */
export interface ClusterAssessment {
  /** The database as its servers, the leader and the table of members report it, before impairments are applied. */
  readonly reportedDatabase: DatabaseView;
  /** The reason why a server that responds cannot vote, by node. */
  readonly impairments: ReadonlyMap<string, MemberFault>;
  /** The rolling upgrade in progress, or null if no member waits for an upgrade. */
  readonly upgrade: RollingUpgrade | null;
  /** The database with its impairments applied, so that only effective votes count, and with any outage of the API. */
  readonly database: DatabaseView;
}

/**
 * Cross-checks what each dqlite server reports against what the leader and the product know, to find the members whose
 * votes do not count.
 */
export function assessCluster(facts: AssessmentFacts): ClusterAssessment {
  // The facts are complete once both the table of members and the leader's list of Raft servers are known.
  const isComplete = facts.memberRows !== null && findLeaderServerList(facts.servers) !== null;
  return facts.debouncer.runRound(facts.now, (hasPersisted) => crossCheck(facts, hasPersisted), {
    hasAllData: isComplete,
  });
}

/**
 * Builds the database view, detects a rolling upgrade, finds the impaired members and applies their faults.
 *
 * @param hasPersisted the debouncer's test of whether a problem has existed long enough to be reported
 */
function crossCheck(facts: AssessmentFacts, hasPersisted: HasPersisted): ClusterAssessment {
  const {
    labName,
    config,
    product,
    databaseInfo,
    servers,
    memberRows,
    members,
    unreachableAddresses,
    evidence,
    dataFolder,
  } = facts;
  const reported = buildDqliteDatabaseView({ servers, memberRows, hasPersisted, databaseInfo });
  const findNodeByAddress = (address: string) => findLxdNodeByAddress(servers, address);
  const upgrade = detectRollingUpgrade({
    nonServingNodes: servers
      .filter(({ api, daemon }) => daemon?.answers === true && !api.answers)
      .map(({ node }) => node.node),
    versionRows: memberRows,
    findNodeByAddress,
  });
  const impairments = findMemberFaults({
    labName,
    offlineThresholdSeconds: Number(config['cluster.offline_threshold']),
    database: reported,
    findNodeByAddress,
    productName: product,
    members,
    unreachableAddresses,
    // The nodes whose daemon responds, but knows no Raft server.
    unclusteredNodes: servers
      .filter(({ daemon }) => daemon?.answers === true && daemon.raftServers?.length === 0)
      .map(({ node }) => node.node),
    upgrade,
    evidence,
    dqliteFolder: dataFolder,
    hasPersisted,
  });
  // A daemon whose `ownRaftServer` is null is not a Raft server, so its API does not serve the cluster.
  const isAnyMemberServing = servers.some(({ api, daemon }) => api.answers && daemon?.ownRaftServer !== null);
  const database = applyMemberFaults(reported, impairments, isAnyMemberServing);
  const mayBeStarting = !isAnyMemberServing && upgrade === null;
  const outage = mayBeStarting ? findStartupOutage(product, servers, database) : null;
  return {
    reportedDatabase: reported,
    impairments,
    upgrade,
    database: outage === null ? database : { ...database, outage },
  };
}

/**
 * Returns the outage during startup, or null if there is none. After a restart, dqlite has a leader some seconds before
 * any member serves API requests.
 */
function findStartupOutage(
  product: string,
  servers: readonly LxdServer[],
  database: DatabaseView,
): DatabaseOutage | null {
  const isInitialPollPending = servers.some(({ api }) => api.asking === true);
  if (getQuorum(database).state !== 'quorum' || isInitialPollPending) return null;
  return { why: `${product} is still starting on all members` };
}
