import {
  minSilenceMs,
  type ApplicationLine,
  type ApplicationReport,
  type ApplicationStall,
} from '../model/application.ts';
import { getDowntimeMs, type ExperimentView, type WriteGap } from '../model/experiment.ts';
import { formatList, plural } from '../text/sentences.ts';
import { describeExperimentVerdict, formatExperimentDuration, formatExperimentTime } from './report-text.ts';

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
  const { name, outcome, endedAt, lineCount, lines, missedFaults = [], stalls = [] } = application;
  const hasOwnVerdict = outcome === 'passed' || outcome === 'failed' || missedFaults.length > 0;
  const hasLeftEarly = hasOwnVerdict && endedAt !== null && endedAt < view.duration;
  return [
    ...describeSilence(view, application),
    ...stalls.map((stall) => describeStall(name, stall)),
    ...(hasLeftEarly ? [describeEarlyExit(name, endedAt, missedFaults)] : []),
    ...(outcome === 'not-ready' && lineCount === 0
      ? [`${name} printed nothing at all. It may buffer its output, as Python does without \`-u\`.`]
      : []),
    ...(outcome === 'passed' && view.faults.length === 0 ? ['The schedule has injected no fault.'] : []),
    ...(outcome === 'hung'
      ? [
          `The standard input of ${name} was closed when the faults had ended, which asks it to exit. A server that ignores its input needs \`--stop-signal\`, with a signal that it handles.`,
        ]
      : []),
    ...(view.left.length > 0 && !hasLeftEarly
      ? [
          `The lab was not fully repaired when ${name} ended, so it may have used an outdated server. With \`--force\`, the repair may erase writes that only such a server has.`,
        ]
      : []),
    ...(lines.length < lineCount ? [`Of its ${lineCount} lines, ${lines.length} are stored.`] : []),
  ];
}

const formatTitles = (titles: readonly string[]) => formatList(titles.map((title) => `"${title}"`));

function describeStall(name: string, { to, faults, hasErrors }: ApplicationStall): string {
  const resumed = hasErrors ? 'printed only to stderr, and resumed' : 'only resumed';
  return `${name} ${resumed} at ${formatExperimentTime(to)}, after Quorate had ended the ${plural(faults.length, 'fault', 'faults')} ${formatTitles(faults)}. Nothing shows that it would recover by itself.`;
}

function describeEarlyExit(name: string, endedAt: number, missedFaults: readonly string[]): string {
  const missed = missedFaults.length === 0 ? 'the end of the faults' : formatTitles(missedFaults);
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
  const { lines, stalls = [] } = application;
  const silence = findNotableSilence(application);
  const firstErrorAt = lines.find(({ stream }) => stream === 'stderr')?.ms;
  // The first ordinary line after the errors usually shows that the application has recovered.
  const recoveredAt = lines.findLast(
    ({ stream }, index) => stream === 'stdout' && lines[index - 1]?.stream === 'stderr',
  )?.ms;
  const anchors = [
    ...events.map(({ ms }) => ms),
    silence?.to,
    ...stalls.map(({ to }) => to),
    firstErrorAt,
    recoveredAt,
  ].flatMap((ms) => (ms === undefined ? [] : [lines.filter((line) => line.ms < ms).length]));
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
    ...listOutages(gaps).flatMap((gap) => [
      ...rowAt(gap.from, 'cluster', describeGapStart(gap)),
      ...rowAt(gap.to < duration ? gap.to : null, 'cluster', "Quorate's clients write again"),
    ]),
    ...rowAt(endedAt, 'application', summary ?? ''),
  ];
}

function describeGapStart(gap: WriteGap): string {
  const checks =
    gap.checksMs === undefined ? '' : `, plus ${formatExperimentDuration(gap.checksMs)} for Quorate's checks`;
  return `A gap of ${formatExperimentDuration(getDowntimeMs(gap))} begins in the writes of Quorate's clients${checks}`;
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
