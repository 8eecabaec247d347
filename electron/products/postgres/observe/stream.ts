import type { Lag, Sync } from '../../../../shared/model/database.ts';
import { waitsForStandbys, type ServerReport } from './report.ts';
import { readPosition } from './wal-position.ts';

interface Server {
  readonly node: { readonly name: string };
  readonly answers: boolean;
  readonly report: ServerReport | null;
}

type Listed = ServerReport['standbys'][number];

/** The commands that print what {@link streamOf} reads. */
export const linkCommands = {
  source: 'psql -xc "TABLE pg_stat_replication"',
  standby: 'psql -xc "TABLE pg_stat_wal_receiver"',
};

/**
 * What the other servers know about a standby. Only its own source counts: a former one lists it until a timeout ends.
 * @param source null if the standby's setting names no node of the lab
 */
export function streamOf(
  standby: Server,
  source: string | null,
  all: readonly Server[],
  nodeAt: (host: string) => string | null,
): Pick<Sync, 'lag' | 'mode' | 'synchronous' | 'lacks'> {
  const listedBy = ({ report }: Server) =>
    report?.standbys.find(
      ({ address, state }) => state !== 'backup' && address !== null && nodeAt(address) === standby.node.name,
    );
  const sender = all.find((one) => (source === null ? one.answers && listedBy(one) : one.node.name === source));
  const listed = sender === undefined ? undefined : listedBy(sender);
  const mode = listed?.sync ?? null;
  const isAwaited = (mode === 'sync' || mode === 'quorum') && sender?.report != null && waitsForStandbys(sender.report);
  const lacks = lacksOf(standby, all);
  return {
    lag: listed === undefined || sender?.answers !== true ? null : lagOf(listed),
    ...(mode === null ? {} : { mode }),
    ...(isAwaited ? { synchronous: true } : {}),
    ...(lacks === null ? {} : { lacks }),
  };
}

function lagOf({ bytes, seconds, stages: positions = {} }: Listed): Lag | null {
  if (bytes === null) return null;
  const replayed = readPosition(positions['Replayed'] ?? '');
  const stages = Object.entries(positions).flatMap(([name, position]) => {
    const at = readPosition(position ?? '');
    if (position === null || at === null || replayed === null) return [];
    return [{ name, position, bytes: Math.max(0, bytes - Number(at - replayed)) }];
  });
  return { bytes: Math.max(0, bytes), seconds, ...(stages.length === 0 ? {} : { stages }) };
}

/** Positions on different timelines cannot be compared. */
function lacksOf({ answers, report: own }: Server, all: readonly Server[]): number | null {
  const reports = all.flatMap((one) => (one.answers ? (one.report ?? []) : []));
  const isAlike = ({ recovery, system, timeline }: ServerReport) =>
    recovery && system === own?.system && timeline === own.timeline;
  const positions = reports.flatMap(({ received }) => readPosition(received ?? '') ?? []);
  const received = readPosition(own?.received ?? '');
  if (!answers || received === null || !reports.every(isAlike) || positions.length < 2) return null;
  return Math.max(...positions.map((position) => Number(position - received)));
}
