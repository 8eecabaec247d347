import { describeClientOutcome, findLongestOutage } from '../../../shared/incident/client-outcome.ts';
import { measureUnobservedMs } from '../../../shared/model/gap.ts';
import type { ClientOutcome, StoredIncident } from '../../../shared/model/incident.ts';
import { measureOutage } from '../../../shared/model/writing.ts';
import { formatOutageDuration } from '../../../shared/text/duration.ts';
import { formatTimeOfDay, formatObservedDuration } from '../../lib/format.ts';
import type { ResultFigure, ResultKindFormatter } from '../kind.ts';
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

/** Says what the client has suffered, as the incident card does. Null if it was off, or has suffered nothing. */
function describeClient({ client, until }: StoredIncident): string | null {
  if (client === undefined) return null;
  const outages = client.outages.map((outage) => ({ ...outage, to: outage.to ?? until }));
  const isPartial = client.isPartial || client.outages.some(({ to }) => to === null);
  return describeClientOutcome({ ...client, outages, isPartial }, () => until);
}

function describeGaps({ gaps = [], at, until }: StoredIncident): readonly string[] {
  const ms = measureUnobservedMs(gaps, at, until);
  return ms === 0 ? [] : [words.notObserved(formatObservedDuration(ms))];
}

function listClientFigures({ outages, lost, atRisk }: ClientOutcome, until: number): readonly ResultFigure[] {
  const longest = findLongestOutage(outages, until);
  const { pause, lost: lostName } = resultWords.writing.figures;
  return [
    {
      name: pause,
      value: longest === undefined ? resultWords.noValue : formatOutageDuration(measureOutage(longest, until)),
    },
    {
      name: lostName,
      value: lost === 0 && atRisk === null ? resultWords.drill.unchecked : lost.toLocaleString('en-US'),
      isBad: lost > 0,
    },
  ];
}

/**
 * Formats a stored incident for the Results page. Only a client can measure an outage, so without one the title has no
 * duration.
 */
export const incidentText: ResultKindFormatter<StoredIncident> = {
  getOutcome: (incident) => {
    const { headlines, faults, client, writes: effectOnWrites, hadSideWithoutWrites } = incident;
    const worst = findWorstHeadline(headlines);
    const severity = (client?.lost ?? 0) > 0 ? 'danger' : (worst?.ground ?? 'warn');
    const cause = describeCause(faults);
    const formatTitle = effectOnWrites === 'some' && hadSideWithoutWrites ? words.oneSidedTitle : words.title;
    const implied = effectOnWrites === undefined ? cause : formatTitle(cause, effectOnWrites);
    const unmeasured =
      client?.isPartial === false && effectOnWrites !== 'split' && effectOnWrites !== 'no-effect'
        ? words.noWriteFailed(cause)
        : implied;
    return { mark: severity === 'none' ? null : severity, title: describeClient(incident) ?? unmeasured };
  },
  getSubject: (incident) => {
    if (describeClient(incident) !== null) return describeCause(incident.faults);
    const worst = findWorstHeadline(incident.headlines);
    return worst !== undefined && isRed(worst) ? worst.text : '';
  },
  getSummary: (incident) =>
    [
      describeEnd(incident),
      ...describeGaps(incident),
      incident.client === undefined ? words.notMeasured : words.measured,
    ].join(' '),
  listFigures: ({ faults, headlines, client, until }) => {
    const redMs = sumShownMs(headlines.filter(isRed));
    return [
      { name: words.figures.faults, value: String(faults.length) },
      { name: words.figures.observed, value: formatObservedDuration(sumShownMs(headlines)) },
      // Beside a measured outage, the time of a red headline would read as a second duration of it.
      ...(client === undefined
        ? [
            {
              name: words.figures.red,
              value: redMs === 0 ? words.never : formatObservedDuration(redMs),
              isBad: redMs > 0,
            },
          ]
        : listClientFigures(client, until)),
    ];
  },
};
