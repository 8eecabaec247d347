import { formatExperimentDuration } from '../../../shared/experiment/report-text.ts';
import type { StoredDrill } from '../../../shared/model/drill.ts';
import type { ResultOutcome, ResultKindFormatter } from '../kind.ts';
import { resultWords } from '../words.ts';
import { describeDrillVariant } from './result-bars.ts';
import { formatWriteGap, formatDrillTime } from './result-table.ts';

const words = resultWords.drill;

/**
 * Describes a drill's outcome. The outcome `limit` means that the drill timed out.
 * `lost` is the number of lost writes, or null if they could not be checked.
 * `gap` is how long writes stopped, or null if they did not come back.
 * `write` is the time from the fault to the first successful write.
 */
function describeOutcome({ outcome, lost, gap, write }: StoredDrill): ResultOutcome {
  if (lost !== null && lost > 0) return { mark: 'danger', title: words.lost(lost) };
  if (outcome === 'limit') return { mark: 'danger', title: gap === null ? words.neverBack : words.notStable };
  const mark = lost === null ? 'warn' : 'ok';
  if (outcome === 'uninterrupted') return { mark, title: words.noneFailed };
  // Results from earlier versions have no `gap`, only the time from the fault to the first write.
  return {
    mark,
    title:
      gap == null ? words.back(formatExperimentDuration(write ?? 0)) : words.stopped(formatExperimentDuration(gap)),
  };
}

/** Formats a stored drill for the Results page. */
export const drillText: ResultKindFormatter<StoredDrill> = {
  getOutcome: describeOutcome,
  // If the broken node was the leader (`led`), the subject says so instead of naming the node.
  getSubject: ({ fault, node, led }) => words.fault(fault, led ? null : node),
  listFigures: (drill) => [
    { name: words.figures.gap, value: formatWriteGap(drill) },
    { name: words.figures.leader, value: formatDrillTime(drill.leader) },
    { name: words.figures.write, value: formatDrillTime(drill.write) },
    { name: words.figures.lost, value: String(drill.lost ?? words.unchecked), isBad: (drill.lost ?? 0) > 0 },
  ],
  identifyTest: (drill) => ({
    key: `${drill.fault} ${String(drill.led)}`,
    traits: [describeDrillVariant(drill), drill.node].filter((trait) => trait !== ''),
  }),
};
