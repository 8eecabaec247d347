import { listLabLinks } from '../../../../shared/links/reach.ts';
import type { ExperimentReport, ExperimentView, WriteGap } from '../../../../shared/model/experiment.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WithChangedTimers } from '../../../../shared/model/timer.ts';
import { checkHistory, type FinalRead } from '../checks/check-history.ts';
import type { ResolvedExperiment } from './preview.ts';
import { withoutHeldOutput, type ClientSilences } from './silences.ts';
import type { RowReadResult } from '../clients/trial-rows.ts';
import { findWrittenDatabase } from '../trial-lab.ts';
import { describeRollbackFailure, type Trial } from '../trial.ts';
import { describeSuspension, type Suspension } from '../../../lib/suspensions.ts';
import type { Application } from '../../applications/application.ts';

/**
 * The maximum number of points of one kind in each client's row of the plot, which is roughly the plot's width in
 * pixels.
 */
const maxPlotPoints = 600;

/** How far a running experiment has progressed. */
export interface ExperimentProgress extends WithChangedTimers {
  /** When the clients began to write. Null until then. */
  startedAt: Millis | null;
  /** When the clients stopped. Null until then. */
  stoppedAt: Millis | null;
  /** The sleep of the computer that has ended the schedule, if any. */
  sleep?: Suspension;
  /** Set once the clients have begun. */
  silences?: ClientSilences;
  /** Whether the schedule has run to its end. */
  isScheduleComplete: boolean;
  /**
   * The result of reading the clients' rows from the database at the end: the rows and the node that had them, or the
   * reason why the read failed. Null until then.
   */
  finalRead: RowReadResult | null;
  /** The user's application, if the experiment has one. */
  readonly application?: Pick<Application, 'buildReport'> | undefined;
}

/** Builds an experiment's full report: its view, plus every write and read of every client. */
export function buildExperimentReport(
  trial: Trial,
  resolved: ResolvedExperiment,
  progress: ExperimentProgress,
): ExperimentReport {
  return {
    ...buildExperimentView(trial, resolved, progress),
    history: collectClientHistories(trial, progress),
  };
}

/**
 * Builds the view of a running or finished experiment. Each client writes numbered rows, and has a history of its
 * writes and reads. The histories are compared with the rows that the database has at the end (the final read), to find
 * lost writes, stale reads and gaps without writes. All durations and offsets count from the start of the clients.
 */
export function buildExperimentView(
  trial: Trial,
  { name, experiment }: ResolvedExperiment,
  progress: ExperimentProgress,
): ExperimentView {
  const { startedAt, stoppedAt, isScheduleComplete, finalRead } = progress;
  const { request, view: labView } = trial.lab;
  const durationMs = startedAt === null ? 0 : (stoppedAt ?? Date.now()) - startedAt;
  const histories = collectClientHistories(trial, progress);
  const successfulRead = finalRead !== null && 'rowsBySeries' in finalRead ? finalRead : null;
  const rowsByNode = successfulRead === null ? null : getRowsByClientNode(trial, successfulRead.rowsBySeries);
  const application = progress.application?.buildReport(startedAt) ?? undefined;
  const analysis = checkHistory(histories, rowsByNode, durationMs);
  const { silences } = progress;
  const unobserved = silences?.list(startedAt ?? 0, durationMs) ?? [];
  // The plot's time axis is divided into slots. Only the slowest write and the stalest read of each slot are drawn.
  const toPlotSlot = (ms: number) => Math.floor((ms / Math.max(durationMs, 1)) * maxPlotPoints);
  return {
    id: trial.record.id,
    lab: trial.name,
    recipe: request.recipe,
    settings: listNonDefaultSettings(trial),
    name,
    title: experiment.title,
    ...('seed' in experiment.schedule ? { seed: experiment.schedule.seed } : {}),
    description: experiment.description,
    database: findWrittenDatabase(trial.lab, labView)?.title ?? '',
    at: startedAt,
    duration: durationMs,
    // Whether the acknowledged writes were `kept` or `lost`, or else `unknown`. Null until the final read.
    verdict: finalRead === null ? null : analysis.verdict,
    why: finalRead !== null && analysis.verdict === 'unknown' ? explainUnknownVerdict(finalRead) : null,
    complete: isScheduleComplete,
    ...(progress.sleep === undefined ? {} : { interruption: describeSuspension(progress.sleep) }),
    ...(progress.timers && { timers: progress.timers }),
    faults: trial.timeline.listSpans(startedAt ?? 0),
    writes: analysis.writes,
    lost: analysis.lost,
    gaps: analysis.gaps
      .filter((gap) => silences?.explainsGap(gap, histories, startedAt ?? 0) !== true)
      .map((gap) => withChecks(trial, gap, startedAt ?? 0)),
    ...(unobserved.length > 0 && { unobserved }),
    // The summaries have the order of `nodeClients`. Each gets its client's server, and in `why` its last error.
    clients: analysis.clients.map((summary, index) => {
      const client = trial.clients.nodeClients[index];
      return {
        ...summary,
        server: client?.writeConnection.endpoint.address ?? '',
        why: client?.history.lastError ?? null,
      };
    }),
    readFrom: successfulRead === null ? [] : [successfulRead.node],
    // A point is a write that `took` some time. A stale read has an `age`.
    points: keepLargestPerKey(analysis.points, ({ node, result, ms }) => `${node} ${result} ${toPlotSlot(ms)}`, 'took'),
    stale: keepLargestPerKey(analysis.stale, ({ node, ms }) => `${node} ${toPlotSlot(ms)}`, 'age'),
    // `left` lists what the rollback could not undo.
    left: trial.rollbackFailures.map(describeRollbackFailure),
    ...(application && { application: withoutHeldOutput(application, unobserved) }),
  };
}

/**
 * Adds the time for which Quorate's checks have prolonged a gap. They only do so if the cluster waits for Quorate: one
 * that fails over by itself does that meanwhile.
 */
function withChecks({ lab, timeline }: Trial, gap: WriteGap, originAt: Millis): WriteGap {
  const isFailoverManual = lab.canary.buildPromoteCommands !== undefined;
  const checksMs = isFailoverManual ? timeline.measureChecksMs(originAt + gap.from, originAt + gap.to) : 0;
  return checksMs > 0 ? { ...gap, checksMs } : gap;
}

/** Returns the numbers of each client's rows, by the client's node instead of by the name of its series. */
function getRowsByClientNode({ clients }: Trial, rowsBySeries: ReadonlyMap<string, ReadonlySet<number>>): FinalRead {
  return new Map(clients.nodeClients.map(({ node, series }) => [node, rowsBySeries.get(series) ?? new Set<number>()]));
}

/**
 * A verdict is unknown for one of two reasons: the final read failed, or there is no acknowledged write to look for.
 */
function explainUnknownVerdict(finalRead: RowReadResult): string {
  return 'failureReason' in finalRead ? finalRead.failureReason : 'No write was acknowledged.';
}

/**
 * Returns the writes and reads of each client, with times relative to their start. Those after a sleep are left out.
 */
function collectClientHistories({ clients }: Trial, { startedAt, sleep }: ExperimentProgress) {
  const histories = clients.nodeClients.map((client) => client.getHistory(startedAt ?? 0));
  if (sleep === undefined) return histories;
  const endMs = sleep.from - (startedAt ?? 0);
  return histories.map((history) => ({
    ...history,
    writes: history.writes.filter(({ ms, took }) => ms + took <= endMs),
    reads: history.reads.filter(({ ms }) => ms <= endMs),
  }));
}

/**
 * Lists how the lab differed from its recipe's defaults at the start of the experiment: changed settings, and link
 * faults.
 */
function listNonDefaultSettings(trial: Trial): readonly string[] {
  const { request, recipe, view, canary } = trial.lab;
  const database = findWrittenDatabase(trial.lab, view);
  // A value that was observed in the database overrides the one that the lab was deployed with.
  const settings = { ...request.settings, ...(database && canary.getObservedSettings?.(database)) };
  const changedSettings = recipe.info.parameters.flatMap(({ key, type, default: defaultValue }) => {
    const isDefault = (settings[key] ?? defaultValue) === defaultValue;
    // Text parameters are left out, because their value can be a whole file or a secret.
    return isDefault || type === 'text' ? [] : [`${key}=${settings[key]}`];
  });
  const hasLinkFaults = listLabLinks(view).length > 0;
  return [...changedSettings, ...(hasLinkFaults ? ['bad links'] : [])];
}

/** Returns one item for each key: the item with the largest number in `field`. */
function keepLargestPerKey<K extends string, T extends Record<K, number>>(
  items: readonly T[],
  getKey: (item: T) => string,
  field: K,
) {
  const largestByKey = new Map<string, T>();
  for (const item of items) {
    const key = getKey(item);
    if (item[field] > (largestByKey.get(key)?.[field] ?? -1)) largestByKey.set(key, item);
  }
  return [...largestByKey.values()];
}
