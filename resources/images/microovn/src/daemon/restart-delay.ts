/**
 * runsv sleeps for a second if a service exits less than a second after its start (runit 2.1.2). This is that second
 * plus a margin.
 */
const minimumRunMs = 1020;

/** The start of 1970 as a TAI64 timestamp, as runit writes it. */
const unixEpochTai64 = 2n ** 62n + 10n;

/**
 * Returns how long to wait before a service can be restarted without that sleep.
 * @param status the file `supervise/status`, which begins with the time of the last start or exit as TAI64N: 8 bytes of
 *   seconds, then 4 bytes of nanoseconds
 */
export function getRestartDelayMs(status: Buffer, now: number): number {
  const startedAt = Number(status.readBigUInt64BE(0) - unixEpochTai64) * 1000 + status.readUInt32BE(8) / 1e6;
  // A start in the future means that the clock was set back.
  return startedAt > now + 1 ? 0 : Math.max(0, Math.ceil(startedAt + minimumRunMs - now));
}
