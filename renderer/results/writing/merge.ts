import type { ResultEntry, ResultWithFigures } from '../../../shared/model/result.ts';
import { writingText } from './text.ts';

/** Whether an incident has the measurements of a run of Keep writing. */
const isMeasuredBy = (result: ResultEntry, run: ResultEntry): result is ResultWithFigures<'incident'> =>
  result.kind === 'incident' &&
  run.kind === 'writing' &&
  result.lab === run.lab &&
  result.figures.client?.sessionAt === run.at;

/** Finds the run of Keep writing that has measured an incident. */
export const findWritingRun = (incident: ResultEntry, results: readonly ResultEntry[]) =>
  results.find((run): run is ResultWithFigures<'writing'> => isMeasuredBy(incident, run));

/**
 * Leaves out each run of Keep writing that its incidents stand for. A run stays if it has a finding of its own, such as
 * a loss outside them.
 */
export function mergeWritingRuns(results: readonly ResultEntry[]): readonly ResultEntry[] {
  return results.filter((run) => {
    if (run.kind !== 'writing' || run.stop !== undefined || run.figures.problem !== null) return true;
    const clients = results.flatMap((one) => (isMeasuredBy(one, run) ? (one.figures.client ?? []) : []));
    if (clients.length === 0) return true;
    const lostInIncidents = clients.reduce((sum, { lost }) => sum + lost, 0);
    if ((run.figures.lost ?? 0) > lostInIncidents) return true;
    return run.figures.hasEnded && writingText.getOutcome(run.figures).mark === 'warn';
  });
}
