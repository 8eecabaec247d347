import { formatExperimentDuration } from '../../../shared/experiment/report-text.ts';
import type { ApplicationOutcome } from '../../../shared/model/application.ts';
import type { ExperimentVerdict, ExperimentView, StoredExperiment } from '../../../shared/model/experiment.ts';
import { formatTimeWithDay } from '../../lib/format.ts';
import type { MarkKind } from '../../parts/kinds.ts';
import { resultWords } from '../words.ts';

const words = resultWords.experiment;

/** The status mark for each verdict of an experiment: whether all acknowledged writes were kept. */
export const verdictMarks: Readonly<Record<ExperimentVerdict, MarkKind>> = {
  kept: 'ok',
  lost: 'danger',
  unknown: 'warn',
};

/** The status mark for each outcome of the user's application. */
export const applicationMarks: Readonly<Record<ApplicationOutcome, MarkKind>> = {
  passed: 'ok',
  failed: 'danger',
  hung: 'danger',
  'not-ready': 'danger',
  'ended-early': 'danger',
  interrupted: 'warn',
};

/** The name of one of the numbers that an experiment measures, such as the count of lost writes. */
export type ExperimentFigureName = keyof typeof words.figures;

const durationFigures: readonly ExperimentFigureName[] = ['maxAge', 'withoutWrites', 'longestGap', 'latency'];

/**
 * Formats a figure of an experiment with its unit. If the verdict is unknown, the figures on lost writes and stale
 * reads are shown as unknown, even if they are 0.
 */
export function formatExperimentFigure(experiment: StoredExperiment, figure: ExperimentFigureName): string {
  const value = experiment[figure];
  const dependsOnVerdict = figure === 'lost' || figure === 'staleReads' || figure === 'maxAge';
  if (dependsOnVerdict && experiment.verdict === 'unknown') return words.notKnown;
  if (value === null) return '-';
  return durationFigures.includes(figure) ? formatExperimentDuration(value) : String(value);
}

/**
 * Describes what distinguishes an experiment from others with the same title, e.g.
 * `pg-1 (postgres, synchronous=true) · 12:18:07`.
 */
export function describeExperimentRun(
  { lab, recipe, settings, seed, at }: Pick<ExperimentView, 'lab' | 'recipe' | 'settings' | 'seed' | 'at'>,
  now: number,
): string {
  return [
    `${lab} (${[recipe, ...settings].join(', ')})`,
    ...(seed === undefined ? [] : [words.seed(seed)]),
    ...(at === null ? [] : [formatTimeWithDay(at, now)]),
  ].join(' · ');
}
