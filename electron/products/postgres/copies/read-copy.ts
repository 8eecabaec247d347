import { LabError } from '../../../../shared/errors.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { readPosition } from '../observe/wal-position.ts';
import { asPostgres, dataFolder, programs, query, walFolder } from '../commands.ts';
import { readHistory, readSegments, type Copy, type Segment, type Timeline } from './history.ts';

/** The WAL state of a replica whose server responds, so that its end is known. */
export interface ServedCopy extends Copy {
  readonly end: bigint;
}

/**
 * The SQL expression for the end of a server's WAL. A standby counts what it has received, because a promotion applies
 * that. After a restart, it has replayed more than it has received.
 */
const walEndExpression = `CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) ELSE pg_current_wal_flush_lsn() END`;

/** The query for the newest segment of each timeline. */
const newestSegments = `SELECT string_agg(name, ',') FROM (SELECT max(name) AS name FROM pg_ls_waldir() WHERE length(name) = 24 GROUP BY left(name, 8)) AS newest`;

const walStateQuery = `SELECT system_identifier, pg_is_in_recovery(), ${walEndExpression}, (${newestSegments}), bytes_per_wal_segment FROM pg_control_system(), pg_control_init()`;

/** Queries the running server of a node for its WAL state. @throws LabError 'command/*' | 'source/unreadable' */
export async function askServer(operator: Operator, node: string): Promise<ServedCopy> {
  const row = await operator.run(query(node, walStateQuery));
  const [system = '', recovery, endText = '', newest = '', bytes = ''] = row.split('|');
  const end = readPosition(endText);
  if (end === null || !/^\d+$/.test(bytes)) throw createUnreadableError(node, row);
  const segmentBytes = BigInt(bytes);
  const history = await readCurrentHistory(operator, node, readSegments(newest.split(','), segmentBytes));
  return { node, system, isPrimary: recovery === 'f', history, end, segmentBytes };
}

/**
 * Reads the WAL state from the files of a node whose server is stopped or hangs.
 * @throws LabError 'command/*' | 'source/unreadable'
 */
export async function readFiles(operator: Operator, node: string): Promise<Copy> {
  const fieldsPattern = 'system identifier|cluster state|checkpoint location|per WAL segment';
  const text = await operator.run(
    asPostgres(node, 'sh', '-c', `${programs}/pg_controldata ${dataFolder} | grep -E '${fieldsPattern}'`),
  );
  const value = (name: string) => new RegExp(`${name}: +(.*)`).exec(text)?.[1] ?? '';
  const [state, bytes] = [value('cluster state'), value('per WAL segment')];
  if (!/^\d+$/.test(bytes)) throw createUnreadableError(node, text);
  const segmentBytes = BigInt(bytes);
  return {
    node,
    system: value('system identifier'),
    isPrimary: state !== 'in archive recovery' && state !== 'shut down in recovery',
    history: await readCurrentHistory(operator, node, await segmentsOf(operator, { node, segmentBytes })),
    // The end is only known after a clean shutdown, whose checkpoint is the last record that a primary writes.
    end: state === 'shut down' ? readPosition(value('checkpoint location')) : null,
    segmentBytes,
  };
}

/** Lists the WAL segments that a node still has. @throws LabError 'command/*' */
export async function segmentsOf(
  operator: Operator,
  { node, segmentBytes }: Pick<Copy, 'node' | 'segmentBytes'>,
): Promise<readonly Segment[]> {
  return readSegments((await operator.run(asPostgres(node, 'ls', '-C', walFolder))).split(/\s+/), segmentBytes);
}

/**
 * Reads the history of a node's current timeline, which is taken from its WAL segments. Other sources are unreliable:
 * the control file lags after a promotion, and a standby also fetches history files that it cannot follow.
 */
async function readCurrentHistory(
  operator: Operator,
  node: string,
  segments: readonly Segment[],
): Promise<readonly Timeline[]> {
  for (const current of [...new Set(segments.map(({ timeline }) => timeline))].toSorted((a, b) => b - a)) {
    if (current === 1) return readHistory('', current);
    const file = `${walFolder}/${current.toString(16).toUpperCase().padStart(8, '0')}.history`;
    // Skip a timeline without a history file: pg_rewind 17 keeps a segment of the timeline that it has discarded, but
    // not its history.
    const text = await operator.run(asPostgres(node, 'sh', '-c', `test ! -e ${file} || cat ${file}`));
    if (text !== '') return readHistory(text, current);
  }
  throw new LabError('source/unreadable', `${node} has no write-ahead log.`);
}

const createUnreadableError = (node: string, detail: string) =>
  new LabError('source/unreadable', `It is unknown how far the data of ${node} goes.`, { detail });
