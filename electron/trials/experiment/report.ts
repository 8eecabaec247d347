import { labLinks } from '../../../shared/links/reach.ts';
import type { ExperimentReport, ExperimentView } from '../../../shared/model/experiment.ts';
import type { Millis } from '../../../shared/model/lab.ts';
import { checkHistory } from '../clients/check-history.ts';
import type { FittedExperiment } from './preview.ts';
import type { ReadBack } from './rows.ts';
import type { Stage } from './stage.ts';

/** How many points of one kind a lane of the plot has at most. It is not much wider in pixels. */
const mostPoints = 600;

/** How far an experiment has come. */
export interface Progress {
  /** When the clients began to write, and when they stopped. */
  at: Millis | null;
  stoppedAt: Millis | null;
  complete: boolean;
  read: ReadBack | null;
  left: readonly string[];
}

/** The view with every operation. */
export function reportOf(stage: Stage, fitted: FittedExperiment, progress: Progress): ExperimentReport {
  return { ...viewOf(stage, fitted, progress), history: stage.clients.history(progress.at ?? 0) };
}

/** Checks the history so far. */
export function viewOf(stage: Stage, { name, experiment }: FittedExperiment, progress: Progress): ExperimentView {
  const { at, stoppedAt, complete, read, left } = progress;
  const { request, view } = stage.lab;
  const duration = at === null ? 0 : (stoppedAt ?? Date.now()) - at;
  const history = stage.clients.history(at ?? 0);
  const final = read !== null && 'found' in read ? read : null;
  const checked = checkHistory(history, final?.found ?? null, duration);
  const unknown = read !== null && 'why' in read ? read.why : 'No write was acknowledged.';
  const slot = (ms: number) => Math.floor((ms / Math.max(duration, 1)) * mostPoints);
  return {
    id: stage.record.id,
    lab: stage.name,
    recipe: request.recipe,
    settings: settingsOf(stage),
    name,
    title: experiment.title,
    ...('seed' in experiment.schedule ? { seed: experiment.schedule.seed } : {}),
    description: experiment.description,
    database: stage.databaseIn(view)?.title ?? '',
    at,
    duration,
    verdict: read === null ? null : checked.verdict,
    why: read !== null && checked.verdict === 'unknown' ? unknown : null,
    complete,
    faults: stage.timeline.spans(at ?? 0),
    writes: checked.writes,
    lost: checked.lost,
    gaps: checked.gaps,
    clients: checked.clients.map((summary, index) => {
      const client = stage.clients.all[index];
      return { ...summary, server: client?.server.remote.address ?? '', why: client?.why ?? null };
    }),
    readFrom: final === null ? [] : [final.node],
    points: largest(checked.points, ({ node, result, ms }) => `${node} ${result} ${slot(ms)}`, 'took'),
    stale: largest(checked.stale, ({ node, ms }) => `${node} ${slot(ms)}`, 'age'),
    left,
  };
}

/** What sets the lab apart from others of its recipe, at the beginning. */
function settingsOf(stage: Stage): readonly string[] {
  const { request, recipe, view, canary } = stage.lab;
  const database = stage.databaseIn(view);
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
