import { findActivityProblem } from './activity-text.ts';
import { describeLinkFault } from './health.ts';
import type { VerdictInput, Verdict } from './verdict-types.ts';
import type { DatabaseView } from '../model/database.ts';
import type { ObstacleCause, WriteObstacle } from './write-requirements.ts';
import { formatList, plural } from '../text/sentences.ts';
import { hasNoReplicas, describeImpairedServers, findQuorumWaitReason, type StripCell } from './strip-cell.ts';

/**
 * The part of a verdict that users see: two lines of text, a status icon (`mark`) and a background colour (`ground`).
 */
export type HeadlineWording = Pick<Verdict, 'text' | 'detail' | 'mark' | 'ground'>;

type HeadlineLines = Pick<Verdict, 'text' | 'detail'>;

/**
 * Builds the headline of a lab whose clients cannot write now. The first case that applies decides: an outage;
 * databases that are still forming; an unknown state; an election; a missing component such as northd.
 * @param cells the status summary of each database
 * @param obstacles the reasons why clients cannot write
 * @param unformed databases that a run is still forming. Their obstacles are expected, and ignored
 */
export function buildOutageHeadline(
  lab: VerdictInput,
  cells: readonly StripCell[],
  obstacles: readonly WriteObstacle[],
  unformed: readonly DatabaseView[],
): HeadlineWording {
  const relevantObstacles = obstacles.filter(({ database }) =>
    // An obstacle without a database is about the whole lab. While the lab is forming, such an obstacle only counts
    // once some database has formed.
    database === undefined
      ? lab.state !== 'forming' || unformed.length < cells.length
      : !unformed.some(({ id }) => id === database),
  );
  const obstaclesWithCause = (...causes: readonly ObstacleCause[]) =>
    relevantObstacles.filter(({ cause }) => causes.includes(cause));
  const cellsWithCause = (...causes: readonly ObstacleCause[]) =>
    cells.filter(({ id }) => obstaclesWithCause(...causes).some(({ database }) => database === id));

  // The outages, most serious first.
  const outage =
    describeNoQuorum(lab, cellsWithCause('no-quorum')) ??
    withReasons('Clients cannot reach the databases', obstaclesWithCause('entry')) ??
    findActivityProblem(cellsWithCause('split', 'no-active')) ??
    withReasons(
      describeNoWrites(lab, cellsWithCause(...failingWriteCauses)),
      obstaclesWithCause(...failingWriteCauses),
    );
  if (outage !== null) return { ...outage, mark: 'danger', ground: 'danger' };
  if (unformed.length > 0) {
    const detail = `${formatNames(unformed)} ${plural(unformed.length, 'has', 'have')} not formed yet`;
    return { text: 'Starting…', detail, mark: 'run', ground: 'none' };
  }
  if (cells.length === 0 || obstaclesWithCause('unknown').length > 0)
    return { ...describeUnknown(lab, cellsWithCause('unknown')), ground: 'none' };
  const electingCells = cellsWithCause('electing');
  if (electingCells.length > 0) {
    const term = electingCells.length === 1 ? (electingCells[0]?.quorum.term ?? null) : null;
    const detail = `${formatNames(electingCells)}${term === null ? '' : `, term ${term}`}`;
    return { text: 'Electing a leader', detail, mark: 'warn', ground: 'none' };
  }
  // `parts` are further components that writes depend on, e.g. northd. `initial` marks one that has never worked.
  const missingParts = lab.databases.flatMap(({ parts = [] }) => parts).filter(({ nodes }) => nodes.length === 0);
  if (lab.state === 'forming' && missingParts.every(({ initial }) => initial === true))
    return {
      text: 'Starting…',
      detail: `Waiting for ${formatList(missingParts.map(({ name }) => name))}`,
      mark: 'run',
      ground: 'none',
    };
  return {
    text: 'Changes do not take effect',
    detail: joinReasons(relevantObstacles),
    mark: 'danger',
    ground: 'danger',
  };
}

/** The causes that make writes fail although the database has its leader. */
const failingWriteCauses: readonly ObstacleCause[] = [
  'outage',
  'unconfirmed',
  'predicted',
  'bad-successor',
  'no-successor',
];

const formatNames = (databases: readonly { readonly short: string }[]) =>
  formatList(databases.map(({ short }) => short));
/** Joins the distinct reasons with semicolons, and drops a full stop before a semicolon. */
const joinReasons = (obstacles: readonly WriteObstacle[]) =>
  [...new Set(obstacles.map(({ why }) => why))].join('; ').replaceAll('.; ', '; ');
/** Returns a headline with the obstacles' reasons as its second line. Null if there are no obstacles. */
const withReasons = (text: string, obstacles: readonly WriteObstacle[]): HeadlineLines | null =>
  obstacles.length === 0 ? null : { text, detail: joinReasons(obstacles) };
const listCellDatabases = (lab: VerdictInput, cells: readonly StripCell[]) =>
  lab.databases.filter(({ id }) => cells.some((cell) => cell.id === id));

/** Returns the headline for databases that have lost their quorum, or null if there are none. */
function describeNoQuorum(lab: VerdictInput, lostCells: readonly StripCell[]): HeadlineLines | null {
  const [first] = lostCells;
  if (first === undefined) return null;
  const waitReasons = listCellDatabases(lab, lostCells).map(findQuorumWaitReason);
  const [reason] = waitReasons;
  // All of these databases are only waiting for something, e.g. the upgrade of a node.
  if (typeof reason === 'string' && !waitReasons.includes(null))
    return { text: `Waiting for ${reason}`, detail: 'Until then, no requests are served' };
  const { answering, voters, needed } = first.quorum;
  const isCut = listCellDatabases(lab, lostCells).some(({ replicas }) =>
    replicas.some(({ cutFrom }) => cutFrom !== undefined),
  );
  const verbPhrase =
    first.traits.leaderless === true
      ? `${plural(answering, 'is', 'are')} in a group`
      : plural(answering, 'responds', 'respond');
  return {
    text: `${formatNames(lostCells)} ${plural(lostCells.length, 'has', 'have')} no quorum`,
    detail:
      (isCut ? describeLinkFault(lab, 'link/cut') : '') ||
      describeImpairedServers([first]) ||
      `${answering} of ${voters} ${verbPhrase}, ${needed} ${plural(needed, 'is', 'are')} needed`,
  };
}

function describeNoWrites(lab: VerdictInput, cells: readonly StripCell[]): string {
  const isPartly = listCellDatabases(lab, cells).every(({ outage }) => outage?.partly === true);
  return `${isPartly ? 'Some clients' : 'Clients'} cannot write to ${formatNames(cells)}`;
}

/**
 * Returns the headline for a lab whose state is unknown, with the most specific reason.
 * @param unknown the summaries of the databases whose state is unknown
 */
function describeUnknown(lab: VerdictInput, unknown: readonly StripCell[]): Omit<HeadlineWording, 'ground'> {
  if (lab.databases.length > 0 && lab.databases.every(hasNoReplicas))
    return { text: 'Not formed yet', detail: 'No node is a member', mark: 'todo' };
  const isAnyNodeUp = lab.nodes.some((node) => node.state === 'running' || node.state === 'paused');
  if (!isAnyNodeUp && lab.nodes.length > 0) {
    const isEngineUnresponsive = lab.nodes.some(({ state }) => state === 'unreachable');
    return {
      text: 'Unknown',
      detail: isEngineUnresponsive ? 'The engine does not respond' : 'No node is running',
      mark: 'stopped',
    };
  }
  if (unknown.length === 0) return { text: 'Unknown', detail: 'Not observed yet', mark: 'todo' };
  const unresponsiveCells = unknown.filter(({ quorum }) => quorum.state === 'unknown' || quorum.asking);
  if (unresponsiveCells.length === 0) {
    // All servers have responded, so only a component such as northd is still being polled.
    const parts = lab.databases.flatMap((database) => database.parts ?? []).filter(({ asking }) => asking === true);
    return { text: 'Checking…', detail: `Waiting for ${formatList(parts.map(({ name }) => name))}`, mark: 'run' };
  }
  const names = formatNames(unresponsiveCells);
  if (unresponsiveCells.some(({ quorum }) => quorum.asking))
    return { text: 'Checking…', detail: `Waiting for ${names}`, mark: 'run' };
  if (unresponsiveCells.some(({ quorum }) => quorum.answering > 0))
    return { text: 'Unknown', detail: `Some servers of ${names} do not report their state`, mark: 'todo' };
  if (
    listCellDatabases(lab, unresponsiveCells).some(({ replicas }) =>
      replicas.some(({ refusesStatus }) => refusesStatus),
    )
  )
    return { text: 'Unknown', detail: `The servers of ${names} refuse to report their state`, mark: 'todo' };
  return { text: 'No response', detail: names, mark: 'todo' };
}
