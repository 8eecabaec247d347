import { listWriteRequirements } from './can-write.ts';
import type { DatabaseView } from '../model/database.ts';
import { buildFormingVerdict, adjustForLabState } from './half-formed.ts';
import { describeFailingTraffic, explainUnhealthy } from './health.ts';
import type { VerdictInput, Verdict } from './verdict-types.ts';
import type { SnapshotPause } from '../model/lab.ts';
import type { Millis } from '../model/observed.ts';
import { buildMarginVerdict } from './margin.ts';
import { listObstacles } from './write-requirements.ts';
import { getTally } from './quorum.ts';
import { buildStripCell, hasNoReplicas, type SeverityColour } from './strip-cell.ts';
import { buildOutageHeadline } from './outage-headline.ts';
import { findInterruptionHeadline } from './interruption.ts';
import { adjustForNodeWork } from './node-work-headline.ts';
import { adjustForWorkloads } from './workload-headline.ts';

const concealedVerdict: Verdict = {
  ...buildFormingVerdict('A challenge hides the status', 'Look with the terminals and the logs', []),
  mark: 'todo',
};

/**
 * Computes a lab's verdict (its headline). If something keeps clients from writing now (an *obstacle*), the verdict
 * says why. Otherwise it says which nodes the lab can lose (`expendable`), and how many at once (`margin`). A
 * challenge, a snapshot, an interruption or unfinished checks replace that text, and so do packets of instances that
 * do not arrive.
 *
 * A verdict's `mark` is its status icon, where `run` means in progress, and `todo` means not known. Its `databaseCells`
 * are the summaries of the databases in the strip.
 */
export function computeVerdict(lab: VerdictInput, now: Millis): Verdict {
  if (lab.concealed === true) return concealedVerdict;
  const { saving: snapshotPause, unsettled: hasPendingChecks } = lab;
  if (snapshotPause !== undefined) return getSnapshotVerdict(lab, snapshotPause, now);
  // The state `forming` means that any run is changing the lab. Databases that have not formed yet then do not count as
  // failed.
  const isChanging = lab.state === 'forming';
  const unformedDatabases = isChanging ? lab.databases.filter(isUnformed) : [];
  const databaseCells = lab.databases.map((database) =>
    buildStripCell(database, now, unformedDatabases.includes(database), lab.databases),
  );
  const interruption = findInterruptionHeadline(lab);
  if (interruption !== null)
    return { ...buildFormingVerdict(interruption.text, interruption.detail, databaseCells), mark: interruption.mark };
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
  if (hasPendingChecks === true && verdict.mark === 'ok' && describeFailingTraffic(lab) === null)
    return adjustForNodeWork(lab, {
      databaseCells,
      healthy: verdict.healthy,
      background: verdict.background,
      text: 'Checking…',
      detail: 'Some checks have not ended',
      mark: 'run',
      expendable: [],
      margin: 0,
    });
  // During a run, what is not known yet is shown as in progress.
  // Otherwise, votes do not reveal an interrupted deploy, or a cluster that the user is still forming by hand.
  const databaseVerdict = isChanging
    ? { ...verdict, mark: verdict.mark === 'todo' ? 'run' : verdict.mark }
    : adjustForLabState(lab, verdict);
  return adjustForNodeWork(lab, adjustForWorkloads(lab, databaseVerdict));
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

/**
 * Whether a database has never worked yet: it has no replicas, clients could never write to it, or nothing shows that
 * it has ever had a leader.
 */
function isUnformed(database: DatabaseView): boolean {
  // An outage is `initial` while a run is still setting up what clients connect to, e.g. a virtual IP address.
  const wasNeverWritable = database.outage?.initial === true;
  if (hasNoReplicas(database) || wasNeverWritable) return true;
  const { state, leaders, voters: voterCount } = getTally(database);
  const isKnownToBeLeaderless = state !== 'unknown' && state !== 'quorum' && leaders.length === 0;
  // `leaderlessSince` is only set once an observed leader has disappeared.
  const hasLostLeader = database.leaderlessSince !== undefined;
  // In a database that starts with one voter, only a leader can add more. So a second voter proves that there was a
  // leader, even if none was observed.
  const hasGrown = voterCount > 1 && database.traits.startsWithAllVoters !== true;
  return isKnownToBeLeaderless && !hasLostLeader && !hasGrown;
}
