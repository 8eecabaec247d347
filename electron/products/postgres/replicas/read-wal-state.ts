import { LabError } from '../../../../shared/errors.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { parseWalPosition } from '../observe/wal-position.ts';
import { asPostgres, postgresBinFolder, psqlQueryCommand, getWalFolder } from '../commands.ts';
import { parseTimelineHistory, parseWalSegments, type WalState, type WalSegment, type WalTimeline } from './history.ts';
import { readDataFolder } from '../server-location.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';

/** The state of the write-ahead log (WAL) of a replica whose server responds, so that the end of its WAL is known. */
export interface LiveWalState extends WalState {
  readonly endPosition: bigint;
}

/**
 * The SQL expression for the end of a server's WAL. For a standby, that is what it has received, because a promotion
 * applies all of it. But right after a restart, the standby has replayed more than it has received, so the greater
 * position counts.
 */
const walEndExpression = `CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) ELSE pg_current_wal_flush_lsn() END`;

/** The query for the newest segment of each timeline. */
const newestSegmentsQuery = `SELECT string_agg(name, ',') FROM (SELECT max(name) AS name FROM pg_ls_waldir() WHERE length(name) = 24 GROUP BY left(name, 8)) AS newest`;

const walStateQuery = `SELECT system_identifier, pg_is_in_recovery(), ${walEndExpression}, (${newestSegmentsQuery}), bytes_per_wal_segment, current_setting('data_directory') FROM pg_control_system(), pg_control_init()`;

/** Queries the running server of a node for its WAL state. @throws LabError 'command/*' | 'source/unreadable' */
export async function queryWalState(operator: Operator, node: string): Promise<LiveWalState> {
  const row = await operator.run(psqlQueryCommand(node, walStateQuery));
  const [
    systemId = '',
    isInRecoveryText,
    endText = '',
    newestSegmentNames = '',
    segmentBytesText = '',
    ...folderParts
  ] = row.split('|');
  const end = parseWalPosition(endText);
  if (end === null || !/^\d+$/.test(segmentBytesText)) throw createUnreadableError(node, row);
  const segmentBytes = BigInt(segmentBytesText);
  const walFolder = getWalFolder(folderParts.join('|'));
  const history = await readCurrentHistory(
    operator,
    { node, walFolder },
    parseWalSegments(newestSegmentNames.split(','), segmentBytes),
  );
  return { node, systemId, isPrimary: isInRecoveryText === 'f', history, endPosition: end, segmentBytes, walFolder };
}

/**
 * Reads the WAL state from the files of a node whose server is stopped or hangs.
 * @throws LabError 'command/*' | 'source/unreadable'
 */
export async function readWalStateFromFiles(operator: Operator, node: string): Promise<WalState> {
  const dataFolder = await readDataFolder(operator, node);
  const walFolder = getWalFolder(dataFolder);
  const fieldsPattern = 'system identifier|cluster state|checkpoint location|per WAL segment';
  const text = await operator.run(
    asPostgres(
      node,
      'sh',
      '-c',
      `${postgresBinFolder}/pg_controldata ${formatShellLine([dataFolder])} | grep -E '${fieldsPattern}'`,
    ),
  );
  const readField = (name: string) => new RegExp(`${name}: +(.*)`).exec(text)?.[1] ?? '';
  const [state, segmentBytesText] = [readField('cluster state'), readField('per WAL segment')];
  if (!/^\d+$/.test(segmentBytesText)) throw createUnreadableError(node, text);
  const segmentBytes = BigInt(segmentBytesText);
  return {
    node,
    systemId: readField('system identifier'),
    isPrimary: state !== 'in archive recovery' && state !== 'shut down in recovery',
    history: await readCurrentHistory(
      operator,
      { node, walFolder },
      await listWalSegments(operator, { node, segmentBytes, walFolder }),
    ),
    // The end is only known after a clean shutdown, whose checkpoint is the last record that a primary writes.
    endPosition: state === 'shut down' ? parseWalPosition(readField('checkpoint location')) : null,
    segmentBytes,
    walFolder,
  };
}

/** Lists the WAL segments that a node still has. @throws LabError 'command/*' */
export async function listWalSegments(
  operator: Operator,
  { node, segmentBytes, walFolder }: Pick<WalState, 'node' | 'segmentBytes' | 'walFolder'>,
): Promise<readonly WalSegment[]> {
  return parseWalSegments((await operator.run(asPostgres(node, 'ls', '-C', walFolder))).split(/\s+/), segmentBytes);
}

/**
 * Reads the history of a node's current timeline. The current timeline is the newest one among the node's WAL segments.
 * Other sources are unreliable: the control file lags after a promotion, and a standby also fetches history files that
 * it cannot follow.
 */
async function readCurrentHistory(
  operator: Operator,
  { node, walFolder }: Pick<WalState, 'node' | 'walFolder'>,
  segments: readonly WalSegment[],
): Promise<readonly WalTimeline[]> {
  const timelinesNewestFirst = [...new Set(segments.map(({ timeline }) => timeline))].toSorted((a, b) => b - a);
  for (const timelineId of timelinesNewestFirst) {
    // The first timeline has no history file.
    if (timelineId === 1) return parseTimelineHistory('', timelineId);
    const historyFile = formatShellLine([
      `${walFolder}/${timelineId.toString(16).toUpperCase().padStart(8, '0')}.history`,
    ]);
    // Skip a timeline without a history file: pg_rewind 17 keeps a segment of the timeline that it has discarded, but
    // not its history.
    const text = await operator.run(asPostgres(node, 'sh', '-c', `test ! -e ${historyFile} || cat ${historyFile}`));
    if (text !== '') return parseTimelineHistory(text, timelineId);
  }
  throw new LabError('source/unreadable', `${node} has no write-ahead log.`);
}

const createUnreadableError = (node: string, detail: string) =>
  new LabError('source/unreadable', `It is unknown how far the data of ${node} goes.`, { detail });
