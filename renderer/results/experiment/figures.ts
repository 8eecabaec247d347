import { timeWords } from '../../../shared/experiment/report-words.ts';
import type { ExperimentVerdict, ExperimentView, StoredExperiment } from '../../../shared/model/experiment.ts';
import { moment } from '../../lib/format.ts';
import type { MarkKind } from '../../parts/kinds.ts';
import { resultWords } from '../words.ts';

const words = resultWords.experiment;

/** The status mark for each verdict of an experiment. */
export const verdictMarks: Readonly<Record<ExperimentVerdict, MarkKind>> = {
  kept: 'ok',
  lost: 'danger',
  unknown: 'warn',
};

/** The name of one of an experiment's figures. */
export type Figure = keyof typeof words.figures;

const durationFigures: readonly Figure[] = ['maxAge', 'withoutWrites', 'longestGap', 'latency'];

/**
 * Formats a figure of an experiment with its unit. If the verdict is unknown, the figures on lost writes and stale
 * reads are shown as unknown, even if they are 0.
 */
export function figureOf(stored: StoredExperiment, figure: Figure): string {
  const value = stored[figure];
  const needsCheck = figure === 'lost' || figure === 'staleReads' || figure === 'maxAge';
  if (needsCheck && stored.verdict === 'unknown') return words.notKnown;
  if (value === null) return '-';
  return durationFigures.includes(figure) ? timeWords(value) : String(value);
}

/**
 * Describes what distinguishes an experiment from others with the same title, e.g.
 * `pg-1 (postgres, synchronous=true) · 12:18:07`.
 */
export function aboutOf(
  { lab, recipe, settings, seed, at }: Pick<ExperimentView, 'lab' | 'recipe' | 'settings' | 'seed' | 'at'>,
  now: number,
): string {
  return [
    `${lab} (${[recipe, ...settings].join(', ')})`,
    ...(seed === undefined ? [] : [words.seed(seed)]),
    ...(at === null ? [] : [moment(at, now)]),
  ].join(' · ');
}
