import { getDowntimeMs, type ExperimentView, type NodeSilence } from '../model/experiment.ts';
import { formatList, plural } from '../text/sentences.ts';

/** Formats a duration with its unit, e.g. `22 ms` or `16.7 s`. */
export const formatExperimentDuration = (ms: number): string =>
  ms < 999.5 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;

/** Formats a time since the start of an experiment, e.g. `3.84 s`. */
export const formatExperimentTime = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;

/** States an experiment's result in one sentence. Null while there is no result. */
export function describeExperimentVerdict({ verdict, writes, why }: ExperimentView): string | null {
  const { acknowledged, lost } = writes;
  if (verdict === null) return null;
  if (verdict === 'unknown') return `Unknown whether writes were lost: ${why ?? ''}`;
  const ofTotal = `of ${acknowledged} acknowledged ${plural(acknowledged, 'write', 'writes')}`;
  const hasLostNothing = verdict === 'kept';
  return hasLostNothing ? `None ${ofTotal} was lost` : `${lost} ${ofTotal} ${plural(lost ?? 0, 'was', 'were')} lost`;
}

/**
 * Lists an experiment's findings apart from its verdict, a sentence for each: lost writes, gaps, stale reads, and
 * unacknowledged writes that are present in the database nonetheless. A gap is a period of more than a second without a
 * write that was acknowledged and not lost.
 */
export function listExperimentFindings(view: ExperimentView): readonly string[] {
  const { writes, gaps, clients, readFrom, unobserved = [] } = view;
  if (view.verdict === null) return [];
  const { unknown: unknownCount, unknownPresent: unknownPresentCount, refusedPresent: refusedPresentCount } = writes;
  const gapsMs = gaps.map(getDowntimeMs);
  const checksMs = gaps.reduce((sum, gap) => sum + (gap.checksMs ?? 0), 0);
  const totalGapMs = gapsMs.reduce((sum, length) => sum + length, 0);
  const longestGapText =
    gaps.length > 1 ? ` in all, and for ${formatExperimentDuration(Math.max(...gapsMs))} at most` : '';
  const existsOrExist = (count: number) => plural(count, 'exists', 'exist');
  return [
    ...(view.complete ? [] : ['The schedule did not run to its end.']),
    ...(view.interruption === undefined ? [] : [`${view.interruption}. The report ends there.`]),
    ...view.lost.map(({ node, count, from, to }) =>
      count === 1
        ? `Lost: 1 write from ${node}, acknowledged at ${formatExperimentTime(from)}.`
        : `Lost: ${count} writes from ${node}, acknowledged between ${formatExperimentTime(from)} and ${formatExperimentTime(to)}.`,
    ),
    gaps.length === 0
      ? `Writes ${unobserved.length > 0 ? 'were never seen to stop' : 'never stopped'} for more than a second.`
      : `Writes ${view.lost.length > 0 ? 'stopped or were lost' : 'stopped'} for ${formatExperimentDuration(totalGapMs)}${longestGapText}.`,
    ...describeSilences(unobserved),
    ...(checksMs > 0
      ? [`That leaves out ${formatExperimentDuration(checksMs)} in which Quorate checked your data before it acted.`]
      : []),
    ...clients.flatMap(({ node, reads, staleReads, maxAge }) =>
      maxAge === null
        ? []
        : [`Stale reads on ${node}: ${staleReads} of ${reads}, up to ${formatExperimentDuration(maxAge)} old.`],
    ),
    ...(unknownCount > 0 && unknownPresentCount !== null
      ? [
          `Writes without an answer: ${unknownCount}, of which ${unknownPresentCount} ${existsOrExist(unknownPresentCount)}.`,
        ]
      : []),
    ...(refusedPresentCount
      ? [`Of the refused writes, ${refusedPresentCount} ${existsOrExist(refusedPresentCount)}.`]
      : []),
    ...(readFrom.length > 0 ? [`At the end, the rows were read on ${formatList(readFrom)}.`] : []),
  ];
}

function describeSilences(silences: readonly NodeSilence[]): readonly string[] {
  const [longest] = silences.toSorted((a, b) => b.to - b.from - (a.to - a.from));
  if (longest === undefined) return [];
  const nodes = formatList([...new Set(silences.map(({ node }) => node))]);
  const times = silences.length === 1 ? 'for' : `${silences.length} times, the longest for`;
  return [
    `Quorate heard nothing from ${nodes} ${times} ${formatExperimentDuration(longest.to - longest.from)} from ${formatExperimentTime(longest.from)} on, so it could not measure the writes there.`,
  ];
}

/** Builds the table of the clients. Its first row has the headings. */
export function buildClientTable({ clients }: ExperimentView): readonly (readonly string[])[] {
  const formatDurationCell = (ms: number | null | undefined) =>
    typeof ms === 'number' ? formatExperimentDuration(ms) : '-';
  return [
    ['Client', 'Acknowledged', 'Refused', 'Unknown', 'Lost', 'Median', 'Slowest', 'Reads', 'Stale', 'Oldest'],
    ...clients.map((client) => [
      client.node,
      ...[client.acknowledged, client.refused, client.unknown, client.lost ?? '-'].map(String),
      formatDurationCell(client.latency?.median),
      formatDurationCell(client.latency?.max),
      ...[client.reads, client.staleReads ?? '-'].map(String),
      formatDurationCell(client.maxAge),
    ]),
  ];
}

/** Builds the table of the faults. Its first row has the headings. */
export function buildFaultTable({ faults }: ExperimentView): readonly (readonly string[])[] {
  const formatTimeCell = (ms: number | null) => (ms === null ? '-' : formatExperimentTime(ms));
  return [
    ['Fault or action', 'Begun', 'In place', 'Ended'],
    ...faults.map(({ kind, title, from, inPlace, to }) => [
      title,
      formatTimeCell(from),
      formatTimeCell(kind === 'action' ? null : inPlace),
      formatTimeCell(to),
    ]),
  ];
}
