import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import { secondsWithoutWrites, shortestPause } from '../../checks/pauses.ts';
import { writesWork } from '../../checks/writes-work.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { Writes } from '../../scripted/writes.ts';

/** Milliseconds between two writes, while they are expected to work and while they are not. */
const paces = { expected: 500, unexpected: 1000 } as const;

/** Milliseconds after `failover` in which the verdict can still catch up with the writes, or they with it. */
const grace = 10_000;

/** What clients saw after a fault. */
export interface Watched {
  /** `late`: only after `failover`. */
  readonly writes: 'work' | 'late' | 'stop';
  /** The longest time without an acknowledged write. */
  readonly pause: number;
  /** The last write that was acknowledged. */
  readonly last: number | null;
  /** The lab at the end. */
  readonly view: LabView;
}

/**
 * Writes from each usable node in turn, until it is clear whether that works. That takes all of `failover` if it does
 * not.
 * @param mayStopLater a server can go on for a while after it has lost its quorum, so only writes in the last third of
 *   `failover` count
 * @throws LabError 'cancelled' | 'engine/*'
 */
export async function watchWrites(client: CanaryClient, mayStopLater: boolean): Promise<Watched> {
  const { lab, failover } = client;
  client.lastFailure = [];
  const since = Date.now();
  const lastThird = since + (failover * 2) / 3;
  const writes = new Writes(client);
  const acknowledged = (from: Millis, to = Number.POSITIVE_INFINITY) =>
    writes.history.acknowledged().filter(({ endedAt }) => endedAt >= from && endedAt <= to);
  const work = () => writesWork(writes.history, since, Date.now());
  /** The verdict is steady and known, and says what the writes show. In a split, some writes work. */
  const agrees = (doWork: boolean) => {
    const now = canWrite(lab.view, []);
    if (!lab.isSteady || now.can) return lab.isSteady && doWork;
    return now.cause === 'split' || (now.cause !== 'unknown' && !doWork);
  };
  const writeUntil = (limit: number, isMet: () => boolean) =>
    lab.until(limit, () => {
      writes.keepUp(canWrite(lab.view, []).can || work() ? paces.expected : paces.unexpected);
      return isMet();
    });
  try {
    const isClear = await writeUntil(
      failover,
      () => (!mayStopLater || Date.now() >= lastThird) && work() && agrees(true),
    );
    const deadline = Date.now();
    // Writes that have only just begun need some more time to count as working.
    const areStarting = () => !work() && acknowledged(Date.now() - shortestPause(writes.history)).length > 0;
    if (!isClear) await writeUntil(grace * lab.factor, () => !areStarting() && agrees(work()));
    const hasBegunInTime = acknowledged(lastThird, deadline).length > 0;
    return {
      writes: isClear ? 'work' : !work() ? 'stop' : hasBegunInTime ? 'work' : 'late',
      pause: secondsWithoutWrites(writes.history, since, Date.now()),
      last: acknowledged(since).at(-1)?.n ?? null,
      view: lab.view,
    };
  } finally {
    await writes.stop();
  }
}
