import { activityProblem } from './activity-words.ts';
import { linkFaultOf } from './health.ts';
import type { Judged, Verdict } from './judged.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Cause, Obstacle } from './needs.ts';
import { listed, plural } from '../text/sentences.ts';
import { hasNoCopies, impairedWords, waitsFor, type StripCell } from './strip-cell.ts';

/** The part of a verdict that users read. */
export type Wording = Pick<Verdict, 'text' | 'detail' | 'mark' | 'ground'>;

type Lines = Pick<Verdict, 'text' | 'detail'>;

/**
 * The headline of a lab whose clients cannot write now: the worst of the obstacles.
 * @param unformed databases that a run is still forming. What they lack is not a problem
 */
export function troubleOf(
  lab: Judged,
  cells: readonly StripCell[],
  obstacles: readonly Obstacle[],
  unformed: readonly DatabaseView[],
): Wording {
  const real = obstacles.filter(({ database }) =>
    // Until the first database has formed, clients have nothing to connect to.
    database === undefined
      ? lab.state !== 'forming' || unformed.length < cells.length
      : !unformed.some(({ id }) => id === database),
  );
  const of = (...causes: readonly Cause[]) => real.filter(({ cause }) => causes.includes(cause));
  const cellsOf = (...causes: readonly Cause[]) =>
    cells.filter(({ id }) => of(...causes).some(({ database }) => database === id));

  const stopped =
    noQuorum(lab, cellsOf('no-quorum')) ??
    withReasons('Clients cannot reach the databases', of('entry')) ??
    activityProblem(cellsOf('split', 'no-active')) ??
    withReasons(noWrites(lab, cellsOf(...failing)), of(...failing));
  if (stopped !== null) return { ...stopped, mark: 'danger', ground: 'danger' };
  if (unformed.length > 0) {
    const detail = `${shorts(unformed)} ${plural(unformed.length, 'has', 'have')} not formed yet`;
    return { text: 'Starting…', detail, mark: 'run', ground: 'none' };
  }
  if (cells.length === 0 || of('unknown').length > 0) return { ...notKnown(lab, cellsOf('unknown')), ground: 'none' };
  const electing = cellsOf('electing');
  if (electing.length > 0) {
    const term = electing.length === 1 ? (electing[0]?.quorum.term ?? null) : null;
    const detail = `${shorts(electing)}${term === null ? '' : `, term ${term}`}`;
    return { text: 'Electing a leader', detail, mark: 'warn', ground: 'none' };
  }
  const missing = lab.databases.flatMap(({ parts = [] }) => parts).filter(({ nodes }) => nodes.length === 0);
  if (lab.state === 'forming' && missing.every(({ initial }) => initial === true))
    return {
      text: 'Starting…',
      detail: `Waiting for ${listed(missing.map(({ name }) => name))}`,
      mark: 'run',
      ground: 'none',
    };
  return { text: 'Changes do not take effect', detail: reasons(real), mark: 'danger', ground: 'danger' };
}

/** The causes for which writes fail although the database has its leader. */
const failing: readonly Cause[] = ['outage', 'unconfirmed', 'predicted', 'bad-successor', 'no-successor'];

const shorts = (some: readonly { readonly short: string }[]) => listed(some.map(({ short }) => short));
const reasons = (obstacles: readonly Obstacle[]) =>
  [...new Set(obstacles.map(({ why }) => why))].join('; ').replaceAll('.; ', '; ');
const withReasons = (text: string, obstacles: readonly Obstacle[]): Lines | null =>
  obstacles.length === 0 ? null : { text, detail: reasons(obstacles) };
const databasesOf = (lab: Judged, cells: readonly StripCell[]) =>
  lab.databases.filter(({ id }) => cells.some((cell) => cell.id === id));

function noQuorum(lab: Judged, lost: readonly StripCell[]): Lines | null {
  const [first] = lost;
  if (first === undefined) return null;
  const waits = databasesOf(lab, lost).map(waitsFor);
  const [reason] = waits;
  if (typeof reason === 'string' && !waits.includes(null))
    return { text: `Waiting for ${reason}`, detail: 'Until then, no requests are served' };
  const { answering, voters, needed } = first.quorum;
  const isCut = databasesOf(lab, lost).some(({ replicas }) => replicas.some(({ cutFrom }) => cutFrom !== undefined));
  const counted =
    first.traits.leaderless === true
      ? `${plural(answering, 'is', 'are')} in a group`
      : plural(answering, 'responds', 'respond');
  return {
    text: `${shorts(lost)} ${plural(lost.length, 'has', 'have')} no quorum`,
    detail:
      (isCut ? linkFaultOf(lab, 'link/cut') : '') ||
      impairedWords([first]) ||
      `${answering} of ${voters} ${counted}, ${needed} ${plural(needed, 'is', 'are')} needed`,
  };
}

function noWrites(lab: Judged, cells: readonly StripCell[]): string {
  const isPartly = databasesOf(lab, cells).every(({ outage }) => outage?.partly === true);
  return `${isPartly ? 'Some clients' : 'Clients'} cannot write to ${shorts(cells)}`;
}

function notKnown(lab: Judged, unknown: readonly StripCell[]): Omit<Wording, 'ground'> {
  if (lab.databases.length > 0 && lab.databases.every(hasNoCopies))
    return { text: 'Not formed yet', detail: 'No node is a member', mark: 'todo' };
  const running = lab.nodes.some((node) => node.state === 'running' || node.state === 'paused');
  if (!running && lab.nodes.length > 0) {
    const mayRun = lab.nodes.some(({ state }) => state === 'unreachable');
    return { text: 'Unknown', detail: mayRun ? 'The engine does not respond' : 'No node is running', mark: 'stopped' };
  }
  if (unknown.length === 0) return { text: 'Unknown', detail: 'Not observed yet', mark: 'todo' };
  const silent = unknown.filter(({ quorum }) => quorum.state === 'unknown' || quorum.asking);
  if (silent.length === 0) {
    const parts = lab.databases.flatMap((database) => database.parts ?? []).filter(({ asking }) => asking === true);
    return { text: 'Checking…', detail: `Waiting for ${listed(parts.map(({ name }) => name))}`, mark: 'run' };
  }
  const names = shorts(silent);
  if (silent.some(({ quorum }) => quorum.asking))
    return { text: 'Checking…', detail: `Waiting for ${names}`, mark: 'run' };
  if (silent.some(({ quorum }) => quorum.answering > 0))
    return { text: 'Unknown', detail: `Some servers of ${names} do not report their state`, mark: 'todo' };
  if (databasesOf(lab, silent).some(({ replicas }) => replicas.some(({ refusesStatus }) => refusesStatus)))
    return { text: 'Unknown', detail: `The servers of ${names} refuse to report their state`, mark: 'todo' };
  return { text: 'No response', detail: names, mark: 'todo' };
}
