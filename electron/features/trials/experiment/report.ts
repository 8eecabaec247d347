import { labLinks } from '../../../../shared/links/reach.ts';
import type { ExperimentReport, ExperimentView } from '../../../../shared/model/experiment.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { checkHistory } from '../checks/check-history.ts';
import type { FittedExperiment } from './preview.ts';
import type { ReadBack } from '../clients/rows.ts';
import { writtenIn } from '../trial-lab.ts';
import { leftWords, type Trial } from '../trial.ts';

/** How many points of one kind a lane of the plot has at most. It is not much wider in pixels. */
const mostPoints = 600;

/** How far an experiment has come. */
export interface Progress {
  /** When the clients began to write, and when they stopped. */
  at: Millis | null;
  stoppedAt: Millis | null;
  complete: boolean;
  read: ReadBack | null;
}

/** The view with every operation. */
export function reportOf(trial: Trial, fitted: FittedExperiment, progress: Progress): ExperimentReport {
  return { ...viewOf(trial, fitted, progress), history: historyOf(trial, progress.at ?? 0) };
}

/** Checks the history so far. */
export function viewOf(trial: Trial, { name, experiment }: FittedExperiment, progress: Progress): ExperimentView {
  const { at, stoppedAt, complete, read } = progress;
  const { request, view } = trial.lab;
  const duration = at === null ? 0 : (stoppedAt ?? Date.now()) - at;
  const history = historyOf(trial, at ?? 0);
  const final = read !== null && 'found' in read ? read : null;
  const found =
    final &&
    new Map(trial.clients.onNodes.map(({ node, series }) => [node, final.found.get(series) ?? new Set<number>()]));
  const checked = checkHistory(history, found, duration);
  const unknown = read !== null && 'why' in read ? read.why : 'No write was acknowledged.';
  const slot = (ms: number) => Math.floor((ms / Math.max(duration, 1)) * mostPoints);
  return {
    id: trial.record.id,
    lab: trial.name,
    recipe: request.recipe,
    settings: settingsOf(trial),
    name,
    title: experiment.title,
    ...('seed' in experiment.schedule ? { seed: experiment.schedule.seed } : {}),
    description: experiment.description,
    database: writtenIn(trial.lab, view)?.title ?? '',
    at,
    duration,
    verdict: read === null ? null : checked.verdict,
    why: read !== null && checked.verdict === 'unknown' ? unknown : null,
    complete,
    faults: trial.timeline.spans(at ?? 0),
    writes: checked.writes,
    lost: checked.lost,
    gaps: checked.gaps,
    clients: checked.clients.map((summary, index) => {
      const client = trial.clients.onNodes[index];
      return { ...summary, server: client?.server.remote.address ?? '', why: client?.history.why ?? null };
    }),
    readFrom: final === null ? [] : [final.node],
    points: largest(checked.points, ({ node, result, ms }) => `${node} ${result} ${slot(ms)}`, 'took'),
    stale: largest(checked.stale, ({ node, ms }) => `${node} ${slot(ms)}`, 'age'),
    left: trial.left.map(leftWords),
  };
}

const historyOf = ({ clients }: Trial, origin: Millis) => clients.onNodes.map((client) => client.report(origin));

/** What sets the lab apart from others of its recipe, at the beginning. */
function settingsOf(trial: Trial): readonly string[] {
  const { request, recipe, view, canary } = trial.lab;
  const database = writtenIn(trial.lab, view);
  const settings = { ...request.settings, ...(database && canary.settingsNow?.(database)) };
  const changed = recipe.info.parameters.flatMap(({ key, type, default: usual }) =>
    // A text can be a whole file, or a secret.
    (settings[key] ?? usual) === usual || type === 'text' ? [] : [`${key}=${settings[key]}`],
  );
  return [...changed, ...(labLinks(view).length === 0 ? [] : ['bad links'])];
}

/** Of all items with the same key, the one with the largest value. */
function largest<K extends string, T extends Record<K, number>>(
  items: readonly T[],
  keyOf: (item: T) => string,
  value: K,
) {
  const kept = new Map<string, T>();
  for (const item of items) {
    const key = keyOf(item);
    if (item[value] > (kept.get(key)?.[value] ?? -1)) kept.set(key, item);
  }
  return [...kept.values()];
}
