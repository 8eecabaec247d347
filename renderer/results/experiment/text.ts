import type { StoredExperiment } from '../../../shared/model/experiment.ts';
import type { ResultOutcome, ResultKindFormatter } from '../kind.ts';
import { resultWords } from '../words.ts';
import { applicationMarks, formatExperimentFigure } from './figures.ts';

const words = resultWords.experiment;

/**
 * Describes how the user's application has ended, or else whether the experiment lost writes. If it lost none, stale
 * reads or an early end still earn a warning mark.
 */
function describeOutcome(stored: StoredExperiment): ResultOutcome {
  const { verdict, lost: lostCount, acknowledged: acknowledgedCount, staleReads, complete: ranToEnd } = stored;
  const { application } = stored;
  if (application?.outcome === 'passed' && application.missedFaults !== undefined)
    return { mark: 'warn', title: words.application.passedPartly(application.name, application.missedFaults.length) };
  if (application !== undefined)
    return {
      mark: applicationMarks[application.outcome],
      title: `${application.name} ${words.application.outcomes[application.outcome]}`,
    };
  if (verdict === 'unknown') return { mark: 'warn', title: words.unknown };
  if (verdict === 'lost') return { mark: 'danger', title: words.lost(lostCount ?? 0, acknowledgedCount) };
  return { mark: ranToEnd && staleReads === 0 ? 'ok' : 'warn', title: words.noWriteLost(staleReads ?? 0) };
}

/** Formats a stored experiment for the Results page. */
export const experimentFormatter: ResultKindFormatter<StoredExperiment> = {
  getOutcome: describeOutcome,
  getSubject: ({ title, settings, seed, complete: ranToEnd, application }) =>
    [
      title,
      ...(application === undefined ? [] : [application.image]),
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
  identifyTest: ({ name, seed, lab, recipe, settings, complete: ranToEnd, application }) => {
    const labNameShowsRecipe = lab.startsWith(recipe);
    return {
      key: `${name} ${String(seed)}${application === undefined ? '' : ' with an application'}`,
      variations: [
        ...(application === undefined ? [] : [application.image]),
        ...(labNameShowsRecipe ? [] : [recipe]),
        ...(settings.length === 0 ? [words.defaults] : settings),
        ...(ranToEnd ? [] : [words.incomplete]),
      ],
    };
  },
};
