import { createReplica, type Impairment, type Replica, type ReplicaKind } from '../../../../shared/model/database.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WatchedNode } from '../../../core/observers/node-sources.ts';
import { adviseUnknownCause } from '../../../core/recipes/causes.ts';
import { adviseFreeingSpace, describeLowDisk } from './low-disk.ts';
import type { ServerReport } from './report.ts';
import type { LowDisk } from './server-files.ts';
import type { ServerAbsence } from './server-source.ts';
import type { ServerStop } from './stop-reason.ts';
import { readStreamStatus } from './stream.ts';
import { formatSetAndRestart, adviseShellCommand } from './shell-advice.ts';

/** Everything that is known about the PostgreSQL server of one node. */
export interface PostgresServerFacts {
  readonly node: WatchedNode;
  /** Whether the server responds. */
  readonly answers: boolean;
  /** Whether its initial poll is still pending. */
  readonly asking: boolean;
  /** Why it does not respond. */
  readonly absenceReason: ServerAbsence;
  /** The role of a server that does not respond, according to its files. */
  readonly startsAsPrimary?: boolean | null;
  /** The error with which a running server refuses sessions. */
  readonly sessionRefusal: string | null;
  readonly report: ServerReport | null;
  readonly lastAnswerAt: Millis | null;
  /** Why the server is stopped. */
  readonly stopReason?: ServerStop | null;
  /** Whether the node has no data, although a server has run on it. */
  readonly hasLostData?: boolean;
  readonly lowDisk?: LowDisk | null;
  /** Whether the server is stalled: a primary that has stopped responding, or a standby that confirms no new writes. */
  readonly isStalled?: boolean;
}

/** Maps between the nodes of a lab and their addresses. */
export interface AddressBook {
  /** Returns the node with this address or name, or null if no node of the lab has it. */
  readonly findNodeByHost: (host: string) => string | null;
  /** Returns the address of a node, e.g. `172.28.31.11`. */
  readonly findNodeAddress: (node: string) => string | null;
  /** Whether the link between the servers of two nodes is cut. */
  readonly isCut?: (a: string, b: string) => boolean;
}

/**
 * Builds the replicas of the PostgreSQL database from the reports of all servers. The primary knows the lag of its
 * standbys, and each standby knows whether it is still connected. If a server does not respond, its replica has the
 * last known values, `answers` is false, and `kind` says why, e.g. `stopped`.
 */
export function buildPostgresReplicas(
  servers: readonly PostgresServerFacts[],
  addressBook: AddressBook,
): readonly Replica[] {
  return servers.map((facts) => buildReplica(facts, servers, addressBook));
}

/** Builds the replica of one server. */
function buildReplica(
  facts: PostgresServerFacts,
  servers: readonly PostgresServerFacts[],
  addressBook: AddressBook,
): Replica {
  const { node, report, asking } = facts;
  const kind = classifyReplica(facts);
  const isPrimary = facts.startsAsPrimary ?? (report === null ? null : isPrimaryReport(report));
  const knownRole = isPrimary ? 'primary' : 'standby';
  const impaired = kind === 'standby' ? findImpairment(facts, servers) : null;
  const sourceHost = report?.primary ?? null;
  const sourceNode = sourceHost === null ? null : addressBook.findNodeByHost(sourceHost);
  const address = addressBook.findNodeAddress(node.name);
  const isReportingStandby = isPrimary === false && report !== null;
  const isNodeCut = node.disconnectedAddresses.length > 0;
  const hasNoServer = kind === 'none';
  return createReplica({
    node: node.name,
    kind,
    role: isPrimary === null ? null : knownRole,
    status: describeStatus(facts),
    leads: isPrimary,
    // PostgreSQL has no elections, so a server that has reported is known to have no vote.
    votes: report === null ? null : false,
    term: report?.timeline ?? null,
    leader: isPrimary === true ? node.name : sourceNode,
    clusterId: report?.system ?? null,
    ...(isNodeCut ? { cut: true as const } : {}),
    address: address === null ? null : `${address}:5432`,
    log: report?.position ?? null,
    ...(isReportingStandby
      ? {
          // The state of the standby's replication.
          sync: {
            from: sourceHost ?? 'no primary',
            ...(sourceHost === null ? { unset: true as const } : {}),
            node: sourceNode,
            connected: report.receiver === 'streaming',
            behind: null,
            exclude: [],
            // The source may itself be a standby.
            cascades: true as const,
            ...readStreamStatus(facts, sourceNode, servers, addressBook.findNodeByHost),
            ...(report.paused ? { paused: true as const } : {}),
          },
        }
      : {}),
    ...(impaired === null ? {} : { impaired }),
    source: 'pg_stat_replication and pg_stat_wal_receiver',
    observedAt: facts.lastAnswerAt,
    answers: node.state === 'running' && (facts.answers || hasNoServer),
    ...(asking ? { asking: true as const } : {}),
  });
}

/** Whether a report is from a primary. PostgreSQL calls a standby "in recovery". */
const isPrimaryReport = (report: ServerReport) => !report.recovery;

/**
 * Returns why a standby that responds cannot take over, or null if it can. The reasons are limits such as
 * `max_connections` that are lower than the primary's, a stall, or a full disk.
 */
function findImpairment(
  { node, report, isStalled, lowDisk }: PostgresServerFacts,
  servers: readonly PostgresServerFacts[],
): Impairment | null {
  const primaryReports = servers.flatMap((server) =>
    server.answers && server.report !== null && isPrimaryReport(server.report) ? [server.report] : [],
  );
  // A standby needs at least the primary's limits, or higher ones if its own log has asked for them. In a split brain,
  // only the log counts, because the primary on the other side does not apply.
  const neededLimits = { ...(primaryReports.length === 1 ? primaryReports[0]?.limits : {}) };
  for (const [name, value] of Object.entries(report?.requiredSettings ?? {}))
    neededLimits[name] = Math.max(neededLimits[name] ?? 0, value);
  const tooLowLimits = Object.entries(neededLimits).filter(([name, neededValue]) => {
    const actualValue = report?.limits[name];
    return actualValue !== undefined && actualValue < neededValue;
  });
  if (tooLowLimits.length === 0 && isStalled === true) return stalledImpairment(node.name);
  if (tooLowLimits.length === 0) return lowDisk == null ? null : fullDiskImpairment(node.name, lowDisk);
  const differences = tooLowLimits.map(
    ([name, value]) => `${name} is ${report?.limits[name]}, but ${value} on its primary`,
  );
  return {
    cause: 'blocked',
    message: `The standby on ${node.name} cannot take over, and replays nothing: ${differences.join('; ')}`,
    ...adviseShellCommand('Raise the setting', node.name, formatSetAndRestart(...tooLowLimits)),
    ...(report?.settingTooLowQuote == null ? {} : { quote: report.settingTooLowQuote }),
  };
}

const fullDiskImpairment = (node: string, disk: LowDisk): Impairment => ({
  cause: 'cannot-write',
  message: `The standby on ${node} cannot take over: ${describeLowDisk(disk)}`,
  fix: adviseFreeingSpace(node, disk),
});

const stalledImpairment = (node: string): Impairment => ({
  cause: 'behind',
  message: `The standby on ${node} does not confirm new writes`,
  ...adviseUnknownCause(`Check the network, the disk and the process \`walreceiver\` of ${node}.`),
});

/**
 * Returns a replica's kind. It follows from the node's state if the node does not run, from the reason if the server
 * does not respond, and otherwise from the server's role (`active` is a primary).
 */
function classifyReplica({ node, answers, absenceReason, report }: PostgresServerFacts): ReplicaKind {
  if (node.state === 'paused') return 'frozen';
  if (node.state === 'stopped' || node.state === 'gone') return 'gone';
  if (node.state !== 'running') return 'unknown';
  if (!answers) return absenceReason;
  return report !== null && isPrimaryReport(report) ? 'active' : 'standby';
}

/**
 * Returns the status text of a replica: the state of a standby's WAL receiver, e.g. `streaming`, or why the server
 * accepts no sessions.
 */
function describeStatus({ sessionRefusal, report }: PostgresServerFacts): string | null {
  if (sessionRefusal !== null) return sessionRefusal;
  if (report === null) return null;
  if (isPrimaryReport(report)) return 'accepts writes';
  return `${report.receiver ?? 'not receiving'}${report.paused ? ', replay paused' : ''}`;
}
