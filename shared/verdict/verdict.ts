import { listWriteRequirements } from './can-write.ts';
import type { DatabaseView } from '../model/database.ts';
import { formingVerdict, adjustForLabState } from './half-formed.ts';
import { explainUnhealthy } from './health.ts';
import type { VerdictInput, Verdict } from './verdict-types.ts';
import type { SnapshotPause } from '../model/lab.ts';
import type { Millis } from '../model/observed.ts';
import { buildMarginVerdict } from './margin.ts';
import { listObstacles } from './write-requirements.ts';
import { getTally } from './quorum.ts';
import { buildStripCell, hasNoReplicas, type SeverityColour } from './strip-cell.ts';
import { buildOutageHeadline } from './outage-headline.ts';

const concealedVerdict: Verdict = {
  ...formingVerdict('A challenge hides the status', 'Look with the terminals and the logs', []),
  mark: 'todo',
};

/**
 * Computes a lab's verdict (its headline) from the same requirements as `canWrite`: why clients cannot write now, or
 * else which nodes the lab can lose.
 * In a verdict, `cells` has one summary per database, `ground` is the background colour, and `mark` is the status icon
 * (`run`: in progress, `todo`: not known).
 */
export function computeVerdict(lab: VerdictInput, now: Millis): Verdict {
  if (lab.concealed === true) return concealedVerdict;
  if (lab.saving !== undefined) return getSnapshotVerdict(lab, lab.saving, now);
  // While a run changes the lab, the verdict is still computed. Only databases that have not formed yet are exempt.
  const isChanging = lab.state === 'forming';
  const unformed = isChanging ? lab.databases.filter(isUnformed) : [];
  const cells = lab.databases.map((database) => buildStripCell(database, now, unformed.includes(database)));
  const requirements = listWriteRequirements(lab);
  const obstacles = listObstacles(requirements, []);
  const headline =
    obstacles.length === 0 && unformed.length === 0
      ? buildMarginVerdict(lab, cells, requirements)
      : { ...buildOutageHeadline(lab, cells, obstacles, unformed), expendable: [], margin: 0 };
  const verdict = { ...headline, cells, healthy: explainUnhealthy(lab, cells, obstacles) === null };
  // Do not promise a margin while checks that could lower it are still running.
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
  return adjustForLabState(lab, verdict);
}

/** A snapshot pauses the nodes, which is no fault of the lab, so the verdict from before the snapshot is shown. */
function getSnapshotVerdict({ warnings = [] }: VerdictInput, { before }: SnapshotPause, now: Millis): Verdict {
  const text = 'Taking a snapshot';
  if (before !== null) return { ...computeVerdict({ ...before, warnings }, now), detail: text, healthy: false };
  return formingVerdict(text, '', []);
}

/**
 * Returns the colour of a lab, for every screen. During an election no node can be lost, so that counts as a warning,
 * too.
 */
export function getVerdictSeverity({ mark, ground }: Pick<Verdict, 'mark' | 'ground'>): SeverityColour {
  return ground === 'none' && mark === 'warn' ? 'warn' : ground;
}

/**
 * Whether a database has never had a leader or an active replica, or clients could never write to it. `leaderlessSince`
 * is only set once a database has had a leader.
 */
function isUnformed(database: DatabaseView): boolean {
  if (hasNoReplicas(database) || database.outage?.initial === true) return true;
  const { state, leaders, voters } = getTally(database);
  // In a database that starts with one voter, a second voter proves that there was a leader, even if none was observed.
  const hasGrown = voters > 1 && database.traits.startsWithAllVoters !== true;
  return (
    state !== 'unknown' &&
    state !== 'quorum' &&
    leaders.length === 0 &&
    database.leaderlessSince === undefined &&
    !hasGrown
  );
}
