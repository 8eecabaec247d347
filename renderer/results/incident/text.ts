import type { StoredIncident } from '../../../shared/model/incident.ts';
import { formatTimeOfDay, formatObservedDuration } from '../../lib/format.ts';
import type { ResultKindFormatter } from '../kind.ts';
import { resultWords } from '../words.ts';

const words = resultWords.incident;
const severityRanks = { danger: 0, warn: 1, none: 2 } as const;

const sumMs = (headlines: StoredIncident['headlines']): number => headlines.reduce((sum, { ms }) => sum + ms, 0);

/**
 * Finds the most severe headline and, among equally severe ones, the one that was shown longest. A headline's `ground`
 * is its background colour, and so its severity. `ms` is how long it was shown.
 */
const findWorstHeadline = (headlines: StoredIncident['headlines']) =>
  headlines.toSorted((a, b) => severityRanks[a.ground] - severityRanks[b.ground] || b.ms - a.ms)[0];

/** Describes an incident's cause. Warnings after the first fault are left out, because they mostly follow from it. */
function describeCause([first, ...later]: StoredIncident['faults']): string {
  const others = later.filter(({ kind }) => kind !== 'warning').map(({ happened }) => happened);
  return first === undefined ? words.noFault : words.cause(first.happened, others);
}

/**
 * Formats a stored incident for the Results page. The title has no duration, because only a client can measure an
 * outage.
 */
export const incidentText: ResultKindFormatter<StoredIncident> = {
  getOutcome: ({ headlines, faults, writes }) => {
    const severity = findWorstHeadline(headlines)?.ground ?? 'warn';
    const title = writes === undefined ? describeCause(faults) : words.title(describeCause(faults), writes);
    return { mark: severity === 'none' ? null : severity, title };
  },
  getSubject: ({ headlines }) => {
    const worst = findWorstHeadline(headlines);
    return worst?.ground === 'danger' ? worst.text : '';
  },
  getLead: ({ isRepaired, isReplaced, until }) => {
    const describeUnrepairedEnd = isReplaced === true ? words.replaced : words.open;
    const describeEnd = isRepaired ? words.repaired : describeUnrepairedEnd;
    return `${describeEnd(formatTimeOfDay(until))} ${words.notMeasured}`;
  },
  listFigures: ({ faults, headlines }) => {
    const redMs = sumMs(headlines.filter(({ ground }) => ground === 'danger'));
    return [
      { name: words.figures.faults, value: String(faults.length) },
      { name: words.figures.observed, value: formatObservedDuration(sumMs(headlines)) },
      { name: words.figures.red, value: redMs === 0 ? words.never : formatObservedDuration(redMs), isBad: redMs > 0 },
    ];
  },
};
