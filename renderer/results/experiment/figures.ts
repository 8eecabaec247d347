import { timeWords } from '../../../shared/experiment/report-words.ts';
import type { ExperimentVerdict, ExperimentView, StoredExperiment } from '../../../shared/model/experiment.ts';
import { moment } from '../../lib/format.ts';
import type { MarkKind } from '../../parts/kinds.ts';
import { resultWords } from '../words.ts';

const words = resultWords.experiment;

/** The mark of each verdict. */
export const verdictMarks: Readonly<Record<ExperimentVerdict, MarkKind>> = {
  kept: 'ok',
  lost: 'danger',
  unknown: 'warn',
};

/** A figure of an experiment. */
export type Figure = keyof typeof words.figures;

const times: readonly Figure[] = ['maxAge', 'withoutWrites', 'longestGap', 'latency'];

/** A figure with its unit. Without a verdict, no number of lost writes or stale reads is shown, not even 0. */
export function figureOf(stored: StoredExperiment, figure: Figure): string {
  const value = stored[figure];
  const needsCheck = figure === 'lost' || figure === 'staleReads' || figure === 'maxAge';
  if (needsCheck && stored.verdict === 'unknown') return words.notKnown;
  if (value === null) return '-';
  return times.includes(figure) ? timeWords(value) : String(value);
}

/** What tells an experiment from others with its title, e.g. `pg-1 (postgres, synchronous=true) · 12:18:07`. */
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
