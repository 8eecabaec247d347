import { measureUnobservedMs } from '../../../../shared/model/gap.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { SeriesWriter } from '../clients/writer.ts';
import { getPauseThresholdMs, listAcknowledgementTimes, splitTimeSpan, type TimeSpan } from './pauses.ts';

/**
 * Finds out whether the downtime that a writer has measured rests on a silence of its channel. It does if the longest
 * pause, or one that still lasts, begins or ends in a silence. A silence between two observed failures is harmless.
 * @returns when that silence began, or null if the measurement holds
 */
export function findUnmeasuredSince(
  { history, channel }: Pick<SeriesWriter, 'history' | 'channel'>,
  period: TimeSpan,
): Millis | null {
  const spans = splitTimeSpan(listAcknowledgementTimes(history), period);
  const [longest] = spans.toSorted((a, b) => b.to - b.from - (a.to - a.from));
  const failures = history.failedWrites.filter((write) => !channel.hasDisturbed(write));
  const uncertainSpans = [longest, spans.at(-1)].flatMap((span) => {
    if (span === undefined) return [];
    const failureTimes = failures.map(({ sentAt }) => sentAt);
    const parts = splitTimeSpan(failureTimes, span);
    return parts.filter((_, index) => index === 0 || index === parts.length - 1);
  });
  const thresholdMs = getPauseThresholdMs({ pace: history.pace, roundTrip: 0 });
  const span = uncertainSpans.find(({ from, to }) => measureUnobservedMs(channel.silences, from, to) > thresholdMs);
  if (span === undefined) return null;
  return channel.silences.find(({ to }) => (to ?? Infinity) > span.from)?.from ?? null;
}
