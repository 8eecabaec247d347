import { getRunResultRef, type ResultEntry } from '../../shared/model/result.ts';
import type { RunView } from '../../shared/model/run.ts';
import type { PaletteAction } from '../lib/actions.svelte.ts';
import { buildResultsRoute, type ResultsRoute } from '../lib/route.svelte.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';
import { resultWords } from './words.ts';
import { mergeWritingRuns } from './writing/merge.ts';

/** Returns the route to a run's result, within the screen of its lab. Null for a run that produces no result. */
export function findResultRoute(run: RunView): ResultsRoute | null {
  const result = getRunResultRef(run);
  return result === null ? null : buildResultsRoute(run.lab, result.id);
}

/** Finds the stored result of a run, once there is one. It reads reactive state. */
export function findStoredResult({ stores }: Shell, run: RunView): ResultEntry | undefined {
  const id = getRunResultRef(run)?.id;
  return stores.results?.find((result) => result.id === id);
}

/** Whether a result belongs to the current lab of this name, rather than to an earlier one. */
export const belongsToLab = (result: Pick<ResultEntry, 'lab' | 'ofEarlierLab'>, lab: string): boolean =>
  result.lab === lab && result.ofEarlierLab !== true;

/** Counts the listed results of a lab or, for null, of all labs. It reads reactive state. */
export function countResults({ stores }: Shell, lab: string | null): number {
  return mergeWritingRuns(stores.results ?? []).filter((result) => lab === null || belongsToLab(result, lab)).length;
}

/**
 * Returns the command palette's entries that open the Results page.
 * @param lab the lab whose screen is shown, if any
 */
export function buildResultsPaletteActions(shell: Shell, lab: string | null): readonly PaletteAction[] {
  const { showAll: allLabsTitle, showOfLab: formatLabTitle, searchKeywords: keywords } = resultWords.palette;
  const group = words.palette.groups.go;
  const createOpener = (labFilter: string | null) => () => shell.router.go(buildResultsRoute(labFilter));
  return [
    ...(lab === null
      ? []
      : [{ id: `results:${lab}`, lab, group, title: formatLabTitle(lab), keywords, run: createOpener(lab) }]),
    { id: 'results', group, title: allLabsTitle, keywords, run: createOpener(null) },
  ];
}
