import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import { measureDowntimeSeconds, getPauseThresholdMs } from '../../checks/pauses.ts';
import { areWritesWorking } from '../../checks/writes-work.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { ConcurrentWrites } from '../../scripted/concurrent-writes.ts';

/** The interval between two writes. The shorter one applies if writes work, or if the headline says that they do. */
const writeIntervalsMs = { whileWorking: 500, whileFailing: 1000 } as const;

/** The extra time, after the recipe's failover time, in which the headline and the writes can still come to agree. */
const catchUpGraceMs = 10_000;

/** What the clients of a recipe test observed after a fault. */
export interface ObservedWrites {
  /** Whether writes work. `late`: they work, but only after the recipe's failover time. */
  readonly writeOutcome: 'work' | 'late' | 'stop';
  /** The longest time without an acknowledged write. */
  readonly pauseSeconds: number;
  /** The number of the last acknowledged write, or null. */
  readonly lastWriteNumber: number | null;
  /** The lab's view at the end. */
  readonly view: LabView;
}

/**
 * Writes from each usable node in turn after a fault, until it is clear whether writes work. They *work* once they have
 * been acknowledged for a while without a pause (`areWritesWorking`), so one acknowledged write is not enough.
 * 1. It writes until writes work and the headline says so, for at most the recipe's failover time.
 * 2. If that time runs out, it writes for a grace period, until the headline matches the writes, whether they work or
 *    not.
 * @param mayStopLater if true, the first phase cannot end before the last third of the failover time, because a server
 *   can continue for a while after it has lost its quorum
 * @throws LabError 'cancelled' | 'engine/*'
 */
export async function watchWrites(client: CanaryClient, mayStopLater: boolean): Promise<ObservedWrites> {
  const { lab, failoverTimeoutMs } = client;
  client.lastFailureOutput = [];
  const startedAt = Date.now();
  const lastThirdAt = startedAt + (failoverTimeoutMs * 2) / 3;
  const writer = new ConcurrentWrites(client);
  const listAcknowledgedBetween = (from: Millis, to = Number.POSITIVE_INFINITY) =>
    writer.history.listAcknowledged().filter(({ endedAt }) => endedAt >= from && endedAt <= to);
  const areWritesWorkingNow = () => areWritesWorking(writer.history, startedAt, Date.now());
  // Keeps writing until `isMet` holds, and resolves to false on a timeout.
  const writeUntil = (timeoutMs: number, isMet: () => boolean) =>
    lab.waitUntil(timeoutMs, () => {
      const expectsSuccess = canWrite(lab.view, []).canWrite || areWritesWorkingNow();
      writer.sendIfDue(expectsSuccess ? writeIntervalsMs.whileWorking : writeIntervalsMs.whileFailing);
      return isMet();
    });
  try {
    // Phase 1: the failover time.
    const hasWaitedLongEnough = () => !mayStopLater || Date.now() >= lastThirdAt;
    const wasConfirmedInTime = await writeUntil(
      failoverTimeoutMs,
      () => hasWaitedLongEnough() && areWritesWorkingNow() && headlineAgrees(lab, /* doWritesWork */ true),
    );
    const deadlineAt = Date.now();
    // Writes that have only just resumed do not count as working yet, but must not be taken for stopped either.
    const areWritesJustStarting = () =>
      !areWritesWorkingNow() && listAcknowledgedBetween(Date.now() - getPauseThresholdMs(writer.history)).length > 0;
    // Phase 2: the grace period.
    if (!wasConfirmedInTime)
      await writeUntil(
        catchUpGraceMs * lab.timeoutFactor,
        () => !areWritesJustStarting() && headlineAgrees(lab, areWritesWorkingNow()),
      );
    const hasWrittenInLastThird = listAcknowledgedBetween(lastThirdAt, deadlineAt).length > 0;
    const classifyWrites = (): ObservedWrites['writeOutcome'] => {
      if (wasConfirmedInTime) return 'work';
      if (!areWritesWorkingNow()) return 'stop';
      // Writes that had resumed by the deadline are in time, even if it took the grace period to confirm them or for
      // the headline to agree.
      return hasWrittenInLastThird ? 'work' : 'late';
    };
    return {
      writeOutcome: classifyWrites(),
      pauseSeconds: measureDowntimeSeconds(writer.history, startedAt, Date.now()),
      lastWriteNumber: listAcknowledgedBetween(startedAt).at(-1)?.n ?? null,
      view: lab.view,
    };
  } finally {
    await writer.stop();
  }
}

/**
 * Whether the headline is stable and known, and agrees with whether the writes work. A split brain agrees with either
 * result, since some writes work.
 */
function headlineAgrees(lab: CanaryClient['lab'], doWritesWork: boolean): boolean {
  const writability = canWrite(lab.view, /* lost */ []);
  if (!lab.isHeadlineStable) return false;
  if (writability.canWrite) return doWritesWork;
  return writability.cause === 'split' || (writability.cause !== 'unknown' && !doWritesWork);
}
