import type { StoredExperiment } from '../../../shared/model/experiment.ts';
import type { ResultOutcome, ResultKindFormatter } from '../kind.ts';
import { resultWords } from '../words.ts';
import { formatExperimentFigure } from './figures.ts';

const words = resultWords.experiment;

/**
 * Describes whether the experiment lost writes. If it lost none, stale reads or an early end still earn a warning mark.
 */
function describeOutcome({ verdict, lost, acknowledged, staleReads, complete }: StoredExperiment): ResultOutcome {
  if (verdict === 'unknown') return { mark: 'warn', title: words.unknown };
  if (verdict === 'lost') return { mark: 'danger', title: words.lost(lost ?? 0, acknowledged) };
  return { mark: complete && staleReads === 0 ? 'ok' : 'warn', title: words.kept(staleReads ?? 0) };
}

/** Formats a stored experiment for the Results page. */
export const experimentText: ResultKindFormatter<StoredExperiment> = {
  getOutcome: describeOutcome,
  getSubject: ({ title, settings, seed, complete }) =>
    [
      title,
      ...(seed === undefined ? [] : [words.seed(seed)]),
      ...settings,
      ...(complete ? [] : [words.incomplete]),
    ].join(', '),
  listFigures: (stored) =>
    (['lost', 'withoutWrites', 'staleReads', 'acknowledged'] as const).map((figure) => ({
      name: words.figures[figure],
      value: formatExperimentFigure(stored, figure),
      isBad: figure === 'lost' && stored.verdict === 'lost',
    })),
  identifyTest: ({ name, seed, lab, recipe, settings, complete }) => ({
    key: `${name} ${String(seed)}`,
    traits: [
      ...(lab.startsWith(recipe) ? [] : [recipe]),
      ...(settings.length === 0 ? [words.defaults] : settings),
      ...(complete ? [] : [words.incomplete]),
    ],
  }),
};
