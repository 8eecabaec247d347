import { formatExperimentDuration } from '../../../shared/experiment/report-text.ts';
import type { StoredDrill } from '../../../shared/model/drill.ts';
import type { ResultOutcome, ResultKindFormatter } from '../kind.ts';
import { resultWords } from '../words.ts';
import { describeDrillVariant } from './result-bars.ts';
import { formatWriteGap, formatDrillTime } from './result-table.ts';

const words = resultWords.drill;

/**
 * Describes a drill's outcome. `lostWrites` is null if the writes could not be checked, and `gapMs` is null if they
 * never resumed.
 */
function describeOutcome({ outcome, lost: lostWrites, gap: gapMs, write: firstWriteMs }: StoredDrill): ResultOutcome {
  if (lostWrites !== null && lostWrites > 0) return { mark: 'danger', title: words.lost(lostWrites) };
  const hasTimedOut = outcome === 'limit';
  if (hasTimedOut) return { mark: 'danger', title: gapMs === null ? words.writesNeverResumed : words.notStable };
  const mark = lostWrites === null ? 'warn' : 'ok';
  if (outcome === 'uninterrupted') return { mark, title: words.noneFailed };
  // Results from earlier versions of Quorate have no gap, only the time from the fault to the first write.
  if (gapMs == null) return { mark, title: words.writesResumedAfter(formatExperimentDuration(firstWriteMs ?? 0)) };
  return { mark, title: words.writesStoppedFor(formatExperimentDuration(gapMs)) };
}

/** Formats a stored drill for the Results page. */
export const drillText: ResultKindFormatter<StoredDrill> = {
  getOutcome: describeOutcome,
  // Without a node, the text says "the leader".
  getSubject: ({ fault, node, led: wasLeader }) => words.fault(fault, wasLeader ? null : node),
  listFigures: (drill) => [
    { name: words.figures.gap, value: formatWriteGap(drill) },
    { name: words.figures.leader, value: formatDrillTime(drill.leader) },
    { name: words.figures.write, value: formatDrillTime(drill.write) },
    { name: words.figures.lost, value: String(drill.lost ?? words.unchecked), isBad: (drill.lost ?? 0) > 0 },
  ],
  // Drills with the same fault count as the same test if both broke the leader (`led`), or neither did.
  identifyTest: (drill) => ({
    key: `${drill.fault} ${String(drill.led)}`,
    variations: [describeDrillVariant(drill), drill.node].filter((trait) => trait !== ''),
  }),
};
