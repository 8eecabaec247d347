import {
  createReplica,
  type Impairment,
  type Replica,
  type ReplicaKind,
  type ReplicaSync,
} from '../../../../shared/model/replica.ts';
import { adviseUnknownCause } from '../../../core/recipes/causes.ts';
import { adviseFreeingSpace, describeLowDisk } from './low-disk.ts';
import type { ServerReport } from './report.ts';
import type { LowDisk } from './server-files.ts';
import type { PostgresServerFacts } from './server-facts.ts';
import { readStreamStatus } from './stream.ts';
import { formatSetAndRestart, adviseShellCommand } from './shell-advice.ts';
import { defaultPostgresPort, postgresDataFolder } from '../commands.ts';
import { describeServerWork, findServerWork, isMakingStandby } from './server-work.ts';

/**
 * Whether a server is a primary, or null if that is not known. The files of a server that is down are more recent than
 * its last report.
 */
export function isPrimaryServer({ startMode, report }: PostgresServerFacts): boolean | null {
  if (startMode != null) return startMode === 'primary';
  return report === null ? null : isPrimaryReport(report);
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

/** Builds the replica of one server. A standby's *upstream* is the server that it is configured to replicate from. */
function buildReplica(
  facts: PostgresServerFacts,
  servers: readonly PostgresServerFacts[],
  addressBook: AddressBook,
): Replica {
  const { node, report, asking, port = defaultPostgresPort, dataFolder = postgresDataFolder } = facts;
  const kind = classifyReplica(facts);
  const isPrimary = isMakingStandby(facts) ? false : isPrimaryServer(facts);
  const knownRole = isPrimary ? 'primary' : 'standby';
  const impaired = findWorkImpairment(facts) ?? (kind === 'standby' ? findImpairment(facts, servers) : null);
  const upstreamHost = report?.primary ?? null;
  const upstreamNode = upstreamHost === null ? null : addressBook.findNodeByHost(upstreamHost);
  const address = addressBook.findNodeAddress(node.name);
  const isReportingStandby = isPrimary === false && report !== null;
  const isNodeCut = node.disconnectedAddresses.length > 0;
  // A node without a data directory has no server to respond. Its files have answered that it has no replica.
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
    leader: isPrimary === true ? node.name : upstreamNode,
    clusterId: report?.system ?? null,
    ...(isNodeCut ? { cut: true as const } : {}),
    address: address === null ? null : `${address}:${port}`,
    ...(dataFolder === postgresDataFolder ? {} : { dataFolder }),
    ...(facts.isLockedOut === true ? { refusesStatus: true as const } : {}),
    log: report?.position ?? null,
    ...(isReportingStandby ? { sync: buildReplicationState(facts, report, upstreamNode, servers, addressBook) } : {}),
    ...(impaired === null ? {} : { impaired }),
    // Where these values were read, for display.
    source: 'pg_stat_replication and pg_stat_wal_receiver',
    observedAt: facts.lastAnswerAt,
    answers: node.state === 'running' && (facts.answers || hasNoServer),
    ...(asking ? { asking: true as const } : {}),
  });
}

/** Describes how a standby replicates from its upstream. */
function buildReplicationState(
  standby: PostgresServerFacts,
  report: ServerReport,
  upstreamNode: string | null,
  servers: readonly PostgresServerFacts[],
  addressBook: AddressBook,
): ReplicaSync {
  return {
    from: report.primary ?? 'no primary',
    ...(report.primary == null ? { unset: true as const } : {}),
    node: upstreamNode,
    connected: report.receiver === 'streaming',
    // These two are for databases that count their lag in rows, and can exclude tables. PostgreSQL does neither.
    behind: null,
    exclude: [],
    // The upstream may itself be a standby.
    cascades: true as const,
    // The lag and the synchronous mode, which only the upstream knows.
    ...readStreamStatus(standby, upstreamNode, servers, addressBook.findNodeByHost),
    ...(report.paused ? { paused: true as const } : {}),
  };
}

/** Whether a report is from a primary. PostgreSQL calls a standby "in recovery". */
const isPrimaryReport = (report: ServerReport) => !report.recovery;

/**
 * Returns the impairment of a server with work in progress, which keeps Quorate from counting on it, or from offering
 * to start it. A stopped server that is set up for a recovery has none, because starting it is the next step.
 */
function findWorkImpairment(facts: PostgresServerFacts): Impairment | null {
  const work = findServerWork(facts);
  if (work === null || (work.kind === 'recovery' && facts.absenceReason === 'stopped')) return null;
  return { cause: 'behind', message: describeServerWork(facts, work) };
}

/**
 * Returns why a standby that responds cannot take over, or null if it can. The reasons, in order of precedence: limits
 * such as `max_connections` that are lower than the primary's, a stall, and a full disk.
 */
function findImpairment(
  { node, report, isStalled, lowDisk }: PostgresServerFacts,
  servers: readonly PostgresServerFacts[],
): Impairment | null {
  const tooLowLimits = listTooLowLimits(report, servers);
  if (tooLowLimits.length > 0) return tooLowLimitsImpairment(node.name, report, tooLowLimits);
  if (isStalled === true) return stalledImpairment(node.name);
  return lowDisk == null ? null : fullDiskImpairment(node.name, lowDisk);
}

/**
 * Lists the limits that are too low on a standby, each with the value that it needs. That is the primary's value, or a
 * higher one if the standby's log has demanded it (`requiredSettings`). In a split brain it is unclear which primary
 * applies, so only the log counts.
 */
function listTooLowLimits(report: ServerReport | null, servers: readonly PostgresServerFacts[]): [string, number][] {
  const primaryReports = servers.flatMap((server) =>
    server.answers && server.report !== null && isPrimaryReport(server.report) ? [server.report] : [],
  );
  const neededLimits = { ...(primaryReports.length === 1 ? primaryReports[0]?.limits : {}) };
  for (const [name, value] of Object.entries(report?.requiredSettings ?? {}))
    neededLimits[name] = Math.max(neededLimits[name] ?? 0, value);
  return Object.entries(neededLimits).filter(([name, neededValue]) => {
    const actualValue = report?.limits[name];
    return actualValue !== undefined && actualValue < neededValue;
  });
}

function tooLowLimitsImpairment(
  node: string,
  report: ServerReport | null,
  tooLowLimits: readonly [string, number][],
): Impairment {
  const differences = tooLowLimits.map(
    ([name, value]) => `${name} is ${report?.limits[name]}, but ${value} on its primary`,
  );
  return {
    cause: 'blocked',
    message: `The standby on ${node} cannot take over, and replays nothing: ${differences.join('; ')}`,
    ...adviseShellCommand('Raise the setting', node, formatSetAndRestart(...tooLowLimits)),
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
  if (report.isRestoring) return report.paused ? 'recovery paused' : 'recovering';
  return `${report.receiver ?? 'not receiving'}${report.paused ? ', replay paused' : ''}`;
}
