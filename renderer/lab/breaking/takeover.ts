import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import { formatNodeList } from '../../../shared/text/link-summary.ts';
import { listFailoverReadyNodes } from '../../../shared/verdict/activity.ts';
import { describeCommitPause } from '../../../shared/verdict/commit-forecast.ts';
import { findFailureTimeoutMs } from '../../../shared/verdict/failure-timeout.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';
import { getRolePhrases } from '../../../shared/verdict/role-phrases.ts';
import { labWords } from '../words.ts';
import { listDatabasesLosingLeader, type FaultOutlook } from './outlook.ts';

const { outlook: outlookWords, reactions: words } = labWords.break;

/** The forecast of a fault: the few words in its row, and sentences without a full stop that explain them. */
export interface FaultForecast {
  readonly outlook: FaultOutlook;
  readonly sentences: readonly string[];
}

/** The loss of nodes that a lab survives. */
interface SurvivedLoss {
  readonly nodes: readonly string[];
  readonly isCleanShutdown: boolean;
  /** The databases that lose a server. */
  readonly databases: readonly DatabaseView[];
}

/** Builds a forecast with the mark of a warning. */
export const buildWarningForecast = (text: string, ...sentences: readonly string[]): FaultForecast => ({
  outlook: { mark: 'warn', text },
  sentences,
});

const formatSeconds = (ms: number) => String(Math.round(ms / 100) / 10);

/** Forecasts how the other nodes take over, and what they wait for. Durations come from observed timeouts. */
export function forecastTakeover(view: LabView, { nodes, isCleanShutdown, databases }: SurvivedLoss): FaultForecast {
  const affected = listDatabasesLosingLeader({ ...view, databases }, nodes);
  if (affected.length === 0) {
    const pauses = databases.flatMap((database) => describeCommitPause(database, nodes) ?? []);
    if (pauses.length > 0) return buildWarningForecast(outlookWords.commitsPause, ...pauses);
    return { outlook: { mark: 'ok', text: outlookWords.writesContinue }, sentences: [] };
  }
  const managed = affected.find((database) => !hasElections(database));
  // A leader that only loses its majority is not shut down itself, and hands nothing over.
  const handsOver = affected.map(
    (database) =>
      isCleanShutdown && nodes.includes(getTally(database).leader ?? '') && database.traits.forecast?.handsOverOnStop,
  );
  if (handsOver.every((value) => value === true)) {
    const text = managed === undefined ? outlookWords.handsOver : outlookWords.failsOverAtOnce;
    return { outlook: { mark: 'ok', text }, sentences: [words.handsOver(formatNodeList(nodes))] };
  }
  if (handsOver.some((value) => value !== false))
    return buildWarningForecast(managed === undefined ? outlookWords.electsNewLeader : outlookWords.failsOver);
  return managed === undefined ? forecastElections(view, affected) : forecastFailover(view, managed, nodes);
}

/** Forecasts the slowest of the elections in these databases. */
function forecastElections(view: LabView, databases: readonly DatabaseView[]): FaultForecast {
  const timeoutsMs = databases.map((database) => findFailureTimeoutMs(view, database) ?? Infinity);
  const timeoutMs = Math.max(...timeoutsMs);
  const slowest = databases[timeoutsMs.indexOf(timeoutMs)];
  if (slowest === undefined || timeoutMs === Infinity) return buildWarningForecast(outlookWords.electsNewLeader);
  const { electionSpread: spreadMs = timeoutMs, forecast } = slowest.traits;
  const seconds = formatSeconds(timeoutMs);
  // "About" already covers a random part of up to a quarter.
  const duration = spreadMs <= timeoutMs / 4 ? seconds : `${seconds} to ${formatSeconds(timeoutMs + spreadMs)}`;
  const onlyDatabase = databases.length === 1 && view.databases.length > 1 ? slowest.short : undefined;
  return buildWarningForecast(
    outlookWords.withoutWrites(duration, onlyDatabase),
    words.electionStarts(seconds, forecast?.timeoutName),
  );
}

/** Forecasts when a failover starts. How long the promotion then takes follows from no setting. */
function forecastFailover(view: LabView, database: DatabaseView, lostNodes: readonly string[]): FaultForecast {
  const candidates = listFailoverReadyNodes(database).filter((node) => !lostNodes.includes(node));
  const isSynchronous = database.replicas.every(
    ({ node, sync }) => !candidates.includes(node) || sync?.synchronous === true,
  );
  const dataSentence = isSynchronous
    ? words.keepsAcknowledgedWrites
    : words.losesUnreplicatedWrites(getRolePhrases(database));
  const timeoutMs = findFailureTimeoutMs(view, database);
  const { promotedBy: manager, traits } = database;
  if (timeoutMs === null || manager === undefined) return buildWarningForecast(outlookWords.failsOver, dataSentence);
  const seconds = formatSeconds(timeoutMs);
  return buildWarningForecast(
    outlookWords.failsOverAfter(seconds),
    words.failoverStarts(manager, seconds, traits.forecast?.timeoutName),
    dataSentence,
  );
}
