import type { ReplicationLag, ReplicaSync } from '../../../../shared/model/database.ts';
import { waitsForStandbys, type ServerReport } from './report.ts';
import { parseWalPosition } from './wal-position.ts';

interface Server {
  readonly node: { readonly name: string };
  readonly answers: boolean;
  readonly report: ServerReport | null;
}

type StandbyEntry = ServerReport['standbys'][number];

/** The commands with which users can see what {@link readStreamStatus} reads, on the source and on the standby. */
export const replicationLinkCommands = {
  source: 'psql -xc "TABLE pg_stat_replication"',
  standby: 'psql -xc "TABLE pg_stat_wal_receiver"',
};

/**
 * Returns what the other servers know about a standby's replication: its lag, its synchronous mode, and how far it is
 * behind the other standbys. Only the standby's current source counts, because a former source keeps listing the
 * standby until a timeout.
 * @param source the node that the standby follows. Null if its setting names no node of the lab; then any responding
 *   server that lists the standby is used
 */
export function readStreamStatus(
  standby: Server,
  source: string | null,
  servers: readonly Server[],
  nodeAt: (host: string) => string | null,
): Pick<ReplicaSync, 'lag' | 'mode' | 'synchronous' | 'lacks'> {
  // Finds the standby's row in a server's `pg_stat_replication`. A row in the state `backup` is a base backup.
  const findEntry = ({ report }: Server) =>
    report?.standbys.find(
      ({ address, state }) => state !== 'backup' && address !== null && nodeAt(address) === standby.node.name,
    );
  const sender = servers.find((one) => (source === null ? one.answers && findEntry(one) : one.node.name === source));
  const entry = sender === undefined ? undefined : findEntry(sender);
  const mode = entry?.sync ?? null;
  // Whether commits wait for this standby.
  const isAwaited = (mode === 'sync' || mode === 'quorum') && sender?.report != null && waitsForStandbys(sender.report);
  const missingBytes = countMissingBytes(standby, servers);
  return {
    lag: entry === undefined || sender?.answers !== true ? null : computeLag(entry),
    ...(mode === null ? {} : { mode }),
    ...(isAwaited ? { synchronous: true } : {}),
    ...(missingBytes === null ? {} : { lacks: missingBytes }),
  };
}

/**
 * Returns a standby's lag. `bytes` is its lag in replay. The lag of each earlier stage, such as `Sent`, is smaller by
 * the distance between that stage and the replay.
 */
function computeLag({ bytes, seconds, stages: positions = {} }: StandbyEntry): ReplicationLag | null {
  if (bytes === null) return null;
  const replayed = parseWalPosition(positions['Replayed'] ?? '');
  const stages = Object.entries(positions).flatMap(([name, position]) => {
    const offset = parseWalPosition(position ?? '');
    if (position === null || offset === null || replayed === null) return [];
    return [{ name, position, bytes: Math.max(0, bytes - Number(offset - replayed)) }];
  });
  return { bytes: Math.max(0, bytes), seconds, ...(stages.length === 0 ? {} : { stages }) };
}

/**
 * In a lab without a primary, returns how many bytes of WAL this standby lacks compared with the most advanced one.
 * Returns null unless all responding servers are standbys on one timeline, because positions on different timelines
 * cannot be compared.
 */
function countMissingBytes({ answers, report: standbyReport }: Server, servers: readonly Server[]): number | null {
  const reports = servers.flatMap((one) => (one.answers ? (one.report ?? []) : []));
  const isComparable = ({ recovery, system, timeline }: ServerReport) =>
    recovery && system === standbyReport?.system && timeline === standbyReport.timeline;
  const positions = reports.flatMap(({ received }) => parseWalPosition(received ?? '') ?? []);
  const received = parseWalPosition(standbyReport?.received ?? '');
  if (!answers || received === null || !reports.every(isComparable) || positions.length < 2) return null;
  return Math.max(...positions.map((position) => Number(position - received)));
}
