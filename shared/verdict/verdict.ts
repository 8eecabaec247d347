import { listWriteRequirements } from './can-write.ts';
import type { DatabaseView } from '../model/database.ts';
import { buildFormingVerdict } from './half-formed.ts';
import { describeFailingTraffic, explainUnhealthy } from './health.ts';
import type { VerdictInput, Verdict } from './verdict-types.ts';
import type { SnapshotPause } from '../model/lab.ts';
import type { Millis } from '../model/observed.ts';
import { buildMarginVerdict } from './margin.ts';
import { listObstacles } from './write-requirements.ts';
import { getTally } from './quorum.ts';
import { buildStripCell, hasNoReplicas, type SeverityColour, type StripCell } from './strip-cell.ts';
import { buildOutageHeadline } from './outage-headline.ts';
import { findInterruptionHeadline, isSilenceNotice } from './interruption.ts';
import { chooseHeadline } from './ranking.ts';
import { intersectCases } from './unobserved-headline.ts';
import { assumeCase, listSilentNodes } from './unobserved.ts';

const concealedVerdict: Verdict = {
  ...buildFormingVerdict('A challenge hides the status', 'Look with the terminals and the logs', []),
  mark: 'todo',
};

/**
 * Computes a lab's verdict (its headline). If something keeps clients from writing now (an *obstacle*), the verdict
 * says why. Otherwise it says which nodes the lab can lose (`expendable`), and how many at once (`margin`). A
 * challenge, a snapshot or an interruption hides all that. With silent nodes, it is what holds whether they work or
 * not. {@link chooseHeadline} then ranks it against the lab's other concerns.
 *
 * A verdict's `mark` is its status icon, where `run` means in progress, and `todo` means not known. Its `databaseCells`
 * are the summaries of the databases in the strip.
 */
export function computeVerdict(lab: VerdictInput, now: Millis): Verdict {
  if (lab.concealed === true) return concealedVerdict;
  if (lab.saving !== undefined) return getSnapshotVerdict(lab, lab.saving, now);
  const interruption = findInterruptionHeadline(lab);
  if (interruption !== null) {
    const { text, detail, mark } = interruption;
    return { ...buildFormingVerdict(text, detail, buildCells(lab, now)), mark };
  }
  const silentNodes = listSilentNodes(lab);
  if (silentNodes.length === 0) return chooseHeadline(lab, judgeDatabases(lab, now));
  // In neither case is a node silent, so the notice about that is left out.
  const warnings = lab.warnings?.filter((warning) => !isSilenceNotice(warning)) ?? [];
  const judge = (outcome: 'best' | 'worst') => judgeDatabases(assumeCase({ ...lab, warnings }, outcome), now);
  const common = intersectCases(lab, silentNodes, { best: judge('best'), worst: judge('worst') });
  return chooseHeadline(lab, { ...common, databaseCells: buildCells(lab, now) });
}

/** During any run, the state is `forming`. A database that has not formed yet then has not failed. */
const listUnformedDatabases = (lab: VerdictInput): readonly DatabaseView[] =>
  lab.state === 'forming' ? lab.databases.filter(isUnformed) : [];

function buildCells(lab: VerdictInput, now: Millis, unformed = listUnformedDatabases(lab)): readonly StripCell[] {
  return lab.databases.map((database) => buildStripCell(database, now, unformed.includes(database), lab.databases));
}

/** Returns the verdict that a lab's databases alone would give it. */
function judgeDatabases(lab: VerdictInput, now: Millis): Verdict {
  const unformedDatabases = listUnformedDatabases(lab);
  const databaseCells = buildCells(lab, now, unformedDatabases);
  const requirements = listWriteRequirements(lab);
  const obstacles = listObstacles(requirements, /* lost nodes */ []);
  const verdict =
    obstacles.length === 0 && unformedDatabases.length === 0
      ? buildMarginVerdict(lab, databaseCells, requirements)
      : { ...buildOutageHeadline(lab, databaseCells, obstacles, unformedDatabases), expendable: [], margin: 0 };
  const state = { databaseCells, healthy: explainUnhealthy(lab, databaseCells, obstacles) === null };
  // Do not promise a margin while checks that could lower it are still running.
  if (lab.unsettled === true && verdict.mark === 'ok' && describeFailingTraffic(lab) === null) {
    const checking = buildFormingVerdict('Checking…', 'Some checks have not ended', databaseCells);
    return { ...checking, ...state, background: verdict.background };
  }
  // During a run, what is not known yet is shown as in progress.
  return { ...verdict, ...state, mark: lab.state === 'forming' && verdict.mark === 'todo' ? 'run' : verdict.mark };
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
