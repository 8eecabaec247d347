import type { ApplicationLine, ApplicationReport } from '../model/application.ts';
import type { ExperimentView } from '../model/experiment.ts';
import { formatList, plural } from '../text/sentences.ts';
import { describeExperimentVerdict, formatExperimentDuration, formatExperimentTime } from './report-text.ts';

/** A shorter pause in an application's output is not worth a finding, since many print a line every second. */
const minSilenceMs = 2000;
/**
 * A shorter gap in the writes of Quorate's clients can be one slow write, such as one that tries a lost server first.
 */
const minOutageMs = 2000;

const listOutages = (gaps: ExperimentView['gaps']) => gaps.filter(({ from, to }) => to - from > minOutageMs);

/** A row of the timeline that puts an application's lines between the events of its experiment. */
export interface ApplicationTimelineRow {
  readonly ms: number;
  /** `fault`: a fault or an action. `cluster`: what Quorate's own clients saw. `omitted` stands for several lines. */
  readonly source: 'fault' | 'cluster' | 'application' | 'omitted' | ApplicationLine['stream'];
  readonly text: string;
}

type ExperimentFacts = Pick<ExperimentView, 'faults' | 'gaps' | 'duration' | 'left'>;

/** Adds the faults that an application's verdict says nothing about to its report. */
export function withMissedFaults(application: ApplicationReport, faults: ExperimentView['faults']): ApplicationReport {
  const missedFaults = listMissedFaults(application, faults);
  return missedFaults.length === 0 ? application : { ...application, missedFaults };
}

function listMissedFaults(
  { outcome, endedAt }: ApplicationReport,
  faults: ExperimentView['faults'],
): readonly string[] {
  if ((outcome !== 'passed' && outcome !== 'failed') || endedAt === null) return [];
  return faults.filter(({ from }) => from > endedAt).map(({ title }) => title);
}

/** Returns an application's longest pause in its output, if it has printed anything and the pause is notable. */
export function findNotableSilence({
  longestSilence,
  lineCount,
}: ApplicationReport): ApplicationReport['longestSilence'] {
  const isNotable = longestSilence !== null && lineCount > 0 && longestSilence.to - longestSilence.from > minSilenceMs;
  return isNotable ? longestSilence : null;
}

/**
 * Returns the verdict on the writes of Quorate's own clients, without a full stop. Beside an application, it says whose
 * writes they are. Null until they have been checked.
 */
export function describeOwnClientsVerdict(view: ExperimentView): string | null {
  const verdict = describeExperimentVerdict(view)?.replace(/\.$/, '') ?? null;
  return verdict === null || view.application === undefined ? verdict : `Quorate's own clients: ${verdict}`;
}

/** Lists what an experiment has shown about its application, apart from its outcome, a sentence for each. */
export function listApplicationFindings(view: ExperimentFacts, application: ApplicationReport): readonly string[] {
  const { name, outcome, endedAt, lineCount, lines } = application;
  const hasOwnVerdict = outcome === 'passed' || outcome === 'failed';
  const hasLeftEarly = hasOwnVerdict && endedAt !== null && endedAt < view.duration;
  return [
    ...describeSilence(view, application),
    ...(hasLeftEarly ? [describeEarlyExit(name, endedAt, listMissedFaults(application, view.faults))] : []),
    ...(outcome === 'not-ready' && lineCount === 0
      ? [`${name} printed nothing at all. It may buffer its output, as Python does without \`-u\`.`]
      : []),
    ...(outcome === 'passed' && view.faults.length === 0 ? ['The schedule has injected no fault.'] : []),
    ...(outcome === 'hung'
      ? [`The standard input of ${name} was closed when the faults had ended, which asks it to exit.`]
      : []),
    ...(view.left.length > 0 && !hasLeftEarly
      ? [
          `The lab was not fully repaired when ${name} ended, so it may have used an outdated server. With \`--force\`, the repair may erase writes that only such a server has.`,
        ]
      : []),
    ...(lines.length < lineCount ? [`Of its ${lineCount} lines, ${lines.length} are stored.`] : []),
  ];
}

function describeEarlyExit(name: string, endedAt: number, missedFaults: readonly string[]): string {
  const missedTitles = missedFaults.map((title) => `"${title}"`);
  const missed = missedTitles.length === 0 ? 'the end of the faults' : formatList(missedTitles);
  return `${name} exited at ${formatExperimentTime(endedAt)}, so its verdict says nothing about ${missed}. Let it run until its standard input is closed.`;
}

/** Compares the application's longest silence with the time in which Quorate's own clients could not write. */
function describeSilence({ gaps, duration }: ExperimentFacts, application: ApplicationReport): readonly string[] {
  const silence = findNotableSilence(application);
  if (silence === null) return [];
  const { from, to } = silence;
  const sentence = `${application.name} printed nothing for ${formatExperimentDuration(to - from)}, from ${formatExperimentTime(from)}.`;
  // Quorate's clients only write until the end of the schedule.
  const comparedUntil = Math.min(to, duration);
  if (comparedUntil - from <= minSilenceMs) return [sentence];
  const lastGap = listOutages(gaps).findLast((gap) => gap.from < comparedUntil && gap.to > from);
  const period = to - duration > minSilenceMs ? 'until the schedule ended' : 'meanwhile';
  if (lastGap === undefined) return [`${sentence} Quorate's own clients kept writing ${period}.`];
  const gapStart = lastGap.from - from > minSilenceMs ? `from ${formatExperimentTime(lastGap.from)}` : 'either';
  if (lastGap.to >= comparedUntil) return [`${sentence} Quorate's own clients could not write ${gapStart}.`];
  const lead = formatExperimentDuration(to - lastGap.to);
  return [
    `${sentence} Quorate's own clients wrote again at ${formatExperimentTime(lastGap.to)}, ${lead} before that silence ended.`,
  ];
}

/**
 * Merges an application's lines with the faults and with the gaps in the writes of Quorate's own clients.
 * @param contextLines how many lines to keep on each side of every event and pause. Default: all
 */
export function buildApplicationTimeline(
  view: ExperimentFacts,
  application: ApplicationReport,
  contextLines = Infinity,
): readonly ApplicationTimelineRow[] {
  const events = listEvents(view, application);
  const { lines } = application;
  const silence = findNotableSilence(application);
  const firstErrorAt = lines.find(({ stream }) => stream === 'stderr')?.ms;
  // The first ordinary line after the errors usually shows that the application has recovered.
  const recoveredAt = lines.findLast(
    ({ stream }, index) => stream === 'stdout' && lines[index - 1]?.stream === 'stderr',
  )?.ms;
  const anchors = [...events.map(({ ms }) => ms), silence?.to, firstErrorAt, recoveredAt].flatMap((ms) =>
    ms === undefined ? [] : [lines.filter((line) => line.ms < ms).length],
  );
  const isShown = (index: number) =>
    // The end of the output usually has the application's verdict.
    index >= lines.length - 3 * contextLines ||
    anchors.some((anchor) => index >= anchor - contextLines && index < anchor + contextLines);
  const lineRows: ApplicationTimelineRow[] = [];
  let omitted = { count: 0, ms: 0 };
  for (const [index, { ms, stream, text, omittedBefore = 0 }] of lines.entries()) {
    const count = omitted.count + omittedBefore + (isShown(index) ? 0 : 1);
    omitted = { count, ms: omitted.count === 0 ? ms : omitted.ms };
    if (!isShown(index)) continue;
    if (count > 0)
      lineRows.push({ ms: omitted.ms, source: 'omitted', text: `${count} more ${plural(count, 'line', 'lines')}` });
    lineRows.push({ ms, source: stream, text });
    omitted = { count: 0, ms };
  }
  const [start, ...laterEvents] = events;
  return [...(start === undefined ? [] : [start]), ...lineRows, ...laterEvents].toSorted((a, b) => a.ms - b.ms);
}

/** Lists the events, beginning with the start of the application. */
function listEvents(
  { faults, gaps, duration }: ExperimentFacts,
  application: ApplicationReport,
): readonly ApplicationTimelineRow[] {
  const { name, startedAt, endedAt, summary } = application;
  const rowAt = (ms: number | null, source: ApplicationTimelineRow['source'], text: string) =>
    ms === null ? [] : [{ ms, source, text }];
  return [
    ...rowAt(startedAt, 'application', `${name} has started`),
    ...faults.flatMap(({ kind, title, from, to }) => [
      ...rowAt(from, 'fault', title),
      ...rowAt(kind === 'action' ? null : to, 'fault', `Ended: ${title}`),
    ]),
    ...listOutages(gaps).flatMap(({ from, to }) => [
      ...rowAt(
        from,
        'cluster',
        `A gap of ${formatExperimentDuration(to - from)} begins in the writes of Quorate's clients`,
      ),
      ...rowAt(to < duration ? to : null, 'cluster', "Quorate's clients write again"),
    ]),
    ...rowAt(endedAt, 'application', summary ?? ''),
  ];
}

/** Builds the table of {@link buildApplicationTimeline}. Its first row has the headings. */
export function buildApplicationTable(
  ...[view, application, contextLines]: Parameters<typeof buildApplicationTimeline>
): readonly (readonly string[])[] {
  const { name } = application;
  const sourceNames = {
    fault: 'Quorate',
    cluster: 'cluster',
    application: '',
    stdout: name,
    stderr: `${name} (stderr)`,
  };
  const rows = buildApplicationTimeline(view, application, contextLines).map(({ ms, source, text }) =>
    source === 'omitted' ? ['', '', `(${text})`] : [formatExperimentTime(ms), sourceNames[source], text],
  );
  return [['Time', 'From', 'What'], ...rows];
}
