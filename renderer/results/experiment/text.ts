import type { StoredExperiment } from '../../../shared/model/experiment.ts';
import type { ResultOutcome, ResultKindFormatter } from '../kind.ts';
import { resultWords } from '../words.ts';
import { formatExperimentFigure } from './figures.ts';

const words = resultWords.experiment;

/**
 * Describes whether the experiment lost writes. If it lost none, stale reads or an early end still earn a warning mark.
 */
function describeOutcome(stored: StoredExperiment): ResultOutcome {
  const { verdict, lost: lostCount, acknowledged: acknowledgedCount, staleReads, complete: ranToEnd } = stored;
  if (verdict === 'unknown') return { mark: 'warn', title: words.unknown };
  if (verdict === 'lost') return { mark: 'danger', title: words.lost(lostCount ?? 0, acknowledgedCount) };
  return { mark: ranToEnd && staleReads === 0 ? 'ok' : 'warn', title: words.noWriteLost(staleReads ?? 0) };
}

/** Formats a stored experiment for the Results page. */
export const experimentFormatter: ResultKindFormatter<StoredExperiment> = {
  getOutcome: describeOutcome,
  getSubject: ({ title, settings, seed, complete: ranToEnd }) =>
    [
      title,
      ...(seed === undefined ? [] : [words.seed(seed)]),
      ...settings,
      ...(ranToEnd ? [] : [words.incomplete]),
    ].join(', '),
  listFigures: (stored) =>
    (['lost', 'withoutWrites', 'staleReads', 'acknowledged'] as const).map((figure) => ({
      name: words.figures[figure],
      value: formatExperimentFigure(stored, figure),
      isBad: figure === 'lost' && stored.verdict === 'lost',
    })),
  // Results with the same key are runs of the same experiment. The variations tell them apart.
  identifyTest: ({ name, seed, lab, recipe, settings, complete: ranToEnd }) => {
    const labNameShowsRecipe = lab.startsWith(recipe);
    return {
      key: `${name} ${String(seed)}`,
      variations: [
        ...(labNameShowsRecipe ? [] : [recipe]),
        ...(settings.length === 0 ? [words.defaults] : settings),
        ...(ranToEnd ? [] : [words.incomplete]),
      ],
    };
  },
};
