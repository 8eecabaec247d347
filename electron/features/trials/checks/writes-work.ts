import type { Millis } from '../../../../shared/model/observed.ts';
import type { WriteHistory } from '../write-history.ts';
import { listAcknowledgementTimes, getPauseThresholdMs } from './pauses.ts';

/** How long writes must be acknowledged without a pause to count as working. */
export const steadyWritesMs = 2000;

/**
 * The definition of "writes work" that all trials share: writes sent after `since` have been acknowledged for
 * {@link steadyWritesMs} without a pause, and the newest write with a result was acknowledged. A pause is a gap between
 * acknowledgements that exceeds a threshold. So single writes may fail in between, as they do on a lossy link.
 */
export function areWritesWorking(history: WriteHistory, since: Millis, now: Millis): boolean {
  const newestEndedWrite = history.writes.findLast(({ result }) => result !== null);
  const acknowledgementTimes = listAcknowledgementTimes(history, since);
  const lastAcknowledgedAt = acknowledgementTimes.at(-1);
  const pauseThresholdMs = getPauseThresholdMs(history);
  if (
    newestEndedWrite?.result !== 'acknowledged' ||
    lastAcknowledgedAt === undefined ||
    now - lastAcknowledgedAt > pauseThresholdMs
  )
    return false;
  // The current streak begins with the first acknowledgement after the latest pause. The very first acknowledgement
  // also counts as following a pause.
  const followsPause = (time: Millis, index: number) =>
    time - (acknowledgementTimes[index - 1] ?? -Infinity) > pauseThresholdMs;
  const streakStartedAt = acknowledgementTimes.findLast(followsPause) ?? lastAcknowledgedAt;
  return lastAcknowledgedAt - streakStartedAt >= steadyWritesMs;
}
