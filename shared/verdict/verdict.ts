import { listWriteRequirements } from './can-write.ts';
import type { DatabaseView } from '../model/database.ts';
import { buildFormingVerdict, adjustForLabState } from './half-formed.ts';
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
  ...buildFormingVerdict('A challenge hides the status', 'Look with the terminals and the logs', []),
  mark: 'todo',
};

/**
 * Computes a lab's verdict (its headline): why clients cannot write now, or else which nodes the lab can lose. A
 * verdict's `mark` is its status icon, where `run` means in progress, and `todo` means not known.
 */
export function computeVerdict(lab: VerdictInput, now: Millis): Verdict {
  if (lab.concealed === true) return concealedVerdict;
  const { saving: snapshotPause, unsettled: hasPendingChecks } = lab;
  if (snapshotPause !== undefined) return getSnapshotVerdict(lab, snapshotPause, now);
  // A verdict is also computed while a run changes the lab. Databases that have not formed yet then do not count as
  // failed.
  const isChanging = lab.state === 'forming';
  const unformedDatabases = isChanging ? lab.databases.filter(isUnformed) : [];
  const databaseCells = lab.databases.map((database) =>
    buildStripCell(database, now, unformedDatabases.includes(database)),
  );
  const requirements = listWriteRequirements(lab);
  const obstacles = listObstacles(requirements, /* lost nodes */ []);
  const partialVerdict =
    obstacles.length === 0 && unformedDatabases.length === 0
      ? buildMarginVerdict(lab, databaseCells, requirements)
      : { ...buildOutageHeadline(lab, databaseCells, obstacles, unformedDatabases), expendable: [], margin: 0 };
  const verdict = {
    ...partialVerdict,
    databaseCells,
    healthy: explainUnhealthy(lab, databaseCells, obstacles) === null,
  };
  // Do not promise a margin while checks that could lower it are still running.
  if (hasPendingChecks === true && verdict.mark === 'ok')
    return {
      databaseCells,
      healthy: verdict.healthy,
      background: verdict.background,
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
function getSnapshotVerdict(
  { warnings = [] }: VerdictInput,
  { before: labBeforeSnapshot }: SnapshotPause,
  now: Millis,
): Verdict {
  const text = 'Taking a snapshot';
  if (labBeforeSnapshot !== null)
    return { ...computeVerdict({ ...labBeforeSnapshot, warnings }, now), detail: text, healthy: false };
  return buildFormingVerdict(text, /* step */ '', /* cells */ []);
}

/**
 * Returns the colour of a lab, for every screen. It is the verdict's background colour, except that a warning mark
 * without a background also gives the warning colour. That happens during an election, when no node can be lost.
 */
export function getVerdictSeverity({ mark, background }: Pick<Verdict, 'mark' | 'background'>): SeverityColour {
  return background === 'none' && mark === 'warn' ? 'warn' : background;
}

/** Whether a database has never had a leader or an active replica, or clients could never write to it. */
function isUnformed(database: DatabaseView): boolean {
  const wasNeverWritable = database.outage?.initial === true;
  if (hasNoReplicas(database) || wasNeverWritable) return true;
  const { state, leaders, voters: voterCount } = getTally(database);
  // In a database that starts with one voter, a second voter proves that there was a leader, even if none was observed.
  const hasGrown = voterCount > 1 && database.traits.startsWithAllVoters !== true;
  const hasLostLeader = database.leaderlessSince !== undefined;
  return state !== 'unknown' && state !== 'quorum' && leaders.length === 0 && !hasLostLeader && !hasGrown;
}
