import type { StoredWriting } from '../../../shared/model/writing.ts';
import { formatTimeOfDay, formatObservedDuration, formatPreciseDuration } from '../../lib/format.ts';
import type { ResultOutcome, ResultKindFormatter } from '../kind.ts';
import { resultWords } from '../words.ts';

// Some texts are shared with experiments and drills.
const { writing: words, experiment, drill } = resultWords;

/**
 * Describes the worst finding of a session. `lost`, `atRisk` and `unchecked` count acknowledged writes, and a count of
 * null is unknown.
 */
function describeOutcome({ acknowledged, lost, atRisk, unchecked }: StoredWriting): ResultOutcome {
  if (acknowledged === 0) return { mark: 'warn', title: words.none };
  if (lost !== null && lost > 0) return { mark: 'danger', title: experiment.lost(lost, acknowledged) };
  if (atRisk !== null && atRisk > 0) return { mark: 'warn', title: words.atRisk(atRisk) };
  if (lost === null || unchecked > 0) return { mark: 'warn', title: experiment.unknown };
  const staleReads = 0;
  return { mark: 'ok', title: experiment.kept(staleReads) };
}

/**
 * Describes a session whose counts were stored at `storedAt`, before it ended: it was interrupted, or is still running.
 */
function describeUnfinishedSession(storedAt: number, hasStopped: boolean): string {
  const time = formatTimeOfDay(storedAt);
  return hasStopped ? words.interrupted(time) : words.running(time);
}

/** Formats a stored Keep writing session for the Results page. */
export const writingText: ResultKindFormatter<StoredWriting> = {
  getOutcome: (counts, hasStopped = false) => {
    const { mark, title } = describeOutcome(counts);
    if (counts.hasEnded || hasStopped) return { mark, title };
    // The client is still writing, so it is too early for a check mark.
    return { mark: mark === 'ok' ? null : mark, title: words.soFar(title) };
  },
  getSubject: () => '',
  getLead: ({ at, until, hasEnded, lost, atRisk, unchecked, problem }, hasStopped) =>
    [
      hasEnded ? words.lead(formatObservedDuration(until - at)) : describeUnfinishedSession(until, hasStopped),
      // Mention writes at risk only if some were lost, because otherwise the title already reports them.
      (lost ?? 0) > 0 && atRisk !== null && atRisk > 0 ? words.alsoAtRisk(atRisk) : [],
      unchecked > 0 ? words.unchecked(unchecked) : [],
      problem ?? [],
    ]
      .flat()
      .join(' '),
  listFigures: ({ acknowledged, failed, lost, longestPause }) => [
    { name: words.figures.acknowledged, value: acknowledged.toLocaleString('en-US') },
    { name: words.figures.failed, value: failed.toLocaleString('en-US') },
    { name: words.figures.lost, value: lost?.toLocaleString('en-US') ?? drill.unchecked, isBad: (lost ?? 0) > 0 },
    {
      name: words.figures.pause,
      value: longestPause === null ? resultWords.noValue : formatPreciseDuration(longestPause),
    },
  ],
};
