import { cpus, uptime } from 'node:os';
import { clearInterval, setInterval } from 'node:timers';
import type { Millis } from '../../shared/model/observed.ts';
import { formatRoughDuration } from '../../shared/text/duration.ts';

/** A period in which this process observed nothing, although it meant to. */
export interface Suspension {
  /**
   * - `sleep`: the whole computer stood still.
   * - `process`: this process did not run. The computer may have slept, but no clock shows that.
   * - `clock`: the wall clock was set forward, e.g. in a virtual machine whose host has slept.
   */
  readonly cause: 'sleep' | 'process' | 'clock';
  readonly from: Millis;
  readonly to: Millis;
}

/** The values of several clocks at one moment, all in milliseconds. */
export interface ClockReading {
  readonly wall: Millis;
  /**
   * In sleep, it stops on Linux (CLOCK_MONOTONIC). It runs on in macOS (libuv uses `mach_continuous_time`) and Windows
   * (QueryPerformanceCounter).
   */
  readonly monotonic: number;
  /** The time since the computer has started. On Linux, it includes sleep (proc_uptime(5)). */
  readonly sinceBoot: number;
  /** The time that a processor has spent working or idle. Null on Linux, where the monotonic clock tells as much. */
  readonly awake: number | null;
  /** The processor time of this process. */
  readonly ownWork: number;
}

const tickIntervalMs = 1000;
/** A difference between two clocks counts from this size. */
const minClockDifferenceMs = 5000;
/** If all clocks agree, a shorter gap is put down to a busy computer. */
const minProcessGapMs = 15_000;

// These are taken once, so that a test's fake timers do not look like sleep.
const readWallClock = Date.now;
const readMonotonicClock = process.hrtime.bigint;

function readClocks(): ClockReading {
  const { user, system } = process.cpuUsage();
  const times = process.platform === 'linux' ? undefined : cpus()[0]?.times;
  return {
    wall: readWallClock(),
    monotonic: Number(readMonotonicClock()) / 1e6,
    sinceBoot: uptime() * 1000,
    awake: times === undefined ? null : times.user + times.nice + times.sys + times.idle,
    ownWork: (user + system) / 1000,
  };
}

/**
 * Explains the time between two readings, which should be at most one tick apart.
 * @returns the cause of a suspension, or null if this process ran as usual
 */
export function explainClockGap(before: ClockReading, after: ClockReading): Suspension['cause'] | null {
  const wallMs = after.wall - before.wall;
  const monotonicMs = after.monotonic - before.monotonic;
  if (wallMs - monotonicMs >= minClockDifferenceMs)
    return after.sinceBoot - before.sinceBoot - monotonicMs >= minClockDifferenceMs ? 'sleep' : 'clock';
  const awakeMs = after.awake === null || before.awake === null ? monotonicMs : after.awake - before.awake;
  if (monotonicMs - awakeMs >= minClockDifferenceMs) return 'sleep';
  const wasBusyItself = after.ownWork - before.ownWork > monotonicMs / 4;
  return !wasBusyItself && monotonicMs >= minProcessGapMs ? 'process' : null;
}

/** Describes a suspension in a sentence without a full stop, e.g. `This computer slept for 3 min`. */
export function describeSuspension({ cause, from, to }: Suspension): string {
  const duration = formatRoughDuration(to - from);
  return {
    sleep: `This computer slept for ${duration}`,
    process: `This computer slept, or Quorate was suspended, for ${duration}`,
    clock: `This computer's clock jumped by ${duration}`,
  }[cause];
}

/**
 * Detects that the computer has slept, by comparing its clocks once a second for as long as it has listeners.
 * After waking, other timers can fire before its own. So whoever judges a timeout or a duration must call
 * {@link findLatest} first, and not rely on its listener alone.
 */
export class SuspensionWatch {
  readonly #listeners = new Set<() => void>();
  #timer: NodeJS.Timeout | undefined;
  #lastReading: ClockReading | null = null;
  #latest: Suspension | null = null;

  /** @param read reads the clocks; tests replace it */
  constructor(public read: () => ClockReading = readClocks) {}

  /** Calls the listener after each suspension. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void {
    if (this.#listeners.size === 0) {
      this.#lastReading = this.read();
      this.#timer = setInterval(() => this.#compareClocks(), tickIntervalMs).unref();
    }
    this.#listeners.add(listener);
    return () => {
      if (!this.#listeners.delete(listener) || this.#listeners.size > 0) return;
      clearInterval(this.#timer);
      this.#lastReading = this.#latest = null;
    };
  }

  /** Returns the latest suspension, even if it has only just ended. Each suspension is one object. */
  findLatest(): Suspension | null {
    this.#compareClocks();
    return this.#latest;
  }

  #compareClocks(): void {
    const before = this.#lastReading;
    if (before === null) return;
    // This is called for each view and each write, and some clocks cost a system call.
    if (this.read === readClocks && Math.abs(readWallClock() - before.wall) < tickIntervalMs / 2) return;
    const after = this.read();
    this.#lastReading = after;
    const cause = explainClockGap(before, after);
    if (cause !== null) {
      this.#latest = { cause, from: before.wall, to: after.wall };
      // The caller may be a listener, in the middle of its own work.
      for (const listener of this.#listeners) queueMicrotask(() => this.#listeners.has(listener) && listener());
    }
  }
}

/** The watch that the whole process shares. */
export const suspensions = new SuspensionWatch();
