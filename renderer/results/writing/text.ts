import type { StoredWriting } from '../../../shared/model/writing.ts';
import { formatOutageDuration } from '../../../shared/text/duration.ts';
import { formatTimeOfDay, formatObservedDuration } from '../../lib/format.ts';
import type { ResultOutcome, ResultKindFormatter } from '../kind.ts';
import { resultWords } from '../words.ts';

// Some texts are shared with experiments and drills.
const { writing: words, experiment: experimentWords, drill: drillWords } = resultWords;

/**
 * Describes the worst finding of a Keep writing session. Three counts describe its acknowledged writes:
 * - `lost`: they are gone. Null if that is unknown.
 * - `atRisk`: only one side of a partition has them, or one replica that could be replaced. Null if that is unknown.
 * - `unchecked`: they could not be checked, so they may be lost although `lost` does not count them.
 */
function describeOutcome({ acknowledged, lost, atRisk, unchecked }: StoredWriting): ResultOutcome {
  if (acknowledged === 0) return { mark: 'warn', title: words.noWriteAcknowledged };
  if (lost !== null && lost > 0) return { mark: 'danger', title: experimentWords.lost(lost, acknowledged) };
  if (atRisk !== null && atRisk > 0) return { mark: 'warn', title: words.atRisk(atRisk) };
  if (lost === null || unchecked > 0) return { mark: 'warn', title: experimentWords.unknown };
  // Unlike an experiment, a session counts no stale reads.
  return { mark: 'ok', title: experimentWords.noWriteLost(/* stale */ 0) };
}

/** Describes a session that has not ended: it was interrupted, or is still running. Its counts are from `storedAt`. */
function describeUnfinishedSession(storedAt: number, wasInterrupted: boolean): string {
  const time = formatTimeOfDay(storedAt);
  return wasInterrupted ? words.interruptedAt(time) : words.stillWritingAt(time);
}

/** Formats a stored Keep writing session for the Results page. */
export const writingText: ResultKindFormatter<StoredWriting> = {
  getOutcome: (session, wasInterrupted = false) => {
    const { mark, title } = describeOutcome(session);
    if (session.hasEnded || wasInterrupted) return { mark, title };
    // The client is still writing, so it is too early for a check mark.
    return { mark: mark === 'ok' ? null : mark, title: words.soFar(title) };
  },
  getSubject: () => '',
  getSummary: (session, wasInterrupted) => {
    const { at: startedAt, until: countedUntil, asleepMs = 0, hasEnded, lost, atRisk, unchecked, problem } = session;
    // The title names only the worst finding. So if it reports lost writes, those at risk are mentioned here.
    const hasLostWrites = (lost ?? 0) > 0;
    return [
      hasEnded
        ? words.wroteFor(formatObservedDuration(countedUntil - startedAt - asleepMs))
        : describeUnfinishedSession(countedUntil, wasInterrupted),
      asleepMs > 0 ? words.asleepFor(formatObservedDuration(asleepMs)) : [],
      session.unobservedMs === undefined ? [] : words.unobservedFor(formatObservedDuration(session.unobservedMs)),
      hasLostWrites && atRisk !== null && atRisk > 0 ? words.alsoAtRisk(atRisk) : [],
      unchecked > 0 ? words.unchecked(unchecked) : [],
      // Why the session ended by itself, or why its rows could not be removed.
      problem ?? [],
    ]
      .flat()
      .join(' ');
  },
  listFigures: ({ acknowledged, failed, lost, longestPause }) => [
    { name: words.figures.acknowledged, value: acknowledged.toLocaleString('en-US') },
    { name: words.figures.failed, value: failed.toLocaleString('en-US') },
    { name: words.figures.lost, value: lost?.toLocaleString('en-US') ?? drillWords.unchecked, isBad: (lost ?? 0) > 0 },
    {
      name: words.figures.pause,
      value: longestPause === null ? resultWords.noValue : formatOutageDuration(longestPause),
    },
  ],
};
