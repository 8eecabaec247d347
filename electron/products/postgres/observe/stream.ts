import type { ReplicationLag, ReplicaSync } from '../../../../shared/model/replica.ts';
import { waitsForStandbys, type ServerReport } from './report.ts';
import { parseWalPosition } from './wal-position.ts';

interface Server {
  readonly node: { readonly name: string };
  readonly answers: boolean;
  readonly report: ServerReport | null;
}

type StandbyRow = ServerReport['standbys'][number];

/**
 * The commands with which users can see what {@link readStreamStatus} reads, on the source (the server that sends the
 * WAL) and on the standby.
 */
export const replicationLinkCommands = {
  source: 'psql -xc "TABLE pg_stat_replication"',
  standby: 'psql -xc "TABLE pg_stat_wal_receiver"',
};

/**
 * Returns a standby's lag, its synchronous mode, and how far it is behind the other standbys. The lag and the mode come
 * only from its current source, because a former source keeps listing the standby until a timeout.
 * @param sourceNode the node that the standby is configured to follow. If null, any responding server that lists the
 *   standby counts as its source
 */
export function readStreamStatus(
  standby: Server,
  sourceNode: string | null,
  servers: readonly Server[],
  findNodeByAddress: (host: string) => string | null,
): Pick<ReplicaSync, 'lag' | 'mode' | 'synchronous' | 'lacks'> {
  // Finds the standby's row in a server's `pg_stat_replication`. A row in the state `backup` is a base backup.
  const findStandbyRow = ({ report }: Server) =>
    report?.standbys.find(
      ({ address, state }) =>
        state !== 'backup' && address !== null && findNodeByAddress(address) === standby.node.name,
    );
  const sourceServer = servers.find((one) =>
    sourceNode === null ? one.answers && findStandbyRow(one) !== undefined : one.node.name === sourceNode,
  );
  const standbyRow = sourceServer === undefined ? undefined : findStandbyRow(sourceServer);
  const mode = standbyRow?.sync ?? null;
  const commitsWaitForStandby =
    (mode === 'sync' || mode === 'quorum') && sourceServer?.report != null && waitsForStandbys(sourceServer.report);
  const missingBytes = countMissingBytes(standby, servers);
  return {
    lag: standbyRow === undefined || sourceServer?.answers !== true ? null : computeLag(standbyRow),
    ...(mode === null ? {} : { mode }),
    ...(commitsWaitForStandby ? { synchronous: true } : {}),
    ...(missingBytes === null ? {} : { lacks: missingBytes }),
  };
}

/** Returns a standby's lag in replay, and in each earlier stage of replication, such as `Sent`. */
function computeLag({
  bytes: replayLagBytes,
  seconds,
  stages: positionByStage = {},
}: StandbyRow): ReplicationLag | null {
  if (replayLagBytes === null) return null;
  const replayOffset = parseWalPosition(positionByStage['Replayed'] ?? '');
  const stages = Object.entries(positionByStage).flatMap(([name, position]) => {
    const stageOffset = parseWalPosition(position ?? '');
    if (position === null || stageOffset === null || replayOffset === null) return [];
    const bytesAheadOfReplay = Number(stageOffset - replayOffset);
    return [{ name, position, bytes: Math.max(0, replayLagBytes - bytesAheadOfReplay) }];
  });
  return { bytes: Math.max(0, replayLagBytes), seconds, ...(stages.length === 0 ? {} : { stages }) };
}

/**
 * In a lab without a primary, returns how many bytes of WAL this standby lacks compared with the most advanced one.
 * Returns null unless all responding servers are standbys on one timeline, because positions on different timelines
 * cannot be compared.
 */
function countMissingBytes({ answers, report: standbyReport }: Server, servers: readonly Server[]): number | null {
  const reports = servers.flatMap((one) => (one.answers ? (one.report ?? []) : []));
  const isComparable = ({ recovery: isStandby, system: systemId, timeline }: ServerReport) =>
    isStandby && systemId === standbyReport?.system && timeline === standbyReport.timeline;
  const positions = reports.flatMap(({ received }) => parseWalPosition(received ?? '') ?? []);
  const standbyPosition = parseWalPosition(standbyReport?.received ?? '');
  if (!answers || standbyPosition === null || !reports.every(isComparable) || positions.length < 2) return null;
  return Math.max(...positions.map((position) => Number(position - standbyPosition)));
}
