/**
 * runsv sleeps for a second if a service exits less than a second after its start (runit 2.1.2). This is that second
 * plus a margin.
 */
const minimumRunMs = 1020;

/** The start of 1970 in runit's time format TAI64, which counts seconds. */
const unixEpochTai64 = 2n ** 62n + 10n;

/**
 * Returns how long to wait before a service can be restarted without runsv's sleep.
 * @param status the file `supervise/status`. It begins with the time of the last start or exit: 8 bytes of TAI64
 *   seconds, then 4 bytes of nanoseconds
 */
export function getRestartDelayMs(status: Buffer, now: number): number {
  const startedAt = Number(status.readBigUInt64BE(0) - unixEpochTai64) * 1000 + status.readUInt32BE(8) / 1e6;
  // `now` has whole milliseconds, so a start may seem to be up to 1 ms in the future.
  const wasClockSetBack = startedAt > now + 1;
  return wasClockSetBack ? 0 : Math.max(0, Math.ceil(startedAt + minimumRunMs - now));
}
