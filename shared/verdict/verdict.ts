import { needsOf } from './can-write.ts';
import type { DatabaseView } from '../model/database.ts';
import { starting, withState } from './half-formed.ts';
import { whyUnhealthy } from './health.ts';
import type { Judged, Verdict } from './judged.ts';
import type { Saving } from '../model/lab.ts';
import type { Millis } from '../model/observed.ts';
import { marginVerdict } from './margin.ts';
import { obstaclesOf } from './needs.ts';
import { tallyOf } from './quorum.ts';
import { cellOf, hasNoCopies, type Ground } from './strip-cell.ts';
import { troubleOf } from './trouble.ts';

const concealedVerdict: Verdict = {
  ...starting('A challenge hides the status', 'Look with the terminals and the logs', []),
  mark: 'todo',
};

/** Puts `canWrite` into words: why clients cannot write now, or else which nodes the lab can lose. */
export function verdictOf(lab: Judged, now: Millis): Verdict {
  if (lab.concealed === true) return concealedVerdict;
  if (lab.saving !== undefined) return duringSnapshot(lab, lab.saving, now);
  // Warnings also stay visible while a run changes the lab. Only databases that have not formed yet have no
  // state to show.
  const isChanging = lab.state === 'forming';
  const unformed = isChanging ? lab.databases.filter(isUnformed) : [];
  const cells = lab.databases.map((database) => cellOf(database, now, unformed.includes(database)));
  const needs = needsOf(lab);
  const obstacles = obstaclesOf(needs, []);
  const judged =
    obstacles.length === 0 && unformed.length === 0
      ? marginVerdict(lab, cells, needs)
      : { ...troubleOf(lab, cells, obstacles, unformed), expendable: [], margin: 0 };
  const verdict = { ...judged, cells, healthy: whyUnhealthy(lab, cells, obstacles) === null };
  if (lab.unsettled === true && verdict.mark === 'ok')
    return {
      cells,
      healthy: verdict.healthy,
      ground: verdict.ground,
      text: 'Checking…',
      detail: 'Some checks have not ended',
      mark: 'run',
      expendable: [],
      margin: 0,
    };
  if (isChanging) return { ...verdict, mark: verdict.mark === 'todo' ? 'run' : verdict.mark };
  return withState(lab, verdict);
}

/** The pause of a snapshot is no fault of the lab, so the headline stays what it was. */
function duringSnapshot({ warnings = [] }: Judged, { before }: Saving, now: Millis): Verdict {
  const words = 'Taking a snapshot';
  if (before !== null) return { ...verdictOf({ ...before, warnings }, now), detail: words, healthy: false };
  return starting(words, '', []);
}

/** The colour of a lab, on every screen. During an election no node can be lost, so that is a warning, too. */
export function severityOf({ mark, ground }: Pick<Verdict, 'mark' | 'ground'>): Ground {
  return ground === 'none' && mark === 'warn' ? 'warn' : ground;
}

/** Whether a database has never had a leader or an active copy, or clients could never write to it. */
function isUnformed(database: DatabaseView): boolean {
  if (hasNoCopies(database) || database.outage?.initial === true) return true;
  const { state, leaders, voters } = tallyOf(database);
  // A second voter means that there was a leader, even if it was not observed.
  const hasGrown = voters > 1 && database.traits.startsWithAllVoters !== true;
  return (
    state !== 'unknown' &&
    state !== 'quorum' &&
    leaders.length === 0 &&
    database.leaderlessSince === undefined &&
    !hasGrown
  );
}
