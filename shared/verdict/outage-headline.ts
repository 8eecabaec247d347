import { findActivityProblem } from './activity-text.ts';
import { listManagedDatabases } from './client-result.ts';
import { areAllNodesOff } from './servers-down.ts';
import { describeUnavailableNodes } from './unavailable-nodes.ts';
import { describeFirstFault, describeLinkFault } from './health.ts';
import type { VerdictInput, Verdict } from './verdict-types.ts';
import type { DatabaseView } from '../model/database.ts';
import type { ObstacleCause, WriteObstacle } from './write-requirements.ts';
import { formatList, plural } from '../text/sentences.ts';
import { hasTrait, findRootCause, type Warning } from '../model/warning.ts';
import { isLinkSymptom } from './link-warnings.ts';
import { isAboutManager, isWorkInProgress } from './warning-kinds.ts';
import { hasNoReplicas, describeImpairedServers, findQuorumWaitReason, type StripCell } from './strip-cell.ts';

/** The part of a verdict that users see: two lines of text, a status icon (`mark`) and a background colour. */
export type HeadlineWording = Pick<Verdict, 'text' | 'detail' | 'mark' | 'background'>;

type HeadlineLines = Pick<Verdict, 'text' | 'detail'>;

/**
 * Builds the headline of a lab whose clients cannot write now. The first case that applies decides:
 * 1. An outage.
 * 2. Databases that are still forming.
 * 3. An unknown state.
 * 4. An election.
 * 5. A missing *component*: a program that must apply writes for them to take effect, such as northd.
 * @param cells the status summary of each database, as the strip shows it. A cell has the id of its database
 * @param obstacles the reasons why clients cannot write, each with a `cause` and a sentence (`why`)
 * @param formingDatabases databases that a run is still forming
 */
export function buildOutageHeadline(
  lab: VerdictInput,
  cells: readonly StripCell[],
  obstacles: readonly WriteObstacle[],
  formingDatabases: readonly DatabaseView[],
): HeadlineWording {
  // While a run forms the lab, some obstacles are expected, and so are ignored: those of a database that is still
  // forming, and those of the lab as a whole until its first database has formed.
  const isWholeLabForming = lab.state === 'forming' && formingDatabases.length >= cells.length;
  const isExpected = ({ database }: WriteObstacle) =>
    database === undefined ? isWholeLabForming : formingDatabases.some(({ id }) => id === database);
  const relevantObstacles = obstacles.filter((obstacle) => !isExpected(obstacle));
  const obstaclesWithCause = (...causes: readonly ObstacleCause[]) =>
    relevantObstacles.filter(({ cause }) => causes.includes(cause));
  const cellsWithCause = (...causes: readonly ObstacleCause[]) =>
    cells.filter(({ id }) => obstaclesWithCause(...causes).some(({ database }) => database === id));

  // The outages, most serious first.
  const outage =
    describeNoQuorum(lab, cellsWithCause('no-quorum')) ??
    // The node through which all clients connect, such as a load balancer, is down.
    describeObstacles('Clients cannot reach the databases', obstaclesWithCause('entry')) ??
    // A database without elections has several primaries, or none.
    findActivityProblem(cellsWithCause('split', 'no-active')) ??
    describeFailingWrites(lab, obstaclesWithCause(...failingWriteCauses));
  if (outage !== null)
    return { ...outage, detail: addRootCause(lab, outage.detail), mark: 'danger', background: 'danger' };
  if (formingDatabases.length > 0) {
    const detail = `${formatNames(formingDatabases)} ${plural(formingDatabases.length, 'has', 'have')} not formed yet`;
    return { text: 'Starting…', detail, mark: 'run', background: 'none' };
  }
  if (cells.length === 0 || obstaclesWithCause('unknown').length > 0)
    return { ...describeUnknown(lab, cellsWithCause('unknown')), background: 'none' };
  const electingCells = cellsWithCause('electing');
  if (electingCells.length > 0) return describeElection(electingCells);
  return describeMissingComponents(lab, relevantObstacles);
}

/**
 * Puts the root cause of an outage before its description. That is only needed for a cause in a failover manager, in
 * an interface, or in the cluster as a whole: the description already covers nodes, servers and links.
 */
function addRootCause(lab: VerdictInput, detail: string): string {
  const hasHiddenCause = (warning: Warning) => {
    const cause = findRootCause(warning, lab.warnings ?? []);
    if (cause === null || warning.node !== undefined || isLinkSymptom(warning)) return false;
    const isAboutCluster = cause.node === undefined && cause.database !== undefined;
    if (cause.code === 'interface/down') return true;
    return isAboutManager(cause) || isWorkInProgress(cause) || (isAboutCluster && !hasTrait(cause, 'outage'));
  };
  const causeText = describeFirstFault(lab, hasHiddenCause);
  return causeText === null || detail.includes(causeText) ? detail : `${causeText} · ${detail}`;
}

function describeElection(electingCells: readonly StripCell[]): HeadlineWording {
  const term = electingCells.length === 1 ? (electingCells[0]?.quorum.term ?? null) : null;
  const detail = `${formatNames(electingCells)}${term === null ? '' : `, term ${term}`}`;
  return { text: 'Electing a leader', detail, mark: 'warn', background: 'none' };
}

/**
 * Returns the headline for a lab whose databases work, but in which a component works on no node. That is no failure
 * while a run is still setting the component up (`initial`).
 */
function describeMissingComponents(lab: VerdictInput, obstacles: readonly WriteObstacle[]): HeadlineWording {
  const missingComponents = listComponents(lab).filter(({ nodes }) => nodes.length === 0);
  if (lab.state === 'forming' && missingComponents.every(({ initial }) => initial === true))
    return {
      text: 'Starting…',
      detail: `Waiting for ${formatList(missingComponents.map(({ name }) => name))}`,
      mark: 'run',
      background: 'none',
    };
  return {
    text: 'Changes do not take effect',
    detail: joinReasons(obstacles),
    mark: 'danger',
    background: 'danger',
  };
}

/**
 * The causes that make writes fail although the database has its leader, e.g. that too few standbys confirm commits.
 * {@link ObstacleCause} explains each.
 */
const failingWriteCauses: readonly ObstacleCause[] = [
  'outage',
  'unconfirmed',
  'predicted',
  'bad-successor',
  'no-successor',
];

const listComponents = (lab: VerdictInput) => lab.databases.flatMap((database) => database.parts ?? []);
const formatNames = (databases: readonly { readonly short: string }[]) =>
  formatList(databases.map(({ short }) => short));
/** Joins the distinct reasons with semicolons, and drops a full stop before a semicolon. */
const joinReasons = (obstacles: readonly WriteObstacle[]) =>
  [...new Set(obstacles.map(({ why }) => why))].join('; ').replaceAll('.; ', '; ');
/** Returns a headline with the obstacles' reasons as its second line. Null if there are no obstacles. */
const describeObstacles = (text: string, obstacles: readonly WriteObstacle[]): HeadlineLines | null =>
  obstacles.length === 0 ? null : { text, detail: joinReasons(obstacles) };
const listCellDatabases = (lab: VerdictInput, cells: readonly StripCell[]) =>
  lab.databases.filter(({ id }) => cells.some((cell) => cell.id === id));

/**
 * Returns the headline for databases that have lost their quorum, or null if there are none. Its second line is the
 * first of these that applies: what the databases wait for, the cut links, the impaired servers, the count of votes.
 */
function describeNoQuorum(lab: VerdictInput, cellsWithoutQuorum: readonly StripCell[]): HeadlineLines | null {
  const [firstCell] = cellsWithoutQuorum;
  if (firstCell === undefined) return null;
  const waitReasons = listCellDatabases(lab, cellsWithoutQuorum).map(findQuorumWaitReason);
  const [reason] = waitReasons;
  // A database can be without quorum only because it waits for something, e.g. the upgrade of a node.
  const areAllWaiting = typeof reason === 'string' && !waitReasons.includes(null);
  if (areAllWaiting) return { text: `Waiting for ${reason}`, detail: 'Until then, no requests are served' };
  const { answering: respondingCount, voters: voterCount, needed: neededCount } = firstCell.quorum;
  const hasCutLink = listCellDatabases(lab, cellsWithoutQuorum).some(({ replicas }) =>
    replicas.some(({ cutFrom }) => cutFrom !== undefined),
  );
  // In a database without a leader, the voters that count are those that have joined one group.
  const verbPhrase =
    firstCell.traits.leaderless === true
      ? `${plural(respondingCount, 'is', 'are')} in a group`
      : plural(respondingCount, 'responds', 'respond');
  return {
    text: `${formatNames(cellsWithoutQuorum)} ${plural(cellsWithoutQuorum.length, 'has', 'have')} no quorum`,
    detail:
      (hasCutLink ? describeLinkFault(lab, 'link/cut') : '') ||
      describeImpairedServers([firstCell]) ||
      `${respondingCount} of ${voterCount} ${verbPhrase}, ${neededCount} ${plural(neededCount, 'is', 'are')} needed`,
  };
}

/**
 * Returns the headline for databases that accept no writes, or null if there are no such obstacles. An outage is marked
 * `partly` if only some writes fail.
 */
function describeFailingWrites(lab: VerdictInput, obstacles: readonly WriteObstacle[]): HeadlineLines | null {
  if (obstacles.length === 0) return null;
  const failing = lab.databases.filter(({ id }) => obstacles.some(({ database }) => database === id));
  // Clients do not write to the database of a failover manager, but to those that it manages.
  const databases = [
    ...new Set(
      failing.flatMap((database) => {
        const managed = listManagedDatabases(database, lab.databases);
        return managed.length > 0 ? managed : [database];
      }),
    ),
  ];
  if (areAllNodesOff(lab))
    return {
      text: `${formatNames(databases)} ${plural(databases.length, 'is', 'are')} down`,
      detail: describeUnavailableNodes(lab.nodes)[0]?.sentence ?? joinReasons(obstacles),
    };
  const clients = databases.every(({ outage }) => outage?.partly === true) ? 'Some clients' : 'Clients';
  return { text: `${clients} cannot write to ${formatNames(databases)}`, detail: joinReasons(obstacles) };
}

/** Returns the headline for a lab whose state is unknown, with the most specific reason. */
function describeUnknown(lab: VerdictInput, unknownCells: readonly StripCell[]): Omit<HeadlineWording, 'background'> {
  if (lab.databases.length > 0 && lab.databases.every(hasNoReplicas))
    return { text: 'Not formed yet', detail: 'No node is a member', mark: 'todo' };
  if (areAllNodesOff(lab)) {
    const isEngineUnresponsive = lab.nodes.some(({ state }) => state === 'unreachable');
    return {
      text: 'Unknown',
      detail: isEngineUnresponsive ? 'The engine does not respond' : 'No node is running',
      mark: 'stopped',
    };
  }
  if (unknownCells.length === 0) return { text: 'Unknown', detail: 'Not observed yet', mark: 'todo' };
  const unresponsiveCells = unknownCells.filter(({ quorum }) => quorum.state === 'unknown' || quorum.asking);
  if (unresponsiveCells.length === 0) {
    // All servers have responded, so only a component such as northd is still being polled.
    const pendingComponents = listComponents(lab).filter(({ asking }) => asking === true);
    return {
      text: 'Checking…',
      detail: `Waiting for ${formatList(pendingComponents.map(({ name }) => name))}`,
      mark: 'run',
    };
  }
  const names = formatNames(unresponsiveCells);
  if (unresponsiveCells.some(({ quorum }) => quorum.asking))
    return { text: 'Checking…', detail: `Waiting for ${names}`, mark: 'run' };
  const hasNoServer = ({ replicas }: DatabaseView) =>
    replicas.every(({ kind }) => kind === 'none') && replicas.some(({ answers }) => answers);
  if (listCellDatabases(lab, unresponsiveCells).every(hasNoServer))
    return { text: 'Clients cannot write yet', detail: `No node has a server of ${names}`, mark: 'todo' };
  if (unresponsiveCells.some(({ quorum }) => quorum.answering > 0))
    return { text: 'Unknown', detail: `Some servers of ${names} do not report their state`, mark: 'todo' };
  const isStatusRefused = listCellDatabases(lab, unresponsiveCells).some(({ replicas }) =>
    replicas.some(({ refusesStatus }) => refusesStatus),
  );
  if (isStatusRefused)
    return { text: 'Unknown', detail: `The servers of ${names} refuse to report their state`, mark: 'todo' };
  return { text: 'No response', detail: names, mark: 'todo' };
}
