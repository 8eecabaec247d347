import { listLabLinks } from '../../../../shared/links/reach.ts';
import type { ExperimentReport, ExperimentView } from '../../../../shared/model/experiment.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { checkHistory } from '../checks/check-history.ts';
import type { ResolvedExperiment } from './preview.ts';
import type { RowReadResult } from '../clients/trial-rows.ts';
import { findWrittenDatabase } from '../trial-lab.ts';
import { describeRollbackFailure, type Trial } from '../trial.ts';

/**
 * The maximum number of points of one kind in each client's row of the plot, which is roughly the plot's width in
 * pixels.
 */
const maxPlotPoints = 600;

/** How far a running experiment has progressed. */
export interface ExperimentProgress {
  /** When the clients began to write; `stoppedAt` is when they stopped. Each is null until then. */
  at: Millis | null;
  stoppedAt: Millis | null;
  /** Whether the schedule has run to its end. */
  complete: boolean;
  /**
   * The final read of the clients' rows. It has either `found`, the write numbers of each series in the database, or
   * `why`, the reason why the read failed. Null until the read.
   */
  read: RowReadResult | null;
}

/** Builds an experiment's full report: its view, plus every write and read of every client. */
export function buildExperimentReport(
  trial: Trial,
  resolved: ResolvedExperiment,
  progress: ExperimentProgress,
): ExperimentReport {
  return {
    ...buildExperimentView(trial, resolved, progress),
    history: collectClientHistories(trial, progress.at ?? 0),
  };
}

/**
 * Builds the view of a running or finished experiment. Each client node writes numbered rows, and its history lists
 * those writes and its reads. `checkHistory` compares the histories with the rows of the final read, to find lost
 * writes, stale reads and gaps without writes. The verdict is null until the final read. All times in the view are
 * relative to the start of the clients.
 */
export function buildExperimentView(
  trial: Trial,
  { name, experiment }: ResolvedExperiment,
  progress: ExperimentProgress,
): ExperimentView {
  const { at, stoppedAt, complete, read } = progress;
  const { request, view } = trial.lab;
  const durationMs = at === null ? 0 : (stoppedAt ?? Date.now()) - at;
  const history = collectClientHistories(trial, at ?? 0);
  const finalRead = read !== null && 'found' in read ? read : null;
  const rowsByNode =
    finalRead &&
    new Map(
      trial.clients.nodeClients.map(({ node, series }) => [node, finalRead.found.get(series) ?? new Set<number>()]),
    );
  const checked = checkHistory(history, rowsByNode, durationMs);
  const unknownReason = read !== null && 'why' in read ? read.why : 'No write was acknowledged.';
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
    database: findWrittenDatabase(trial.lab, view)?.title ?? '',
    at,
    duration: durationMs,
    verdict: read === null ? null : checked.verdict,
    why: read !== null && checked.verdict === 'unknown' ? unknownReason : null,
    complete,
    faults: trial.timeline.spans(at ?? 0),
    writes: checked.writes,
    lost: checked.lost,
    gaps: checked.gaps,
    clients: checked.clients.map((summary, index) => {
      const client = trial.clients.nodeClients[index];
      return { ...summary, server: client?.server.remote.address ?? '', why: client?.history.lastError ?? null };
    }),
    readFrom: finalRead === null ? [] : [finalRead.node],
    points: keepLargestPerKey(checked.points, ({ node, result, ms }) => `${node} ${result} ${toPlotSlot(ms)}`, 'took'),
    stale: keepLargestPerKey(checked.stale, ({ node, ms }) => `${node} ${toPlotSlot(ms)}`, 'age'),
    // What the rollback could not undo.
    left: trial.cleanupFailures.map(describeRollbackFailure),
  };
}

/** Returns the writes and reads of each client, with times relative to `originAt`. */
const collectClientHistories = ({ clients }: Trial, originAt: Millis) =>
  clients.nodeClients.map((client) => client.report(originAt));

/** Lists what distinguished the lab from its recipe's defaults at the start of the experiment. */
function listNonDefaultSettings(trial: Trial): readonly string[] {
  const { request, recipe, view, canary } = trial.lab;
  const database = findWrittenDatabase(trial.lab, view);
  const settings = { ...request.settings, ...(database && canary.getObservedSettings?.(database)) };
  const changedSettings = recipe.info.parameters.flatMap(({ key, type, default: defaultValue }) =>
    // Text parameters are left out, because their value can be a whole file or a secret.
    (settings[key] ?? defaultValue) === defaultValue || type === 'text' ? [] : [`${key}=${settings[key]}`],
  );
  return [...changedSettings, ...(listLabLinks(view).length === 0 ? [] : ['bad links'])];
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
