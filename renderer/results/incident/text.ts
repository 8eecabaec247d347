import type { StoredIncident } from '../../../shared/model/incident.ts';
import { formatTimeOfDay, formatObservedDuration } from '../../lib/format.ts';
import type { ResultKindFormatter } from '../kind.ts';
import { resultWords } from '../words.ts';

const words = resultWords.incident;
const severityRanks = { danger: 0, warn: 1, none: 2 } as const;

/**
 * A headline that was shown during the incident. `ground` is its background colour, and so its severity. `ms` is how
 * long it was shown.
 */
type Headline = StoredIncident['headlines'][number];

const isRed = ({ ground }: Headline) => ground === 'danger';
const sumShownMs = (headlines: readonly Headline[]): number => headlines.reduce((sum, { ms }) => sum + ms, 0);

/** Finds the most severe headline and, among equally severe ones, the one that was shown longest. */
const findWorstHeadline = (headlines: readonly Headline[]) =>
  headlines.toSorted((a, b) => severityRanks[a.ground] - severityRanks[b.ground] || b.ms - a.ms)[0];

/**
 * Describes an incident's cause: its first fault, and the later faults of nodes and links. A fault of the kind
 * `warning` is known only from a warning. A later one is left out, because it is mostly a consequence of the first
 * fault.
 */
function describeCause([firstFault, ...laterFaults]: StoredIncident['faults']): string {
  const laterFaultTexts = laterFaults.filter(({ kind }) => kind !== 'warning').map(({ happened }) => happened);
  return firstFault === undefined ? words.noFault : words.cause(firstFault.happened, laterFaultTexts);
}

/** Says how the incident stood when its faults were last seen: repaired, replaced by a new incident, or still open. */
function describeEnd({ isRepaired, isReplaced, until }: StoredIncident): string {
  const time = formatTimeOfDay(until);
  if (isRepaired) return words.repairedAt(time);
  return isReplaced === true ? words.nextIncidentBeganAt(time) : words.stillOpenAt(time);
}

/**
 * Formats a stored incident for the Results page. The title has no duration, because an incident only records the
 * headlines, and it takes a client to measure an outage.
 */
export const incidentText: ResultKindFormatter<StoredIncident> = {
  getOutcome: ({ headlines, faults, writes: effectOnWrites, hadSideWithoutWrites }) => {
    const worst = findWorstHeadline(headlines);
    const severity = worst === undefined ? 'warn' : worst.ground;
    const cause = describeCause(faults);
    const formatTitle = effectOnWrites === 'some' && hadSideWithoutWrites ? words.oneSidedTitle : words.title;
    const title = effectOnWrites === undefined ? cause : formatTitle(cause, effectOnWrites);
    return { mark: severity === 'none' ? null : severity, title };
  },
  getSubject: ({ headlines }) => {
    const worst = findWorstHeadline(headlines);
    return worst !== undefined && isRed(worst) ? worst.text : '';
  },
  getSummary: (incident) => `${describeEnd(incident)} ${words.notMeasured}`,
  listFigures: ({ faults, headlines }) => {
    const redMs = sumShownMs(headlines.filter(isRed));
    return [
      { name: words.figures.faults, value: String(faults.length) },
      { name: words.figures.observed, value: formatObservedDuration(sumShownMs(headlines)) },
      { name: words.figures.red, value: redMs === 0 ? words.never : formatObservedDuration(redMs), isBad: redMs > 0 },
    ];
  },
};
