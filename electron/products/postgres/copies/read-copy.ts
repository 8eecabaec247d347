import { LabError } from '../../../../shared/errors.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { readPosition } from '../observe/wal-position.ts';
import { asPostgres, dataFolder, programs, query, walFolder } from '../commands.ts';
import { readHistory, readSegments, type Copy, type Segment, type Timeline } from './history.ts';

/** A copy whose server responds. */
export interface ServedCopy extends Copy {
  readonly end: bigint;
}

/**
 * What a standby has received counts, since a promotion applies it. After a restart, it has replayed more than it has
 * received.
 */
const position = `CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) ELSE pg_current_wal_flush_lsn() END`;

/** The newest segment of each timeline. */
const newestSegments = `SELECT string_agg(name, ',') FROM (SELECT max(name) AS name FROM pg_ls_waldir() WHERE length(name) = 24 GROUP BY left(name, 8)) AS newest`;

const copyQuery = `SELECT system_identifier, pg_is_in_recovery(), ${position}, (${newestSegments}), bytes_per_wal_segment FROM pg_control_system(), pg_control_init()`;

/** Asks the server of a node. @throws LabError 'command/*' | 'source/unreadable' */
export async function askServer(operator: Operator, node: string): Promise<ServedCopy> {
  const row = await operator.run(query(node, copyQuery));
  const [system = '', recovery, at = '', newest = '', bytes = ''] = row.split('|');
  const end = readPosition(at);
  if (end === null || !/^\d+$/.test(bytes)) throw unreadable(node, row);
  const segmentBytes = BigInt(bytes);
  const history = await historyOf(operator, node, readSegments(newest.split(','), segmentBytes));
  return { node, system, isPrimary: recovery === 'f', history, end, segmentBytes };
}

/** Reads the files of a node whose server is stopped or hangs. @throws LabError 'command/*' | 'source/unreadable' */
export async function readFiles(operator: Operator, node: string): Promise<Copy> {
  const wanted = 'system identifier|cluster state|checkpoint location|per WAL segment';
  const text = await operator.run(
    asPostgres(node, 'sh', '-c', `${programs}/pg_controldata ${dataFolder} | grep -E '${wanted}'`),
  );
  const value = (name: string) => new RegExp(`${name}: +(.*)`).exec(text)?.[1] ?? '';
  const [state, bytes] = [value('cluster state'), value('per WAL segment')];
  if (!/^\d+$/.test(bytes)) throw unreadable(node, text);
  const segmentBytes = BigInt(bytes);
  return {
    node,
    system: value('system identifier'),
    isPrimary: state !== 'in archive recovery' && state !== 'shut down in recovery',
    history: await historyOf(operator, node, await segmentsOf(operator, { node, segmentBytes })),
    // The last thing that a primary writes in a clean shutdown is a checkpoint.
    end: state === 'shut down' ? readPosition(value('checkpoint location')) : null,
    segmentBytes,
  };
}

/** The write-ahead log that a node still has. @throws LabError 'command/*' */
export async function segmentsOf(
  operator: Operator,
  { node, segmentBytes }: Pick<Copy, 'node' | 'segmentBytes'>,
): Promise<readonly Segment[]> {
  return readSegments((await operator.run(asPostgres(node, 'ls', '-C', walFolder))).split(/\s+/), segmentBytes);
}

/**
 * Segments tell the timeline. The control file is late after a promotion, and a standby also fetches history files that
 * it cannot follow.
 */
async function historyOf(operator: Operator, node: string, segments: readonly Segment[]): Promise<readonly Timeline[]> {
  for (const current of [...new Set(segments.map(({ timeline }) => timeline))].toSorted((a, b) => b - a)) {
    if (current === 1) return readHistory('', current);
    const file = `${walFolder}/${current.toString(16).toUpperCase().padStart(8, '0')}.history`;
    // pg_rewind 17 keeps a segment of the timeline that it has discarded, but not its history.
    const text = await operator.run(asPostgres(node, 'sh', '-c', `test ! -e ${file} || cat ${file}`));
    if (text !== '') return readHistory(text, current);
  }
  throw new LabError('source/unreadable', `${node} has no write-ahead log.`);
}

const unreadable = (node: string, detail: string) =>
  new LabError('source/unreadable', `It is unknown how far the data of ${node} goes.`, { detail });
