import type { StoredIncident } from '../../../shared/model/incident.ts';
import { formatTimeOfDay, formatObservedDuration } from '../../lib/format.ts';
import type { ResultKindFormatter } from '../kind.ts';
import { resultWords } from '../words.ts';

const words = resultWords.incident;
const severityRanks = { danger: 0, warn: 1, none: 2 } as const;

type Headline = StoredIncident['headlines'][number];

const getSeverity = ({ ground: severity }: Headline) => severity;
const isRed = (headline: Headline) => getSeverity(headline) === 'danger';
const getShownMs = ({ ms: shownMs }: Headline) => shownMs;
const sumShownMs = (headlines: StoredIncident['headlines']): number =>
  headlines.reduce((sum, headline) => sum + getShownMs(headline), 0);

/** Finds the most severe headline and, among equally severe ones, the one that was shown longest. */
const findWorstHeadline = (headlines: StoredIncident['headlines']) =>
  headlines.toSorted(
    (a, b) => severityRanks[getSeverity(a)] - severityRanks[getSeverity(b)] || getShownMs(b) - getShownMs(a),
  )[0];

/**
 * Describes an incident's cause. A later fault of the kind `warning` is left out, because it is mostly a consequence of
 * the first fault.
 */
function describeCause([firstFault, ...laterFaults]: StoredIncident['faults']): string {
  const laterFaultTexts = laterFaults.filter(({ kind }) => kind !== 'warning').map(({ happened: text }) => text);
  return firstFault === undefined ? words.noFault : words.cause(firstFault.happened, laterFaultTexts);
}

/**
 * Formats a stored incident for the Results page. The title has no duration, because only a client can measure an
 * outage.
 */
export const incidentText: ResultKindFormatter<StoredIncident> = {
  getOutcome: ({ headlines, faults, writes: effectOnWrites }) => {
    const worst = findWorstHeadline(headlines);
    const severity = worst === undefined ? 'warn' : getSeverity(worst);
    const cause = describeCause(faults);
    const title = effectOnWrites === undefined ? cause : words.title(cause, effectOnWrites);
    return { mark: severity === 'none' ? null : severity, title };
  },
  getSubject: ({ headlines }) => {
    const worst = findWorstHeadline(headlines);
    return worst !== undefined && isRed(worst) ? worst.text : '';
  },
  getSummary: ({ isRepaired, isReplaced, until: lastFaultSeenAt }) => {
    const describeUnrepairedEnd = isReplaced === true ? words.nextIncidentBeganAt : words.stillOpenAt;
    const describeEnd = isRepaired ? words.repairedAt : describeUnrepairedEnd;
    return `${describeEnd(formatTimeOfDay(lastFaultSeenAt))} ${words.notMeasured}`;
  },
  listFigures: ({ faults, headlines }) => {
    const redMs = sumShownMs(headlines.filter(isRed));
    return [
      { name: words.figures.faults, value: String(faults.length) },
      { name: words.figures.observed, value: formatObservedDuration(sumShownMs(headlines)) },
      { name: words.figures.red, value: redMs === 0 ? words.never : formatObservedDuration(redMs), isBad: redMs > 0 },
    ];
  },
};
